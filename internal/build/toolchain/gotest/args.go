// Package gotest takes command lines of go test apart as go test does.
package gotest

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// buildFlags are the flags that say what a test binary is made of, and whether they take a value.
var buildFlags = flagTable(
	"a asan buildvcs linkshared modcacherw msan race trimpath work cover",
	"asmflags buildmode compiler covermode coverpkg gccgoflags gcflags installsuffix ldflags mod modfile "+
		"overlay p pgo pkgdir tags toolexec fuzz")

// otherFlags are the other flags that go test knows. What it does not know it passes on to the
// test, and takes no package names after.
var otherFlags = flagTable(
	"n x artifacts benchmem c failfast fullpath json short v",
	"C coverprofile debug-actiongraph debug-runtime-trace debug-trace o "+
		"bench benchtime blockprofile blockprofilerate count cpu cpuprofile exec fuzzminimizetime fuzztime list "+
		"memprofile memprofilerate mutexprofile mutexprofilefraction outputdir parallel run shuffle skip timeout trace vet")

func flagTable(boolean, valued string) map[string]bool {
	table := make(map[string]bool)
	for _, name := range strings.Fields(boolean) {
		table[name] = false
	}
	for _, name := range strings.Fields(valued) {
		table[name] = true
	}
	return table
}

// takesValue tells about a flag of go test; known is false if it has none of that name.
func takesValue(name string) (valued, known bool) {
	if valued, known = buildFlags[name]; !known {
		valued, known = otherFlags[name]
	}
	return valued, known
}

// pathFlags are flags whose value names a file or folder from where go test runs.
var pathFlags = []string{"modfile", "o", "outputdir", "overlay", "pgo", "pkgdir"}

// profiles are the flags that name a file which go test writes into -outputdir.
var profiles = []string{"blockprofile", "coverprofile", "cpuprofile", "memprofile", "mutexprofile", "trace"}

// Args is a command line of go test, without "go test".
type Args struct {
	Chdir    string            // value of a leading -C
	Values   map[string]string // of the flags that go test knows; the last one counts
	Build    []string          // flags that say what the binary is made of, as -name=value, in order
	Before   []string          // flags in front of the package list, but for those that PathFlags returns
	Packages []string
	After    []string // what is behind the package list, but for those that PathFlags returns
	Sim      []string // flags of package sim
	Help     bool
}

// Parse takes apart the arguments of go test.
func Parse(args []string) (*Args, error) {
	a := &Args{Values: make(map[string]string)}
	args, err := a.parseChdir(args)
	if err != nil {
		return nil, err
	}
	complete := false // no more packages can follow
	dangling := false // the argument before was a flag that go test does not know, and had no value
	for len(args) > 0 && args[0] != "--" && !a.Help {
		if isFlag := len(args[0]) > 1 && args[0][0] == '-'; !isFlag {
			switch {
			case !complete:
				a.Packages = append(a.Packages, args[0])
			case dangling: // taken for the flag's value
				a.After = append(a.After, args[0])
			default:
				a.After = append(a.After, args...)
				return a, nil
			}
			dangling = false
			args = args[1:]
			continue
		}
		simFlag, simWidth := readSimFlag(args, !complete && a.Packages == nil)
		complete = complete || a.Packages != nil && simWidth == 0
		name, _, hasValue := strings.Cut(FlagName(args[0]), "=")
		if name == "args" {
			break
		}
		if simWidth > 0 {
			a.Sim = append(a.Sim, simFlag)
			dangling = false
			args = args[simWidth:]
			continue
		}
		width, known, err := a.parseFlag(args)
		if err != nil {
			return nil, err
		}
		complete = complete || !known
		dangling = !known && !hasValue
		if !known || !slices.Contains(pathFlags, name) {
			a.keep(complete, args[:width])
		}
		args = args[width:]
	}
	a.After = append(a.After, args...)
	return a, nil
}

// booleanSimFlags are the flags of package sim that never take the next argument for their value.
var booleanSimFlags = []string{
	"sim.keepgoing", "sim.prune", "sim.reach", "sim.snapshots", "sim.sweep", "sim.verify",
}

// readSimFlag returns the flag of package sim at the beginning of args as one word, and how many arguments it takes up.
// The width is 0 for any other flag. It is also 0 if the flag and the word after it are left to the test, as go test
// does, because no package can get lost by that.
func readSimFlag(args []string, beforePackages bool) (flag string, width int) {
	name := FlagName(args[0])
	if !strings.HasPrefix(name, "sim.") {
		return "", 0
	}
	if strings.Contains(name, "=") || len(args) == 1 || strings.HasPrefix(args[1], "-") {
		return "-" + name, 1
	}
	isBoolean := slices.Contains(booleanSimFlags, name)
	switch {
	case isBoolean && (beforePackages || strings.HasPrefix(args[1], ".")):
		return "-" + name, 1
	case beforePackages:
		return "-" + name + "=" + args[1], 2
	}
	return "", 0
}

// FlagName takes the one or two dashes off a flag. It returns "" for what is no flag.
func FlagName(s string) string {
	name, ok := strings.CutPrefix(s, "-")
	if !ok {
		return ""
	}
	name = strings.TrimPrefix(name, "-")
	if strings.HasPrefix(name, "-") {
		return ""
	}
	return name
}

// parseFlag notes the flag at the beginning of args. It returns how many arguments it takes up, and
// whether go test knows it.
func (a *Args) parseFlag(args []string) (width int, known bool, err error) {
	name, value, hasValue := strings.Cut(FlagName(args[0]), "=")
	name = strings.TrimPrefix(name, "test.")
	valued, known := takesValue(name)
	width = 1
	switch {
	case name == "h" || name == "help":
		a.Help = true
		return width, known, nil
	case !known:
		return width, known, nil
	case hasValue:
	case !valued:
		value = "true"
	case len(args) > 1:
		value = args[1]
		width = 2
	default:
		return 0, true, fmt.Errorf("flag needs an argument: -%s", name)
	}
	a.Values[name] = value
	if _, ok := buildFlags[name]; ok {
		a.Build = append(a.Build, "-"+name+"="+value)
	} else if name == "coverprofile" {
		a.Build = append(a.Build, "-cover")
	}
	return width, known, nil
}

// keep puts a flag on its side of the package list.
func (a *Args) keep(behind bool, flag []string) {
	if behind {
		a.After = append(a.After, flag...)
	} else {
		a.Before = append(a.Before, flag...)
	}
}

// parseChdir takes off -C, which is the first flag or none.
func (a *Args) parseChdir(args []string) ([]string, error) {
	if len(args) == 0 {
		return args, nil
	}
	name, value, hasValue := strings.Cut(FlagName(args[0]), "=")
	switch {
	case name != "C":
		return args, nil
	case hasValue:
		a.Chdir = value
		return args[1:], nil
	case len(args) == 1:
		return nil, fmt.Errorf("flag needs an argument: -C")
	}
	a.Chdir = args[1]
	return args[2:], nil
}

// On reports whether a boolean flag is set.
func (a *Args) On(name string) bool {
	value, ok := a.Values[name]
	return ok && value != "false" && value != "0"
}

// WantsTests reports whether a command line is meant to run tests. Others list them, run benchmarks
// or fuzz targets, or say that they only build.
func (a *Args) WantsTests() bool {
	other := a.Values["bench"] + a.Values["fuzz"] + a.Values["list"]
	return other == "" && !a.On("c") && !a.On("n") && a.Values["run"] != "^$" && a.Values["count"] != "0"
}

// Writes returns the flag that makes go test write a file, "" if there is none.
func (a *Args) Writes() string {
	for _, name := range append([]string{"o", "c"}, profiles...) {
		if _, ok := a.Values[name]; ok {
			return "-" + name
		}
	}
	return ""
}

// PathFlags returns the flags that name files, for a go test that runs in dir but is to find and
// write them where it would if it ran in home. Both are absolute.
func (a *Args) PathFlags(home, dir string) []string {
	values := make(map[string]string)
	for _, name := range pathFlags {
		if v, ok := a.Values[name]; ok {
			values[name] = v
		}
	}
	if dir != home {
		if _, ok := values["o"]; !ok && a.On("c") {
			values["o"] = "."
		}
		if _, ok := values["outputdir"]; !ok && a.Writes() != "" {
			values["outputdir"] = "."
		}
		for name, v := range values {
			if !filepath.IsAbs(v) && !(name == "pgo" && (v == "auto" || v == "off")) {
				values[name] = filepath.Join(home, v)
			}
		}
	}
	var flags []string
	for _, name := range pathFlags {
		if v, ok := values[name]; ok {
			flags = append(flags, "-"+name+"="+v)
		}
	}
	return flags
}
