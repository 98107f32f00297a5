package compose

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
)

// A service is one of a compose file, with what it becomes in a world.
type service struct {
	*stack.Service
	container control.Container
	server    *image.Server  // nil unless a server stands in for its image
	login     image.Login    // of that server
	health    []control.Step // nil without a check that can run
	side      *sideKind      // nil unless it is a side service
	ownCode   bool           // it runs a Go program that is built from source
	general   bool           // its image is one for any program, such as alpine
	unknown   bool           // nothing is known of its image
	lacking   bool           // it needs a program that this machine lacks
	unpulled  bool           // it could run if its image were in the cache
	outdated  bool           // the image that the team has built lacks some of today's files, or today's command
	real      *image.Real    // nil unless its image runs as it is
	own       *image.Own     // nil unless it runs on the image that the team has built
	read      stack.Service  // as the reader has it
	digest    func() string  // of read; see digestOf
}

// clients are the images that jobs use for their commands, with their entrypoints.
var clients = map[string][]string{
	"alpine": nil, "busybox": nil, "debian": nil, "ubuntu": nil, "bash": nil, "curlimages/curl": {"curl"},
	"minio/mc": {"mc"}, "bitnami/minio-client": {"mc"}, "migrate/migrate": {"migrate"},
}

var policies = map[string]api.Restart{"on-failure": api.RestartOnFailure, "always": api.RestartAlways}

// newService returns a service that has what does not depend on its image.
func newService(from *stack.Service) *service {
	s := &service{Service: from, container: control.Container{
		Name: from.Name, Aliases: from.Aliases, Hostname: from.Hostname, Hosts: from.Hosts,
		Env: from.Env, Dir: from.Dir, Tmpfs: from.Tmpfs, Composed: !from.OnHost, Volumes: from.Volumes,
		MaxRestarts: from.MaxRestarts, StopSignal: syscall.Signal(from.StopSignal), StopGrace: from.StopGrace,
		Restart: policies[from.Restart],
	}}
	s.read = *from
	s.read.Problems = slices.Clone(from.Problems)
	s.digest, s.container.Bound = digestOf(&s.read), boundPaths(from)
	s.container.Address, _ = netip.ParseAddr(from.Address) // "" is none
	return s
}

// boundPaths returns the mounts of a service that have files of the repository.
func boundPaths(s *stack.Service) (paths []string) {
	if s.OnHost {
		return []string{"/"}
	}
	for _, a := range s.Attached {
		if a.Copied {
			paths = append(paths, a.Path)
		}
	}
	return paths
}

// prepare works out what a service becomes. It adds to its problems and notes. CanRun returns why real programs
// can't run.
func prepare(from *stack.Service, canRun func() error) *service {
	s := newService(from)
	name, tag := splitImage(s.Image)
	kind := kindOf(name)
	steps := s.Steps
	entrypoint, isClient := clients[name]
	if isClient && steps == nil && s.Unfollowed == "" && s.Entrypoint == nil && len(entrypoint)+len(s.Command) > 0 {
		steps = []stack.Step{{Args: slices.Concat(entrypoint, s.Command)}}
	}
	if steps != nil && len(steps) == 0 {
		steps = []stack.Step{{Args: []string{"true"}}}
	}
	// What a script does that can't be taken apart only shows in the commands that it names.
	opaque := steps == nil && s.Script != nil
	hasGo := buildsGo(steps) || opaque && s.Script.Programs != nil
	isJob := len(steps) > 0 && !runsServer(steps) || opaque && s.Script.Commands != nil &&
		!slices.ContainsFunc(s.Script.Commands, func(c string) bool { return slices.Contains(serverCommands, commandName(c)) })
	switch {
	case !hasGo && s.prepareSideService(name):
		return s
	case kind != nil && !hasGo && !isJob:
		s.readSteps()
		server := kind.Prepare(from, tag)
		s.server, s.login, s.lacking = &server, server.Login, server.NotInstalled
		s.Problems = slices.DeleteFunc(s.Problems, func(p stack.Problem) bool { return p.Docker })
		s.Problems, s.Notes = append(s.Problems, server.Problems...), append(s.Notes, server.Notes...)
	case len(steps) == 0 && !opaque || !hasGo && kind == nil && !isClient:
		s.readSteps()
		s.unknown, s.general = true, isClient || name == "golang"
		return s
	default:
		if s.ownCode = hasGo; !s.prepareScript(tag, canRun) {
			s.prepareSteps(steps, tag)
		}
		var err error
		if s.container.Files, err = image.Disk(s.Files); err != nil {
			s.problem("", "its files can't be read: %v", err)
		}
	}
	s.prepareHealth(canRun)
	return s
}

// readSteps adds what is wrong with the steps that the reader has made of the service's command.
func (s *service) readSteps() {
	if s.Notes = append(s.Notes, s.StepNotes...); s.Unfollowed != "" {
		s.problem("", "its command can't be followed: %s", s.Unfollowed)
	}
}

// prepareSteps has the commands of the service run one after the other, without a shell.
func (s *service) prepareSteps(steps []stack.Step, tag string) {
	s.readSteps()
	translated, missing := translate(steps, tag)
	for _, command := range missing {
		s.lacks(command)
	}
	for i, step := range translated {
		translated[i].Executable = s.executable(step)
	}
	s.container.Steps = translated
}

func (s *service) lacks(command string) {
	s.lacking = true
	s.problem("", "it runs %s, which is neither built from Go nor installed on this machine", command)
}

// executable returns where the files of the service have the Go program of a step, "" if they lack it.
func (s *service) executable(step control.Step) (found string) {
	name := step.Args[0]
	if strings.Contains(name, "/") && !path.IsAbs(name) {
		name = path.Join("/", cmp.Or(step.Dir, s.Dir), name)
	}
	for _, f := range s.Files {
		onPath := path.Base(f.Path) == name && f.Mode&0o100 != 0
		if step.Func == nil && f.Mode.IsRegular() && (f.Path == name || onPath) {
			found = f.Path
		}
	}
	return found
}

// isProgram reports whether the service comes from the option Program.
func (s *service) isProgram() bool { return s.OnHost && s.JobOf == "" }

// isCalled reports whether the service, or one of its replicas, has a name.
func (s *service) isCalled(name string) bool {
	replicas := s.container.Replicas(s.Replicas)
	return s.Name == name || slices.ContainsFunc(replicas, func(c control.Container) bool { return c.Name == name })
}

func (s *service) problem(key, format string, args ...any) {
	s.Problems = append(s.Problems, stack.Problem{Key: key, Text: fmt.Sprintf(format, args...)})
}

func buildsGo(steps []stack.Step) bool {
	return slices.ContainsFunc(steps, func(s stack.Step) bool { return s.Program != "" })
}

// runsServer reports whether the steps of a known image end with its server, and not with a client.
func runsServer(steps []stack.Step) bool {
	last := commandName(steps[len(steps)-1].Args[0])
	return image.Tools[last] == nil && builtins[last] == nil && !slices.Contains(installedClients, last)
}

// installedClients are the programs of database images that jobs run.
var installedClients = []string{
	"psql", "pg_isready", "createdb", "createuser", "pg_restore", "redis-cli", "valkey-cli", "mysql", "mariadb",
}

// splitImage returns the name of an image without its registry, and its tag.
func splitImage(ref string) (name, tag string) {
	name, _, _ = strings.Cut(ref, "@")
	if i := strings.LastIndexByte(name, ':'); i > strings.LastIndexByte(name, '/') {
		name, tag = name[:i], name[i+1:]
	}
	if first, rest, ok := strings.Cut(name, "/"); ok && (strings.ContainsAny(first, ".:") || first == "localhost") {
		name = rest
	}
	return strings.TrimPrefix(strings.TrimPrefix(name, "docker/"), "library/"), tag
}

func kindOf(name string) *image.Kind {
	for i, k := range image.Kinds {
		if slices.Contains(k.Names, name) {
			return &image.Kinds[i]
		}
	}
	return nil
}

// programs returns the Go programs that the service needs.
func (s *service) programs() (all []control.Program) {
	if s.server != nil {
		all = append(all, s.server.Programs...)
	}
	for _, step := range slices.Concat(s.container.Steps, s.health) {
		all = append(all, step.Programs()...)
	}
	return all
}

// isLocal reports whether a program is one of the repository.
func isLocal(p control.Program) bool { return strings.HasPrefix(p.Path, ".") }

// localPrograms returns the programs of the repository that the service may start.
func (s *service) localPrograms() (all []string) {
	for _, step := range s.container.Steps {
		for _, p := range step.Programs() {
			if isLocal(p) && !slices.Contains(all, p.Path) {
				all = append(all, p.Path)
			}
		}
	}
	return all
}

// knownImages returns the names of those that a world can run, or does without.
func knownImages() []string {
	names := slices.Sorted(maps.Keys(clients))
	for _, k := range image.Kinds {
		names = append(names, k.Names...)
	}
	for _, k := range sideKinds {
		names = append(names, k.images...)
	}
	return names
}
