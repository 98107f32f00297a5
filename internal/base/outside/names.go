package outside

import (
	"fmt"
	"hash/fnv"
	"io"
	"regexp"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// longestName is how many bytes a name may have.
const longestName = 4096

// CheckTest returns an error unless a name may be that of a test or subtest: package testing makes
// them of printable characters without spaces.
func CheckTest(name string) error {
	first, _ := utf8.DecodeRuneInString(name)
	odd := func(c rune) bool { return !unicode.IsPrint(c) || c == ' ' || c == utf8.RuneError }
	if !unicode.IsLetter(first) || strings.ContainsFunc(name, odd) || len(name) > longestName {
		return fmt.Errorf("%.100q is no name of a test", name)
	}
	return nil
}

var (
	// importPath is made when it is needed: to expand its classes takes longer than most tests.
	importPath = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^[\pL\pN_.~+@][\pL\pN_.~+@-]*(/[\pL\pN_.~+@-]+)*$`)
	})
	onlyDots = regexp.MustCompile(`(^|/)\.+(/|$)`)
)

// CheckPackage returns an error unless a text may be the import path of a package. None begins like
// a flag, and none leads through folders.
func CheckPackage(path string) error {
	if !importPath().MatchString(path) || onlyDots.MatchString(path) || len(path) > longestName {
		return fmt.Errorf("%.100q is no import path of a package", path)
	}
	return nil
}

// TestFolder returns the folder for files of a test, below one for those of all tests. Subtests may have
// any name. Their folder is still one in that of their test, two tests have two folders, and the go command
// can pack a module that has them: it refuses some names, as Windows does.
func TestFolder(test string) string {
	parts := strings.Split(test, "/")
	for i, p := range parts {
		parts[i] = fileName(p)
	}
	return strings.Join(parts, "/")
}

// longestPart is how many bytes of a part of a test's name are used for a folder. File systems take 255.
const longestPart = 100

var (
	// device matches what Windows takes for a device, whatever follows a dot.
	device = regexp.MustCompile(`(?i)^(con|prn|aux|nul|com[0-9]|lpt[0-9])(\.|$)`)
	// short matches what it takes for the short form of a longer name.
	short = regexp.MustCompile(`^([^.]*)~([0-9]+(\.|$))`)
)

// fileName returns a name for a file that stands for a part of a test's name. Bytes that can't be
// in it are written as in URLs.
func fileName(part string) string {
	var b strings.Builder
	for i, c := range part {
		switch {
		case c == utf8.RuneError, c < utf8.RuneSelf && !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("!#$&()+,-.=@[]^_{}~", c),
			c >= utf8.RuneSelf && !unicode.IsLetter(c):
			_, size := utf8.DecodeRuneInString(part[i:])
			for _, x := range []byte(part[i : i+size]) {
				fmt.Fprintf(&b, "%%%02X", x)
			}
		default:
			b.WriteRune(c)
		}
	}
	name := short.ReplaceAllString(b.String(), "$1%7E$2")
	switch {
	case name == "":
		return "%" // between two slashes
	case device.MatchString(name):
		name = fmt.Sprintf("%%%02X%s", name[0], name[1:])
	}
	if rest := strings.TrimRight(name, "."); rest != name {
		name = rest + strings.Repeat("%2E", len(name)-len(rest))
	}
	if len(name) > longestPart {
		h := fnv.New64a()
		io.WriteString(h, part)
		name = fmt.Sprintf("%s%%%016x", strings.ToValidUTF8(name[:longestPart], ""), h.Sum64())
	}
	return name
}
