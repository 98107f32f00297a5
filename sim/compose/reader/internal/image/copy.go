package image

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/moby/buildkit/frontend/dockerfile/parser"
	"github.com/moby/buildkit/frontend/dockerfile/shell"
	"github.com/moby/patternmatcher"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/script"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

var (
	remote  = regexp.MustCompile(`^(https?://|git@|git://)`)
	cache   = regexp.MustCompile(`^/(go/pkg|root/\.cache)(/|$)`)
	archive = regexp.MustCompile(`\.(tar|tgz|txz|tbz2?|tzst|tar\.\w+)$`)
)

// copy follows COPY and ADD.
func (in *instruction) copy() error {
	if len(in.words) < 2 {
		return errors.New("it needs a source and a destination")
	}
	target, err := in.expand(in.words[len(in.words)-1])
	if err != nil {
		return err
	}
	from := in.flag("from")
	files, incomplete, err := in.b.source(in.stage, from)
	if err != nil {
		return err
	}
	adding := strings.EqualFold(in.line.Value, "ADD")
	var missing []string
	for _, word := range in.words[:len(in.words)-1] {
		if name, text, ok := in.heredoc(word); ok {
			in.place(name, tree.File(text), target)
			continue
		}
		name, err := in.expand(word)
		if err != nil {
			return err
		}
		if adding && (remote.MatchString(name) || archive.MatchString(name)) {
			in.Log.Skip("ADD", name)
			in.place(name, tree.Foreign(), target)
			continue
		}
		if from == "" && in.placeFinished(name, files.Get(tree.Abs("/", name)), target) {
			continue
		}
		found, wild := files.Glob(tree.Abs("/", name)), strings.ContainsAny(name, "*?[")
		if in.flag("parents") == "true" && strings.Contains(name, "**") {
			in.note("** in %s matches only one level", name)
		}
		for _, file := range found {
			n, to := files.Get(file), target
			if n == nil {
				n = files.Entry(file) // a link that leads nowhere
			}
			if !n.IsDir() && in.excludes(path.Base(file)) {
				continue
			} else if n.Base && n.Open && !script.IsSystemFile(file) && !cache.MatchString(file) {
				in.note("what the published image has in %s is not copied", file)
			}
			if n.Base && n.Open && script.IsSystemFile(file) {
				in.Log.LeaveOut("COPY --from="+from, name)
			}
			if in.flag("parents") == "true" {
				pivot, _, ok := strings.Cut(name, "/./")
				if ok {
					file = strings.TrimPrefix(file, tree.Abs("/", pivot))
				}
				to = path.Join(target, file)
			}
			in.place(file, n, to)
		}
		switch unsure := incomplete || files.Unsure(name); {
		case len(found) > 0 || wild && !unsure:
		case tree.LeftOut(name) && !unsure:
			in.place(name, tree.Foreign(), target)
			in.note("%s is not copied, since such directories are not read", name)
		case !unsure && from == "":
			missing = append(missing, name+" is not in the build context, or .dockerignore leaves it out")
		case !unsure:
			missing = append(missing, fmt.Sprintf("the stage %s has no %s", from, name))
		case script.IsSystemFile(tree.Abs("/", name)) || script.IsSystemFile(tree.Abs(in.Dir, target)):
			in.Log.LeaveOut("COPY --from="+from, name)
		case in.placeUnbuilt(name, target):
		default:
			in.place(name, tree.Foreign(), target)
			note := fmt.Sprintf("%s is not copied from %s, since its contents are not known", name, from)
			in.Log.Add(script.Log{Notes: []string{note}})
		}
	}
	if len(missing) > 0 {
		return errors.New(strings.Join(missing, "; "))
	}
	return nil
}

// placeFinished copies a source that is a compiled program of the repository, and reports whether it is one.
func (in *instruction) placeFinished(name string, n *tree.Node, target string) bool {
	if in.b.Finished == nil || n.IsDir() || strings.ContainsAny(name, "*?[") {
		return false
	}
	return in.placeProgram(name, in.b.Finished(name, n, in.runs(name, target)), target)
}

// placeUnbuilt copies the program that a source with unknown contents is taken to be, and reports whether there is one.
func (in *instruction) placeUnbuilt(name, target string) bool {
	if in.b.Unbuilt == nil {
		return false
	}
	if isOneFile := !strings.ContainsAny(name, "*?[") && !strings.HasSuffix(name, "/"); isOneFile {
		return in.placeProgram(name, in.b.Unbuilt(name, in.runs(name, target)), target)
	}
	// Of several files, only a command that leads into their directory tells a name.
	dir := tree.Abs(in.Dir, target)
	for _, command := range in.commands() {
		isOnPath := !strings.Contains(command, "/") && path.Base(dir) == "bin"
		if !isOnPath && path.Dir(tree.Abs(in.Dir, command)) != dir {
			continue
		}
		file := path.Join(path.Dir(name), path.Base(command))
		if in.placeProgram(file, in.b.Unbuilt(file, false), dir+"/") {
			in.note("what else %s has is not copied, since it is not known", name)
			return true
		}
	}
	return false
}

func (in *instruction) placeProgram(name string, program *tree.Program, target string) (placed bool) {
	if program != nil {
		in.place(name, tree.Binary(program), target)
	}
	return program != nil
}

// runs reports whether a command of the stage names a file that is copied from name to target.
func (in *instruction) runs(name, target string) bool {
	return slices.ContainsFunc(in.commands(), func(command string) bool {
		return path.Base(command) == path.Base(name) || path.Base(command) == path.Base(target)
	})
}

// commands returns the first word of each CMD and ENTRYPOINT of the stage.
func (in *instruction) commands() (all []string) {
	for _, line := range in.stage.lines {
		verb, command := strings.ToUpper(line.Value), strings.Fields(strings.Join(words(line), " "))
		if (verb == "CMD" || verb == "ENTRYPOINT") && len(command) > 0 {
			all = append(all, command[0])
		}
	}
	return all
}

// heredoc returns the document that a word such as <<EOF stands for.
func (in *instruction) heredoc(word string) (name, text string, ok bool) {
	wanted := parser.MustParseHeredoc(word)
	for _, doc := range in.line.Heredocs {
		if wanted == nil || doc.Name != wanted.Name {
			continue
		}
		if text = content(doc); doc.Expand {
			lex := shell.NewLex('\\')
			lex.SkipProcessQuotes = true
			var err error
			if text, _, err = lex.ProcessWord(text, shell.EnvsFromSlice(in.vars())); err != nil {
				in.note("%s can't be expanded: %v", word, err)
			}
		}
		return doc.Name, text, true
	}
	return "", "", false
}

// place copies one source. Of a directory, the entries are copied.
func (in *instruction) place(name string, n *tree.Node, target string) {
	to := tree.Abs(in.Dir, target)
	intoDir := in.Files.Get(to).IsDir() || strings.HasSuffix(target, "/") || path.Base(target) == "." ||
		len(in.words) > 2 && in.flag("parents") == "" || !in.Plain && strings.HasSuffix(to, ".d")
	if !n.IsDir() && intoDir {
		if n.Foreign { // It may be a directory.
			in.Files.Mkdir(to).Open = true
		}
		to = path.Join(to, path.Base(name))
	}
	n = n.Clone()
	n.Walk("/", func(file string, node *tree.Node) {
		if node.Base = false; file != "/" && in.excludes(file[1:]) {
			n.Remove(file)
		}
	})
	if mode := in.flag("chmod"); mode != "" && !script.Chmod(n, mode, true) {
		in.note("the mode %s is ignored", mode)
	}
	in.Files.Merge(to, n)
}

// excludes reports whether --exclude matches a path, which is relative to the source.
func (in *instruction) excludes(name string) bool {
	patterns := in.flags("exclude")
	if len(patterns) == 0 {
		return false
	}
	out, err := patternmatcher.MatchesOrParentMatches(name, patterns)
	if err != nil || slices.ContainsFunc(patterns, func(p string) bool { return strings.HasPrefix(p, "!") }) {
		in.note("--exclude may leave out other files than under Docker")
	}
	return out
}
