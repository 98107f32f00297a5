package disk

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unicode"
)

// errnoNames are the errors that have a name in the text of a fault.
var errnoNames = []struct {
	name string
	err  syscall.Errno
}{
	{"EIO", syscall.EIO}, {"ENOSPC", syscall.ENOSPC}, {"EROFS", syscall.EROFS}, {"EDQUOT", syscall.EDQUOT},
	{"EACCES", syscall.EACCES}, {"EPERM", syscall.EPERM}, {"ENOENT", syscall.ENOENT}, {"EMFILE", syscall.EMFILE},
	{"ENFILE", syscall.ENFILE}, {"ENOMEM", syscall.ENOMEM}, {"EINTR", syscall.EINTR}, {"EAGAIN", syscall.EAGAIN},
	{"EBUSY", syscall.EBUSY}, {"ENODEV", syscall.ENODEV}, {"ENXIO", syscall.ENXIO}, {"EFBIG", syscall.EFBIG},
	{"ESTALE", syscall.ESTALE}, {"ETIMEDOUT", syscall.ETIMEDOUT},
}

// String returns the effect and the fields that are set, as [ParseFault] reads them:
//
//	fail ops=sync path=wal/* skip=3 times=1 chance=1/10 err=EIO
//	stall ops=read|write delay=2s
//
// Deprecated: Keep faults as values, or as the lines of a plan.
func (f Fault) String() string {
	text := f.Effect.String()
	add := func(set bool, key string, value any) {
		if set {
			text += fmt.Sprintf(" %s=%v", key, value)
		}
	}
	add(f.Name != "", "name", oneWord(f.Name))
	add(f.Ops != 0, "ops", f.Ops)
	add(f.Path != "", "path", oneWord(f.Path))
	add(f.Skip != 0, "skip", f.Skip)
	add(f.Times != 0, "times", f.Times)
	add(f.Chance != Ratio{}, "chance", fmt.Sprintf("%d/%d", f.Chance.Num, f.Chance.Den))
	add(f.Err != 0, "err", errnoName(f.Err))
	add(f.Delay != 0, "delay", f.Delay)
	return text
}

// oneWord quotes a value that would not be read back as it is. The result has no spaces.
func oneWord(s string) string {
	if strings.ContainsFunc(s, unicode.IsSpace) || strings.HasPrefix(s, `"`) {
		return strings.ReplaceAll(strconv.Quote(s), " ", `\x20`)
	}
	return s
}

func errnoName(err syscall.Errno) string {
	for _, e := range errnoNames {
		if e.err == err {
			return e.name
		}
	}
	return strconv.FormatUint(uint64(err), 10)
}

// ParseFault returns the fault that prints as text. Its errors are [io/fs.ErrInvalid] to
// [errors.Is].
//
// Deprecated: Write a [Fault] as a value, or as a line of a plan.
func ParseFault(text string) (Fault, error) {
	words := strings.Fields(strings.TrimPrefix(text, "\ufeff"))
	if len(words) == 0 {
		return Fault{}, invalid("fault", strconv.Quote(text))
	}
	effect := slices.Index(effectNames, strings.ToLower(words[0]))
	if effect < 0 {
		return Fault{}, invalid("effect of fault", strconv.Quote(words[0]))
	}
	f := Fault{Effect: Effect(effect)}
	for _, word := range words[1:] {
		key, value, _ := strings.Cut(word, "=")
		if err := f.parseField(strings.ToLower(key), value); err != nil {
			return Fault{}, invalid("field of fault", fmt.Sprintf("%q: %v", word, err))
		}
	}
	return f, f.validate()
}

func (f *Fault) parseField(key, value string) (err error) {
	switch lower := strings.ToLower(value); key {
	case "name":
		f.Name, err = parseWord(value)
	case "ops":
		f.Ops, err = parseOps(lower)
	case "path":
		f.Path, err = parseWord(value)
	case "skip":
		f.Skip, err = strconv.Atoi(value)
	case "times":
		f.Times, err = strconv.Atoi(value)
	case "chance":
		f.Chance, err = parseRatio(value)
	case "err":
		f.Err, err = parseErrno(value)
	case "delay":
		f.Delay, err = time.ParseDuration(lower)
	default:
		err = errors.New("no such field")
	}
	return err
}

func parseWord(text string) (string, error) {
	if strings.HasPrefix(text, `"`) {
		return strconv.Unquote(text)
	}
	return text, nil
}

func parseOps(text string) (ops Op, err error) {
	for name := range strings.SplitSeq(text, "|") {
		i := slices.Index(opNames, name)
		if i < 0 {
			return 0, fmt.Errorf("no operation %q", name)
		}
		ops |= 1 << i
	}
	return ops, nil
}

func parseRatio(text string) (Ratio, error) {
	num, den, _ := strings.Cut(text, "/")
	n, err := strconv.ParseUint(num, 10, 64)
	d, err2 := strconv.ParseUint(den, 10, 64)
	return Ratio{n, d}, cmp.Or(err, err2)
}

func parseErrno(text string) (syscall.Errno, error) {
	for _, e := range errnoNames {
		if strings.EqualFold(e.name, text) {
			return e.err, nil
		}
	}
	n, err := strconv.ParseUint(text, 10, 16)
	return syscall.Errno(n), err
}
