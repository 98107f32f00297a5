package compose

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/reexec"
	"github.com/terrella-go/terrella/sim/internal/control"
	"github.com/terrella-go/terrella/sim/internal/image"
	"github.com/terrella-go/terrella/sim/internal/stack"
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
	binary, err := reader()
	if err != nil {
		return nil, err
	}
	var args []string
	for _, p := range r.profiles {
		args = append(args, "-profile="+p)
	}
	for _, f := range r.envFiles {
		args = append(args, "-env-file="+f)
	}
	for _, v := range r.variables {
		args = append(args, "-env="+v)
	}
	for _, dir := range r.programs {
		if dir, err = filepath.Abs(dir); err != nil {
			return nil, err
		}
		args = append(args, "-program="+dir)
	}
	args = append(args, "-known="+strings.Join(knownImages(), " "))
	cmd := exec.Command(binary, append(append(args, "--"), r.files...)...)
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil && said.Len() > 0 {
		return nil, errors.New(string(bytes.TrimSpace(said.Bytes())))
	}
	inputs.NoteOutput(cmd, out)
	s := new(stack.Stack)
	if err == nil {
		err = json.Unmarshal(out, s)
	}
	return s, err
}

// A project is what reading has come to. All worlds of a process share it.
type project struct {
	services []*service
	inactive []stack.Service
	notes    []string
	settings []string
	err      error
	told     sync.Map // notes
}

var projects sync.Map // by how they are read

// project reads the files once in a process. It uses the real machine.
func (r reading) project() *project {
	where, _ := filepath.Abs(".")
	key := fmt.Sprintf("%q %q", where, r)
	if p, ok := projects.Load(key); ok {
		return p.(*project)
	}
	p := new(project)
	var s *stack.Stack
	if s, p.err = r.read(); p.err == nil {
		for i := range s.Services {
			p.services = append(p.services, prepare(&s.Services[i], image.CanRun))
		}
		p.inactive, p.notes, p.settings = s.Inactive, s.Notes, s.Settings
	}
	projects.Store(key, p)
	return p
}
