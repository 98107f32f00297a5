package compose

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
)

// This file reads a compose file as a git revision has it. It uses the real machine.

// A revision is one of the repository. The zero revision is the working tree.
type revision struct {
	name, commit string
	files        link.Checkout
}

var revisions sync.Map // by their names

// revisionNamed looks a name up once in a process, so that all of its worlds get the same commit.
func revisionNamed(name string) (revision, error) {
	if name == "" {
		return revision{}, nil
	}
	once, _ := revisions.LoadOrStore(name, sync.OnceValues(func() (r revision, err error) {
		r.name = name
		if r.commit, err = link.Commit(reexec.Home(), name); err == nil {
			r.files, err = link.CheckOut(reexec.Home(), r.commit)
		}
		return r, err
	}))
	return once.(func() (revision, error))()
}

func (r revision) String() string {
	if r.name == r.commit {
		return cmp.Or(fmt.Sprintf("%.12s", r.commit), "the working tree")
	}
	return r.name
}

// find returns the revision's own file for one that the test names. A file that it lacks has come with the test, so
// that of the working tree stands in.
func (r revision) find(name string) string {
	if r.name == "" {
		return name
	}
	whole, _ := filepath.Abs(name) // the reader says what is wrong
	if own, exists := r.files.Find(whole); exists {
		return own
	}
	return name
}

// claim has the programs of the repository in a service be those of the revision.
func (r revision) claim(s *stack.Service) {
	if r.name == "" {
		return
	}
	lists := [][]stack.Step{s.Steps}
	if s.Script != nil {
		lists = append(lists, s.Script.Programs)
	}
	if s.OnImage != nil {
		lists = append(lists, s.OnImage.Programs)
	}
	if h := s.Health; h != nil {
		if lists = append(lists, h.Steps); h.Script != nil {
			lists = append(lists, h.Script.Programs)
		}
	}
	for _, steps := range lists {
		for i, step := range steps {
			if filepath.IsAbs(step.Program) {
				steps[i].Program = r.files.InWorkingTree(step.Program) + atSign + r.name
			}
		}
	}
}

// atSign stands for "@" between a directory and its revision until the directory is relative, since that may have one.
const atSign = "\x00"

// explain says that an error is one of the revision.
func (r revision) explain(err error) error {
	if err == nil || r.files.Root == "" {
		return err
	}
	return errors.New(fmt.Sprintf("as %v has it: ", r) + strings.ReplaceAll(err.Error(), r.files.Root+"/", ""))
}

// digestOf returns a function whose result is the same if two revisions describe a service alike. The code of its Go
// programs does not count.
func digestOf(s *stack.Service) func() string {
	return sync.OnceValue(func() string {
		h := sha256.New()
		fmt.Fprintf(h, "%d %q %q %q %q %q", s.Replicas, s.Image, s.Entrypoint, s.Command, s.Env, s.Dir)
		for _, step := range s.Steps {
			step.Program, _, _ = strings.Cut(step.Program, atSign)
			fmt.Fprintf(h, "%#v", step)
		}
		files := s.Files
		if s.Overrides != nil {
			files = slices.Concat(files, s.Overrides.Files)
		}
		for _, f := range files {
			if f.Source != "" && f.Mode.IsRegular() {
				f.Data, _ = outside.ReadFile(f.Source, image.MaxFile) // a problem of the service says if that fails
			}
			fmt.Fprintf(h, "%q %v %x", f.Path, f.Mode.Type(), sha256.Sum256(f.Data))
		}
		return string(h.Sum(nil))
	})
}
