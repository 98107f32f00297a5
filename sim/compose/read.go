package compose

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/inputs"
	modules "github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
)

// reader returns the binary of the program that reads compose files.
var reader = sync.OnceValues(func() (string, error) {
	binary, err := reexec.Tool(control.OwnProgram("sim/compose/reader").Path)
	if err != nil {
		return "", fmt.Errorf("cannot build the program that reads compose files: %w", err)
	}
	return binary, nil
})

// read returns what some compose files say.
func (r reading) read() (*stack.Stack, error) {
	var args []string
	for _, p := range r.profiles {
		args = append(args, "-profile="+p)
	}
	for _, f := range r.envFiles {
		args = append(args, "-env-file="+r.path(f))
	}
	for _, v := range r.variables {
		args = append(args, "-env="+v)
	}
	for _, dir := range r.programs {
		dir, err := filepath.Abs(r.path(dir))
		if err != nil {
			return nil, err
		}
		args = append(args, "-program="+dir)
	}
	var answers []stack.Answer
	for _, a := range r.answers {
		a, err := r.resolved(a)
		if err != nil {
			return nil, err
		}
		answers = append(answers, a)
	}
	if answers != nil {
		text, _ := json.Marshal(answers) // they have only texts
		args = append(args, "-answers="+string(text))
	}
	for _, o := range r.offers {
		described, err := image.Offer(o.name, o.digest)
		if err != nil {
			return nil, err
		}
		if text, _ := json.Marshal(described); !slices.Contains(args, "-offer="+string(text)) {
			args = append(args, "-offer="+string(text))
		}
	}
	if r.forPlan {
		args = append(args, "-omissions")
	}
	args = append(args, "-known="+strings.Join(knownImages(), " "), "--")
	for _, f := range r.files {
		args = append(args, r.path(f))
	}
	s := new(stack.Stack)
	return s, askReader(s, args)
}

// path returns the name by which this process finds a file of an option.
func (r reading) path(name string) string {
	if r.dir == "" || filepath.IsAbs(name) {
		return r.revision.find(name)
	}
	return filepath.Join(r.dir, name)
}

// askReader runs the reader, and decodes what it prints.
func askReader(to any, args []string) error {
	binary, err := reader()
	if err != nil {
		return err
	}
	cmd := exec.Command(binary, args...)
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil && said.Len() > 0 {
		return errors.New(string(bytes.TrimSpace(said.Bytes())))
	}
	inputs.NoteOutput(cmd, out)
	if err == nil {
		err = json.Unmarshal(out, to)
	}
	return err
}

// testVariables returns those that an integration test gets. They come from the files that options name, or else
// from the .env beside the compose file or in the root of the module. It uses the real machine.
func (r reading) testVariables() (env []string, err error) {
	args, found := []string{"-dotenv"}, r.envFiles != nil
	for _, f := range r.envFiles {
		args = append(args, "-env-file="+f)
	}
	args = append(args, "--")
	if dir := r.files[0]; dir != "" {
		if info, err := os.Stat(dir); err != nil || !info.IsDir() {
			dir = filepath.Dir(dir)
		}
		for _, dir := range []string{dir, cmp.Or(modules.ModuleRoot(reexec.Home()), dir)} {
			names, _ := fs.Glob(os.DirFS(dir), "*env*") // without any, the reader need not be built
			args, found = append(args, dir), found || names != nil
		}
	}
	if found {
		err = askReader(&env, args)
	}
	return append(env, r.variables...), err
}

// A project is what reading has come to. All worlds of a process share it.
type project struct {
	services  []*service
	inactive  []stack.Service
	notes     []string
	settings  []string
	unset     []string
	omissions []stack.Omission
	err       error
	told      sync.Map // notes
}

var projects sync.Map // by how they are read

// project reads the files once in a process, so all its worlds get the same images, whatever is pulled meanwhile. It
// uses the real machine.
func (o *options) project() *project {
	once := func(key string, read func() *project) *project {
		p, ok := projects.Load(key)
		if !ok {
			p = read()
			projects.Store(key, p)
		}
		return p.(*project)
	}
	where, _ := filepath.Abs(".")
	key := fmt.Sprintf("%q %#v", where, o.reading)
	plain := once(key, o.prepare)
	if o.withoutOwnImages {
		return plain
	}
	possible := o.possibleOffers(plain.services)
	return once(fmt.Sprintf("%s %q", key, possible), func() *project { return o.withImages(plain, possible) })
}

// prepare reads the files, and works out what their services become.
func (r reading) prepare() *project {
	p := new(project)
	var s *stack.Stack
	if s, p.err = r.read(); p.err == nil {
		for i := range s.Services {
			r.revision.claim(&s.Services[i])
			if from, o := &s.Services[i], r.offerFor(s.Services[i].Name); o != nil && from.OnImage != nil {
				p.services = append(p.services, prepareOnImage(from, o.digest))
			} else {
				p.services = append(p.services, prepare(from, image.CanRun))
			}
		}
		p.inactive, p.notes, p.settings, p.unset = s.Inactive, s.Notes, s.Settings, s.Unset
		p.omissions = s.Omissions
		for _, o := range r.lacking {
			p.notes = append(p.notes, fmt.Sprintf("%s: the failure was found on the image %s, which the cache "+
				"lacks, so its Dockerfile is followed instead; build the image, and run `%s`",
				o.service, o.name, pullBuilt))
		}
	}
	return p
}
