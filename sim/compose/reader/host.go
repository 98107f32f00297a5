package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/image"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// hostDir is where a program on the host has its module.
const hostDir = "/src"

var (
	// unused are the files of a module that no command needs, and unread those that no running program does.
	unused = []string{"**/.git", "**/node_modules", "vendor", "**/testdata"}
	unread = append([]string{"**/*.go"}, unused...)
)

// newOnHost returns a service as a developer runs it beside the others: in the root of a module, and with the variables
// of .env. It leaves out some of the module's files.
func (p *project) newOnHost(name, root string, others []stack.Service, without []string) *service {
	s := &service{project: p, image: image.Published("golang"), Service: stack.Service{
		Name: name, OnHost: true, Dir: hostDir, Replicas: 1, Restart: "no", StopGrace: 10 * time.Second,
		Volumes: []string{"/"},
	}}
	files, err := tree.Read(root, without)
	if err != nil {
		s.problem("", "its module can't be read: %v", err)
		return s
	}
	s.image.Files.Put(hostDir, files)
	env := p.Environment.Clone()
	for _, name := range []string{".env", ".envrc"} {
		own := filepath.Join(root, name)
		found := orSample(own, new([]string))
		if info, err := os.Stat(found); err != nil || info.IsDir() {
			continue
		}
		if found != own {
			files.Put(name, &tree.Node{Mode: 0o644, Source: found})
		}
		if slices.Contains(p.envFiles, found) {
			break
		}
		read, err := dotenv.GetEnvFromFile(env, []string{s.orSample(own)})
		if err != nil {
			s.note("it gets no variables from %s: %v", filepath.Base(found), err)
			continue
		}
		env = env.Merge(read)
		break
	}
	maps.DeleteFunc(env, func(name, _ string) bool { return name == "PWD" || strings.HasPrefix(name, "COMPOSE_") })
	for _, a := range p.answers {
		if a.Option == "Env" && a.Service == s.Name {
			env[a.Args[0]] = a.Args[1]
		}
	}
	s.Env = slices.Sorted(slices.Values(env.Values()))
	settings := strings.Join(s.Env, "\n")
	for _, other := range others {
		if slices.ContainsFunc(other.Mappings, func(m stack.Mapping) bool { return hasNumber(settings, m.Published) }) {
			s.Mentions = append(s.Mentions, other.Name)
		}
	}
	return s
}

func isTaken(name string, others []stack.Service) bool {
	return slices.ContainsFunc(others, func(o stack.Service) bool {
		return o.Name == name || slices.Contains(o.Aliases, name)
	})
}

// onHost describes the main package of the option Program, which starts once the services are up.
func (p *project) onHost(dir string, others []stack.Service) stack.Service {
	root, name := above(dir, "go.mod"), filepath.Base(dir)
	if dir == root {
		name = moduleNames(root)[0]
	}
	for isTaken(name, others) {
		name += "-program"
	}
	s := p.newOnHost(name, cmp.Or(root, dir), others, unread)
	s.runOnHost(dir, nil)
	s.mayMention(others)
	for _, other := range others {
		// A migration has to be done before the other programs start. They start together, since they may need each
		// other.
		d := stack.Dependency{Service: other.Name, Condition: types.ServiceConditionHealthy}
		if other.OnHost {
			d.Condition = types.ServiceConditionCompletedSuccessfully
		}
		if !other.OnHost || other.JobOf != "" || strings.Contains(other.Name, "migrat") {
			s.DependsOn = append(s.DependsOn, d)
		}
	}
	return s.Service
}

// runOnHost has the service run a main package, with the files of its module and no others.
func (s *service) runOnHost(dir string, args []string) {
	if above(dir, "go.mod") == "" {
		s.problem("", "%s is in no module", dir)
	} else if !exists(dir) {
		s.problem("", "an option names %s, which does not exist", dir)
	}
	all := tree.Dir()
	if files := s.image.Files.Get(hostDir); files != nil {
		all.Put(hostDir, files)
	}
	s.HasGo, s.Files, s.Steps = true, all.Files(), []stack.Step{{Args: append([]string{s.Name}, args...), Program: dir}}
}

// withSetup adds the jobs of the option Setup to the services of the file. They come after the servers, and before the
// team's programs and all that depends on those.
func (p *project) withSetup(all []stack.Service) []stack.Service {
	if !slices.ContainsFunc(p.answers, func(a stack.Answer) bool { return a.Option == "Setup" }) {
		return all
	}
	var early, late []stack.Service
	var awaited []stack.Dependency
	for _, s := range all {
		isLate := func(d stack.Dependency) bool { return isTaken(d.Service, late) }
		if s.HasGo || s.OnImage != nil || slices.ContainsFunc(s.DependsOn, isLate) {
			late = append(late, s)
		} else {
			early = append(early, s)
			awaited = append(awaited, stack.Dependency{Service: s.Name, Condition: types.ServiceConditionHealthy})
		}
	}
	var done stack.Dependency
	for _, a := range p.answers {
		if a.Option != "Setup" {
			continue
		}
		name := "setup"
		for i := 2; isTaken(name, early) || isTaken(name, late); i++ {
			name = fmt.Sprint("setup-", i)
		}
		job := p.setup(name, a, early)
		job.DependsOn = slices.Clone(awaited)
		done = stack.Dependency{Service: name, Condition: types.ServiceConditionCompletedSuccessfully}
		early, awaited = append(early, job), append(awaited, done)
	}
	for i := range late {
		late[i].DependsOn = append(late[i].DependsOn, done)
	}
	return append(early, late...)
}

// setup describes one job of that option.
func (p *project) setup(name string, a stack.Answer, servers []stack.Service) stack.Service {
	from := cmp.Or(a.Package, p.WorkingDir)
	root := cmp.Or(above(from, "go.mod"), above(from, ".git"), from)
	var s *service
	if a.Package != "" {
		s = p.newOnHost(name, root, servers, unread)
		s.runOnHost(a.Package, a.Args)
	} else {
		// The command may be make or go run, which are followed as in a start script, and need the Go files.
		s = p.newOnHost(name, root, servers, unused)
		s.Entrypoint, s.Command = []string{}, a.Args
		s.start()
		s.Image, s.Files = "debian", s.image.Files.Files()
	}
	s.JobOf = stack.Host
	return s.Service
}

func hasNumber(text string, number int) bool {
	return slices.Contains(strings.FieldsFunc(text, func(r rune) bool { return r < '0' || r > '9' }), strconv.Itoa(number))
}

// above returns the nearest directory from dir upwards that has an entry, "" if none has.
func above(dir, entry string) string {
	for ; !exists(filepath.Join(dir, entry)); dir = filepath.Dir(dir) {
		if filepath.Dir(dir) == dir {
			return ""
		}
	}
	return dir
}
