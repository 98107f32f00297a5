package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/image"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// A service is the description of one in the making.
type service struct {
	stack.Service
	project *project
	config  types.ServiceConfig
	image   *image.Image // the service's own copy
	builder string       // the service that builds it, or ""
	mounted []stack.Mount
}

func (s *service) problem(key, format string, args ...any) {
	p := stack.Problem{Key: key, Text: fmt.Sprintf(format, args...)}
	if !slices.Contains(s.Problems, p) {
		s.Problems = append(s.Problems, p)
	}
}

func (s *service) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.Notes, text) {
		s.Notes = append(s.Notes, text)
	}
}

func (p *project) service(c types.ServiceConfig) stack.Service {
	s := &service{project: p, config: c}
	if text := p.guesses[c.Name]; text != "" {
		s.note("%s", text)
	}
	s.Name, s.Replicas, s.Hostname = c.Name, c.GetScale(), c.Hostname
	s.Profiles, s.JobOf = c.Profiles, p.jobs[c.Name]
	p.origin(c, &s.Service)
	s.findImage()
	env := types.NewMapping(s.image.Env)
	for name, value := range c.Environment {
		if delete(env, name); value != nil {
			env[name] = *value
		}
	}
	s.Env = slices.Sorted(slices.Values(env.Values()))
	if s.Dir = s.image.Dir; c.WorkingDir != "" {
		s.Dir = tree.Abs("/", c.WorkingDir)
	}
	for _, name := range slices.Sorted(maps.Keys(c.DependsOn)) {
		condition := cmp.Or(c.DependsOn[name].Condition, types.ServiceConditionStarted)
		s.DependsOn = append(s.DependsOn, stack.Dependency{Service: name, Condition: condition})
	}
	s.names()
	s.restart()
	s.stop()
	s.command()
	s.mounts()
	s.After = p.jobsBefore(c.Name)
	if !s.Built {
		s.overrides()
	}
	s.start()
	s.otherKeys()
	s.Files = s.image.Files.Files()
	s.mentions()
	s.HasGo = s.hasGo()
	s.takeOffer()
	return s.Service
}

func (s *service) findImage() {
	builder := s.Name
	if s.config.Build == nil {
		builder = s.project.builderOf(s.config.Image)
	}
	s.image = image.Published(s.config.Image)
	if s.Built = builder != ""; s.Built {
		s.builder = builder
		if m, err := s.project.build(builder); err != nil {
			s.image.Problems = []string{err.Error()}
		} else {
			s.image = m.Clone()
		}
	}
	if dir := s.project.packages[s.Name]; dir != "" {
		s.addPackage(dir)
	}
	s.Image = s.image.Base
	for _, text := range s.image.Problems {
		s.problem("", "%s", text)
	}
}

// names finds the further names of the service, and those that it has for other hosts.
func (s *service) names() {
	c := s.config
	names := []string{c.ContainerName, c.Hostname}
	if c.Hostname != "" && c.DomainName != "" {
		names = append(names, c.Hostname+"."+c.DomainName)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Networks)) {
		if n := c.Networks[name]; n != nil {
			names = append(names, n.Aliases...)
			if s.Address == "" && s.Replicas == 1 {
				s.Address = n.Ipv4Address
			}
			for _, address := range []string{n.Ipv4Address, n.Ipv6Address} {
				if address != "" && address != s.Address && s.project.mentions(address) {
					s.problem("networks", "its fixed address %s is in use, but a node can fix only one, of IPv4", address)
				}
			}
		}
	}
	for _, other := range s.project.Services {
		for _, link := range other.Links {
			if target, alias, _ := strings.Cut(link, ":"); target == s.Name {
				names = append(names, alias)
			}
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if name != "" && name != s.Name {
			s.Aliases = append(s.Aliases, name)
		}
	}
	for _, host := range slices.Sorted(maps.Keys(c.ExtraHosts)) {
		for _, address := range c.ExtraHosts[host] {
			if address != "host-gateway" {
				s.Hosts = append(s.Hosts, address+" "+host)
			} else if host != desktopHost {
				s.Hosts = append(s.Hosts, dockerHost+" "+host)
			}
		}
	}
}

// dockerHost is the address of the machine that runs the containers. The DNS of a world knows it as desktopHost.
const dockerHost, desktopHost = "172.17.0.1", "host.docker.internal"

// restart reads when and how the containers of the service are replaced.
func (s *service) restart() {
	if d := s.config.Deploy; d != nil && d.UpdateConfig != nil {
		s.StartsFirst = d.UpdateConfig.Order == "start-first"
	}
	policy, limit, _ := strings.Cut(s.config.Restart, ":")
	s.MaxRestarts, _ = strconv.Atoi(limit)
	if d := s.config.Deploy; d != nil && d.RestartPolicy != nil {
		policy, s.MaxRestarts = cmp.Or(d.RestartPolicy.Condition, "any"), 0
		if d.RestartPolicy.MaxAttempts != nil {
			s.MaxRestarts = int(*d.RestartPolicy.MaxAttempts)
		}
	}
	switch policy {
	case "always", "unless-stopped", "any":
		s.Restart = "always"
	case "on-failure":
		s.Restart = policy
	case "", "no", "none", "false":
		s.Restart = "no"
	default:
		s.Restart = "no"
		s.problem("restart", "%q is no restart policy", policy)
	}
}

func (s *service) stop() {
	s.StopGrace = 10 * time.Second
	if d := s.config.StopGracePeriod; d != nil {
		s.StopGrace = time.Duration(*d)
	}
	name := cmp.Or(s.config.StopSignal, s.image.StopSignal, "TERM")
	number, err := strconv.Atoi(name)
	if err != nil {
		number = slices.Index(strings.Fields(stack.Signals), strings.TrimPrefix(strings.ToUpper(name), "SIG")) + 1
	}
	if number <= 0 {
		s.problem("stop_signal", "%q is no signal that a node knows", name)
	} else if number != 15 {
		s.StopSignal = number
	}
}

var usesGo = regexp.MustCompile(`(?im)^\s*FROM\s.*(golang|/go[:@\s])|\bgo (build|install|run)\b`)

// hasGo reports whether the service has to do with Go, even if no program could be found. So does one that copies a
// finished binary from a Go module into a bare system.
func (s *service) hasGo() bool {
	text, _ := os.ReadFile(s.Dockerfile) // an inline one is its own text
	if usesGo.MatchString(s.Dockerfile+"\n"+string(text)) || strings.Contains(s.Image, "golang") {
		return true
	}
	b := s.config.Build
	return b != nil && s.image.Plain && exists(filepath.Join(b.Context, "go.mod"))
}
