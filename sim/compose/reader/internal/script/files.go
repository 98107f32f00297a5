package script

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// read returns the contents of a file, which may be unknown. It fails if the file surely does not exist.
func (sh *shell) read(name string) (string, bool) {
	name = sh.abs(name)
	n := sh.Files.Get(name)
	if text, ok := n.Text(); ok || name == "/dev/null" {
		return text, true
	}
	if n.IsDir() || n == nil && !sh.Files.Unsure(name) {
		sh.said = name + " is no file"
		return "", false
	}
	return unknown, true
}

func (sh *shell) write(name, text string) {
	n := tree.File(text)
	old := sh.Files.Get(sh.abs(name))
	if old != nil && !old.IsDir() {
		n.Mode = old.Mode
	}
	if !known(text) {
		if n = tree.Foreign(); !IsSystemFile(sh.abs(name)) && (sh.mode != building || old != nil) {
			sh.note("%s is missing, since a command that is not run writes it", sh.abs(name))
		}
	}
	sh.edited(name)
	sh.Files.Put(sh.abs(name), n)
}

// changed records that a file is about to be written or removed.
func (sh *shell) changed(name string) {
	sh.writes = append(sh.writes, sh.abs(name))
	if i := slices.IndexFunc(sh.steps, func(s stack.Step) bool { return s.Program != "" }); i >= 0 {
		sh.note("%s is changed before %s runs, and not after it", sh.abs(name), brief(sh.steps[i].Args))
	}
}

// edited is like changed, for a file that gets new contents.
func (sh *shell) edited(name string) {
	sh.changed(name)
	if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
		sh.note("programs are built from the project's own files, without the change to %s", sh.abs(name))
	}
}

// IsSystemFile reports whether a path is one of the certificates, users, time zones or libraries of an image.
// A node does without them.
func IsSystemFile(name string) bool {
	for prefix := range strings.FieldsSeq(`/etc/ssl /etc/pki /etc/passwd /etc/group /etc/shadow /etc/localtime
		/etc/timezone /etc/nsswitch.conf /etc/apk /etc/apt /etc/mime.types /usr/share/zoneinfo /usr/lib /lib /lib64
		/usr/share/ca-certificates /usr/local/go`) {
		if name == prefix || strings.HasPrefix(name, prefix+"/") {
			return true
		}
	}
	return false
}

// fileTool follows the commands that change files or look at them.
func (sh *shell) fileTool(name string, args []string) (int, bool) {
	f, words := parseAll(args[1:], "m o g t mode")
	switch name {
	case "test", "[":
		return sh.condition(args), true
	case "which":
		return sh.which(args), true
	case "mkdir":
		for _, w := range words {
			if !sh.Files.Get(sh.abs(w)).IsDir() && known(w) {
				sh.changed(w)
				sh.Files.Mkdir(sh.abs(w))
			}
		}
	case "touch":
		for _, w := range words {
			if sh.Files.Get(sh.abs(w)) == nil && known(w) {
				sh.write(w, "")
			}
		}
	case "rm", "rmdir", "unlink":
		for _, w := range words {
			if n := sh.Files.Entry(sh.abs(w)); n != nil && !n.Base && (name != "rmdir" || len(n.Names()) == 0) {
				sh.changed(w)
				sh.Files.Remove(sh.abs(w))
			} else if n == nil && sh.mode == starting {
				sh.note("%s is not run, so a file that the program makes there outlives a restart", brief(args))
			}
		}
	case "chmod":
		_, words = parseAll(args[1:], "")
		for _, w := range after(words, 1) {
			if n := sh.Files.Get(sh.abs(w)); n != nil {
				Chmod(n, words[0], f.get("R") != "")
			}
		}
	case "cp", "mv", "ln", "install":
		if name == "install" && f.get("d") != "" {
			return sh.fileTool("mkdir", append([]string{"mkdir"}, words...))
		}
		if dir := f.get("t"); dir != "" {
			words = append(words, dir+"/")
		}
		return sh.copy(name, args, words), true
	default:
		return 0, false
	}
	return 0, true
}

// Chmod sets the permissions of a node from an octal mode, or from one that adds "x".
func Chmod(n *tree.Node, mode string, recursive bool) {
	bits, err := strconv.ParseUint(mode, 8, 32)
	n.Walk("", func(name string, n *tree.Node) {
		switch {
		case n.IsLink() || name != "" && !recursive:
		case err == nil:
			n.Mode = n.Mode.Type() | fs.FileMode(bits)&fs.ModePerm
		case strings.ContainsAny(mode, "+=") && strings.Contains(mode, "x"):
			n.Mode |= 0o111
		}
	})
}

// copy follows cp, mv, ln and install.
func (sh *shell) copy(name string, args, words []string) int {
	if name == "ln" && len(words) == 1 {
		words = append(words, ".")
	}
	if len(words) < 2 {
		return 1
	}
	option := func(letter string) bool {
		for _, w := range args[1:] {
			if strings.HasPrefix(w, "-") && !strings.HasPrefix(w, "--") && strings.Contains(w, letter) {
				return true
			}
		}
		return false
	}
	target := words[len(words)-1]
	if !known(target) {
		return sh.foreign(args, "the arguments of "+brief(args)+" are not known before the run")
	}
	for _, w := range words[:len(words)-1] {
		from, to := sh.abs(w), sh.abs(target)
		if (sh.Files.Get(to).IsDir() || strings.HasSuffix(target, "/")) && !option("T") {
			to = path.Join(to, path.Base(w))
		}
		n := sh.Files.Get(from)
		switch {
		case IsSystemFile(to) && n == nil, name == "cp" && option("n") && sh.Files.Get(to) != nil, from == to:
			continue
		case name == "ln" && option("s"):
			n = tree.Link(w)
		case n == nil && !sh.mayExist(from):
			sh.said = name + ": " + from + " does not exist"
			return 1
		case n == nil:
			n = tree.Foreign()
		}
		if n = n.Clone(); name == "mv" {
			sh.Files.Remove(from)
		} else if name == "install" {
			Chmod(n, "755", false)
		}
		sh.edited(to)
		sh.Files.Merge(to, n)
	}
	return 0
}
