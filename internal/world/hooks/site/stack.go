package site

import (
	"cmp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// A Stack is the calls of a program that lead to a site. Equal stacks are one pointer.
type Stack struct {
	// Funcs are the functions, the innermost first.
	Funcs []string
	// Places are the files and lines of all calls, the innermost first.
	Places []string
	// Standard says that the program has no call on the stack. The calls are those of packages such as net/http.
	Standard bool
	// Text names the site for people, by the user's own code if the stack has any. It is empty if Funcs is.
	Text string
	// Within names the innermost call in the library that the user's code has called, such as a
	// storage engine's and not that of the system below it. It is empty if there is none.
	Within string
	// Library is the function that Within names, without its place.
	Library string
	// Libraries are the packages that the user's code has called, the innermost first. Without such code, they are all.
	Libraries []string
	// File and Line are those of the innermost call in the user's code, if there is one.
	File string
	Line int
	// Offsets tell apart the calls of one function, and survive edits outside of that function. They
	// count lines from its beginning, for the innermost call and for the two that Text names.
	Offsets []int
}

// A resolved stack has what follows from one list of return addresses.
type resolved struct {
	*Stack
	ofCalls   *Stack    // see source.StandardToStorms
	own       []ownCall // the innermost first
	libraries []string  // the packages that the user's code has called, or all if there is none
	paths     map[kernel.StackID]*Path
	lock      Lock
}

// stacks holds what follows from the binary alone, so all worlds share it.
var stacks = struct {
	mu      turn.Lock
	frames  map[uintptr]*frame
	byHash  map[uint64]*resolved
	byID    map[kernel.StackID]*resolved
	byLines map[string]*Stack
	paths   map[string]*Path // by their keys and texts
}{
	frames:  make(map[uintptr]*frame),
	byHash:  make(map[uint64]*resolved),
	byID:    make(map[kernel.StackID]*resolved),
	byLines: make(map[string]*Stack),
	paths:   make(map[string]*Path),
}

// deepest is how many calls of a stack are looked at.
const deepest = 100

// Here returns the stack of the current goroutine, which makes a call of some kind, and the path of
// the user's code that has led to that call. The kind is "" for any other place. The caller is inside
// kernel.Unmarked.
func Here(kind string) (*Stack, *Path) {
	stacks.mu.Lock()
	defer stacks.mu.Unlock()
	r := resolveHere()
	if kind == "" {
		return r.Stack, r.pathOf(kind)
	}
	return r.ofCalls, r.pathOf(kind)
}

// resolveHere returns the stack of its caller's caller. The lock of stacks is held.
func resolveHere() *resolved {
	hash := kernel.StackHash()
	if r := stacks.byHash[hash]; r != nil {
		return r
	}
	var pcs [deepest]uintptr
	callers := pcs[:runtime.Callers(3, pcs[:])]
	r := read(callers, isStandard)
	r.Stack = intern(r.Stack)
	r.ofCalls, r.lock = r.Stack, lockOf(callers, r.libraries)
	if slices.ContainsFunc(callers, differsForStorms) {
		r.ofCalls = intern(read(callers, isStandardToStorms).Stack)
	}
	if hash != 0 {
		stacks.byHash[hash] = r
	}
	return r
}

// intern returns the one stack that stands for all with the same lines.
func intern(s *Stack) *Stack {
	lines := strings.Join(slices.Concat(s.Funcs, s.Places), " ")
	stacks.byLines[lines] = cmp.Or(stacks.byLines[lines], s)
	return stacks.byLines[lines]
}

// tests is the package whose tests run.
var tests = sync.OnceValue(source.TestPackage)

func init() { tests() } // no world may be the first to ask

// speaksProtocol reports whether a package of the standard library is a client or a server, such as net/http. Since
// Go 1.27, the later versions of HTTP have internal packages of their own.
func speaksProtocol(pkg string) bool {
	public := strings.HasPrefix(pkg, "net/") && !strings.Contains(pkg, "/internal")
	return public || pkg == "net/http/internal/http2" || pkg == "net/http/internal/http3"
}

// read keeps the calls of the program. If there are none, it keeps those of packages such as net/http.
func read(pcs []uintptr, isStandard func(*frame) bool) *resolved {
	var own, other Stack
	r := &resolved{Stack: &own, paths: make(map[kernel.StackID]*Path)}
	var users []int   // indexes of the calls that are in the user's module
	var pkgs []string // of the program's calls
	for _, pc := range pcs {
		f, to := frameAt(pc), &own
		switch {
		case f.ofSimulator:
			continue
		case isStandard(f) && speaksProtocol(f.pkg):
			to = &other
		case isStandard(f):
			continue
		}
		user := to == &own && f.ofUser
		if user && users == nil {
			own.File, own.Line = f.file, f.line
		}
		if to == &own && own.Funcs == nil || user && len(users) < 2 {
			own.Offsets = append(own.Offsets, f.offset)
		}
		if user {
			users = append(users, len(own.Funcs))
			r.own = append(r.own, ownCall{f.function, f.offset, f.place, f.begins})
		} else if users == nil && !slices.Contains(r.libraries, f.pkg) {
			r.libraries = append(r.libraries, f.pkg)
		}
		if to == &own {
			pkgs = append(pkgs, f.pkg)
		}
		to.Funcs = append(to.Funcs, f.shortName)
		to.Places = append(to.Places, f.place)
	}
	if own.Funcs == nil {
		own = other
		own.Standard = own.Funcs != nil
	}
	if users != nil {
		pkgs = pkgs[:users[0]]
	}
	inner := 0
	if len(pkgs) > 0 {
		inner = slices.Index(pkgs, pkgs[len(pkgs)-1])
		own.Library = own.Funcs[inner]
		own.Within = own.Library + " (" + own.Places[inner] + ")"
	}
	if own.Text = describe(own.Funcs, own.Places, users); users == nil {
		own.Text = describe(own.Funcs[inner:], own.Places[inner:], nil)
	}
	own.Funcs, own.Libraries = slices.Compact(own.Funcs), r.libraries
	return r
}

// describe names a site by the innermost of the user's calls, the line that has called it, and the library's function that
// it calls. The innermost function alone would not do, since all statements of a program end in one function of its driver.
func describe(funcs, places []string, users []int) string {
	if len(funcs) == 0 {
		return ""
	}
	if len(users) == 0 {
		text := funcs[0] + " (" + places[0] + ")"
		if outermost := funcs[len(funcs)-1]; outermost != funcs[0] {
			text += " from " + outermost
		}
		return text
	}
	first := users[0]
	text := funcs[first] + " (" + places[first]
	if len(users) > 1 {
		text += ", called from " + places[users[1]]
	}
	if text += ")"; first > 0 {
		text += " through " + funcs[first-1]
	}
	return text
}

var punctuation = strings.NewReplacer("(*", "", "(", "", ")", "", "[...]", "")

// short returns a name such as wal.Log.Append for a function. A function literal gets the bare name of the function
// that it stands in, since the rest of its name depends on what is inlined.
func short(fn string) string {
	pkg := source.SymbolPrefix(fn)
	rest, _, loop := strings.Cut(strings.TrimPrefix(fn[len(pkg):], "."), "-range")
	parts := strings.Split(punctuation.Replace(strings.TrimSuffix(rest, "-fm")), ".")
	n := len(parts)
	for n > 1 && literal(parts[n-1]) {
		n--
	}
	if n < len(parts) || loop {
		return parts[n-1]
	}
	dirs := strings.Split(pkg, "/")
	if len(dirs) > 1 && version(dirs[len(dirs)-1]) {
		dirs = dirs[:len(dirs)-1]
	}
	name, _, _ := strings.Cut(dirs[len(dirs)-1], "%2e") // nats.go, yaml.v3
	return name + "." + strings.Join(parts, ".")
}

// literal reports whether the compiler has made up a part of a name.
func literal(part string) bool {
	word := strings.TrimRight(part, "0123456789")
	return word != part && slices.Contains([]string{"", "func", "gowrap", "deferwrap"}, word)
}

// In reports whether the stack has all of some functions. A name may leave out the package, and the type too.
func (s *Stack) In(funcs []string) bool {
	for _, name := range funcs {
		is := func(fn string) bool {
			rest, ok := strings.CutSuffix(fn, name)
			return ok && (rest == "" || rest[len(rest)-1] == '.')
		}
		if name != "" && !slices.ContainsFunc(s.Funcs, is) {
			return false
		}
	}
	return true
}

// Name returns at most so many functions that tell the stack from others: the innermost, and then always the one
// that rules out most.
func (s *Stack) Name(others []*Stack, most int) []string {
	if len(s.Funcs) == 0 {
		return nil
	}
	chosen := []int{0}
	for others = slices.Clone(others); len(chosen) < most; {
		last := s.Funcs[chosen[len(chosen)-1]]
		others = slices.DeleteFunc(others, func(o *Stack) bool { return !o.In([]string{last}) })
		best, fewest := 0, len(others)
		for i := range s.Funcs {
			left := 0
			for _, o := range others {
				if o.In(s.Funcs[i : i+1]) {
					left++
				}
			}
			if left < fewest {
				best, fewest = i, left
			}
		}
		if best == 0 {
			break
		}
		chosen = append(chosen, best)
	}
	slices.Sort(chosen)
	names := make([]string, len(chosen))
	for i, k := range chosen {
		names[i] = s.Funcs[k]
	}
	return names
}
