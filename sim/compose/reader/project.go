package main

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/distribution/reference"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/image"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// A project is a loaded compose file.
type project struct {
	*types.Project
	notes    []string // about the whole file
	programs []string // see options
	envFiles []string
	answers  []stack.Answer
	offers   []stack.Offer
	unset    []string          // variables
	jobs     map[string]string // the services of which those of the option Before are copies
	packages map[string]string // that answers name, by service
	guesses  map[string]string // how the services without "build" have got one
	unbuilt  map[string]string // the main packages that their Dockerfiles are taken to build, if that is a guess too
	images   map[string]*image.Image
	building map[string]bool

	omissions  []stack.Omission   // that loading has shown
	repository func() *repository // that the files lie in
}

func newProject(p *types.Project) *project {
	return &project{
		Project: p, jobs: map[string]string{}, packages: map[string]string{}, guesses: map[string]string{},
		unbuilt: map[string]string{}, images: map[string]*image.Image{}, building: map[string]bool{},
		repository: sync.OnceValue(func() *repository { return repositoryOf(p.WorkingDir) }),
	}
}

func (p *project) stack() stack.Stack {
	result := stack.Stack{Notes: append(p.notes, p.separations()...), Settings: p.settings(), Unset: p.unset}
	for _, name := range startOrder(p.Project) {
		result.Services = append(result.Services, p.service(p.Services[name]))
	}
	result.Services = p.withSetup(result.Services)
	for _, dir := range p.programs {
		result.Services = append(result.Services, p.onHost(dir, result.Services))
	}
	for _, name := range slices.Sorted(maps.Keys(p.DisabledServices)) {
		result.Inactive = append(result.Inactive, p.inactive(p.DisabledServices[name]))
	}
	return result
}

// builderOf returns the service that builds an image, or "". Services that are being built don't count.
func (p *project) builderOf(name string) string {
	all := p.AllServices()
	for _, service := range slices.Sorted(maps.Keys(all)) {
		s := all[service]
		if s.Build == nil || p.building[service] {
			continue
		}
		names := append([]string{cmp.Or(s.Image, p.Name+"-"+service)}, s.Build.Tags...)
		if slices.ContainsFunc(names, func(n string) bool { return fullName(n) == fullName(name) }) {
			return service
		}
	}
	return ""
}

// fullName adds the registry and the tag that are implied in the name of an image.
func fullName(name string) string {
	if ref, err := reference.ParseDockerRef(name); err == nil {
		return ref.String()
	}
	return name
}

// build returns the image that a service builds.
func (p *project) build(service string) (*image.Image, error) {
	if m := p.images[service]; m != nil {
		return m, nil
	}
	c := p.AllServices()[service].Build
	if c == nil || p.building[service] {
		return nil, fmt.Errorf("the image of service %s is needed, but is not built before", service)
	}
	p.building[service] = true
	defer delete(p.building, service)
	b := image.Build{Context: c.Context, Inline: c.DockerfileInline, Target: c.Target, Finished: finishedIn(c.Context)}
	if dir := p.unbuilt[service]; dir != "" {
		b.Unbuilt = p.repository().unbuiltAs(dir)
	}
	if b.Args = c.Args.Resolve(p.Environment.Resolve).ToMapping(); b.Inline == "" {
		b.Dockerfile = absolute(c.Context, cmp.Or(c.Dockerfile, "Dockerfile"))
	}
	b.Named = func(name string) (*image.Image, error) {
		context, ok := c.AdditionalContexts[name]
		if other, ok := strings.CutPrefix(context, "service:"); ok {
			return p.build(other)
		} else if published, ok := strings.CutPrefix(context, "docker-image://"); ok {
			return image.Published(published), nil
		}
		if ok {
			m := image.Published("scratch")
			files, err := tree.Read(context, nil)
			m.Files = files
			return m, err
		}
		if other := p.builderOf(name); other != "" {
			return p.build(other)
		}
		return nil, nil
	}
	m, err := b.Image()
	p.images[service] = m
	return m, err
}

// mentions reports whether a variable, a command or an extra host of any service has an address in it.
func (p *project) mentions(address string) bool {
	whole := regexp.MustCompile(`\b` + regexp.QuoteMeta(address) + `\b`)
	for _, s := range p.Services {
		if whole.MatchString(fmt.Sprint(s.Environment.ToMapping(), s.Entrypoint, s.Command, s.ExtraHosts)) {
			return true
		}
	}
	return false
}

// separations tells of services that the networks of the file keep apart.
func (p *project) separations() []string {
	var pairs []string
	names := p.ServiceNames()
	for i, a := range names {
		for _, b := range names[i+1:] {
			x, y := p.Services[a].Networks, p.Services[b].Networks
			shared := func(network string) bool { _, ok := y[network]; return ok }
			if len(x) > 0 && len(y) > 0 && !slices.ContainsFunc(slices.Collect(maps.Keys(x)), shared) {
				pairs = append(pairs, a+" and "+b)
			}
		}
	}
	if len(pairs) == 0 {
		return nil
	}
	return []string{"a world has one network, so services can reach each other that the compose file keeps apart: " +
		some(pairs)}
}

// some returns the start of a list.
func some(list []string) string {
	if len(list) > 4 {
		return fmt.Sprintf("%s, and %d more", strings.Join(list[:3], ", "), len(list)-3)
	}
	return strings.Join(list, ", ")
}
