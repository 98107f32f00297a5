// Package planner works out how terrella init will start a stack, before anything is compiled.
//
// It asks package stackplan what a world would make of some compose files, adds the options that are safe to guess, and
// turns all else into questions. Each question comes with the options or commands that would answer it. In a terminal
// the user picks one, and the plan is made anew.
package planner

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// A Stack is what a first test starts: some compose files, or else the programs under cmd.
type Stack struct {
	// These are absolute.
	Dir    string   // of the test
	Top    string   // of the module or the repository
	Files  []string // the compose files in use
	Others []string // further ones that might be meant
	Mains  []string // all main packages

	Given   []stackplan.Option // by the user
	Guessed []Option

	Plan      *stackplan.Plan // without services if the files can't be read
	Questions []Question

	passedOver string // why the most likely compose file is not in use, or ""
}

// An Option is one of the test, with the reason for it.
type Option struct {
	stackplan.Option
	Why string

	pull string // the image with which it would not be needed, or ""
}

// Find returns the stack that a directory belongs to, nil if there is none. Files are the compose files that the user
// has named. The stack has no plan yet.
func Find(dir string, files []string) *Stack {
	root := UsersModule(dir)
	s := &Stack{Dir: dir, Top: cmp.Or(root, project.RepositoryRoot(dir), dir)}
	if files != nil {
		s.use(files, nil)
	} else if all := tree.ComposeFiles(dir, root); all != nil {
		s.use(all[:1:1], all)
	} else if tree.HasCode(dir) || root == "" {
		return nil
	} else {
		s.Mains = findMains(s.Top)
		if all := composeFilesAbove(root); all != nil && s.Mains != nil {
			s.use(all[:1:1], all)
		}
	}
	// A library's compose file is there for its own tests.
	isLibrary := s.Mains == nil && tree.HasCode(dir) && files == nil &&
		(filepath.Dir(s.Files[0]) != dir || !slices.Contains(tree.ComposeNames, filepath.Base(s.Files[0])))
	if isLibrary || s.Files == nil && s.Programs() == nil {
		return nil
	}
	return s
}

// composeFilesAbove returns the nearest ones above a module, as in a repository with a back end and a front end.
func composeFilesAbove(root string) (all []string) {
	top := project.RepositoryRoot(root)
	for dir := root; top != "" && dir != top && all == nil; {
		dir = filepath.Dir(dir)
		all = tree.ComposeFilesIn(dir)
	}
	return all
}

// use has the stack start some of all compose files.
func (s *Stack) use(files, all []string) {
	s.Files = files
	s.Others = slices.DeleteFunc(slices.Clone(all), func(file string) bool { return slices.Contains(files, file) })
	if top := cmp.Or(project.ModuleRoot(filepath.Dir(files[0])), s.Top); top != s.Top || s.Mains == nil {
		s.Top, s.Mains = top, findMains(top)
	}
}

// Add has the stack start one of the other compose files too, and makes the plan anew.
func (s *Stack) Add(file string) {
	s.use(append(slices.Clip(s.Files), file), s.Others)
	s.Settle() // it has accepted the given options before
}

// Programs returns the directories of those that a test without a compose file deploys.
func (s *Stack) Programs() []string {
	return filter(s.Mains, func(dir string) bool { return filepath.Dir(dir) == filepath.Join(s.Top, "cmd") })
}

// Seen returns a path as the test would write it.
func (s *Stack) Seen(name string) string {
	rel, _ := filepath.Rel(s.Dir, name) // both are absolute
	return filepath.ToSlash(rel)
}

// Program is Seen for the directory of a main package.
func (s *Stack) Program(dir string) string { return dotted(s.Seen(dir)) }

func dotted(rel string) string {
	if rel == "." || strings.HasPrefix(rel+"/", "../") {
		return rel
	}
	return "./" + rel
}

// Options returns all that the test gets.
func (s *Stack) Options() (all []Option) {
	for _, o := range s.Given {
		all = append(all, Option{Option: o, Why: "you have asked for it"})
	}
	return append(all, s.Guessed...)
}

// Has reports whether the test gets an option that begins with some arguments.
func (s *Stack) Has(name string, args ...string) bool {
	return slices.ContainsFunc(s.Options(), func(o Option) bool {
		return o.Name == name && len(o.Args) >= len(args) && slices.Equal(o.Args[:len(args)], args)
	})
}

// Settle makes the plan anew, with the guesses and the questions that it calls for. Its error says that a given option
// is wrong.
func (s *Stack) Settle() error {
	s.Guessed = nil
	for s.Files != nil {
		q := stackplan.Request{Dir: s.Dir, Files: s.Files}
		for _, o := range s.Options() {
			q.Options = append(q.Options, o.Option)
		}
		var err error
		if s.Plan, err = stackplan.Make(q); errors.As(err, new(stackplan.BadOption)) {
			return err
		} else if err != nil {
			s.Plan = &stackplan.Plan{Problems: []stackplan.Problem{{Text: err.Error()}}}
		}
		if err != nil || !s.guess() {
			break
		}
	}
	if s.Files == nil {
		s.Plan = s.planOfPrograms()
	}
	s.Questions = s.questions()
	return nil
}

// guess adds the options that the plan calls for, and reports whether there were any. None leaves out what a program
// of the user needs.
func (s *Stack) guess() (added bool) {
	add := func(o Option) {
		if !s.Has(o.Name, o.Args...) {
			s.Guessed, added = append(s.Guessed, o), true
		}
	}
	remedy := func(wanted func(stackplan.Problem) bool) {
		for _, p := range s.Plan.Problems {
			if p.Option.Name != "" && !p.Harms && wanted(p) {
				add(Option{p.Option, outside.Line(p.Text), p.Pull})
			}
		}
	}
	// A missing variable causes other problems, which go away with it.
	if remedy(func(p stackplan.Problem) bool { return p.Option.Name == "Variable" }); added {
		return true
	}
	// What a world can't run may turn out to be needless, once it is clear what the programs need.
	if !s.hasService() && s.Plan.Profiles != nil && !s.Has("Profiles") {
		add(Option{Option: stackplan.Call("Profiles", s.Plan.Profiles[0]), Why: "your programs are behind a profile"})
	} else if !s.hasService() {
		for _, dir := range servicesAmong(s.Mains, s.Top) {
			if !slices.Contains(s.packages(), dir) || len(s.Mains) == 1 { // that one may both migrate and serve
				option := stackplan.Call("Program", s.Program(dir))
				add(Option{Option: option, Why: "the compose file does not start it"})
			}
		}
	}
	if !added {
		remedy(func(stackplan.Problem) bool { return true })
	}
	return added
}

// own returns the services that are meant to run programs of the user.
func (s *Stack) own() []stackplan.Service {
	return filter(s.Plan.Services, func(one stackplan.Service) bool { return one.Kind == stackplan.Program })
}

// hasService reports whether one of the user's programs does more than prepare a database.
func (s *Stack) hasService() bool {
	return slices.ContainsFunc(s.own(), func(one stackplan.Service) bool {
		return !one.Job && !strings.Contains(one.Name, "migrat") && !strings.Contains(one.Name, "seed")
	})
}

// Empty reports whether the stack could start, but has none of the user's code.
func (s *Stack) Empty() bool { return len(s.own()) == 0 && !s.Blocked() }

// packages returns the absolute directories of the main packages that may run.
func (s *Stack) packages() (dirs []string) {
	for _, one := range s.Plan.Services {
		for _, c := range one.Commands {
			if dir := directoryOf(c); dir != "" && !slices.Contains(dirs, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

// directoryOf returns the absolute one of a command's package, "" if that is not in the repository.
func directoryOf(c stackplan.Command) string {
	if !strings.HasPrefix(c.Package, ".") {
		return ""
	}
	dir, _ := filepath.Abs(c.Package) // the plan was made in this working directory
	return dir
}

// planOfPrograms returns the plan of a test without a compose file.
func (s *Stack) planOfPrograms() *stackplan.Plan {
	p := new(stackplan.Plan)
	for _, dir := range s.Programs() {
		name := filepath.Base(dir)
		p.Services = append(p.Services, stackplan.Service{
			Name: name, Kind: stackplan.Program, From: "its directory, since there is no compose file",
			Commands: []stackplan.Command{{Args: []string{name}, Package: dotted(filepath.ToSlash(relative(dir)))}},
		})
	}
	return p
}

func filter[T any](all []T, keep func(T) bool) []T {
	if kept := slices.DeleteFunc(slices.Clone(all), func(one T) bool { return !keep(one) }); len(kept) > 0 {
		return kept
	}
	return nil
}
