package main

// An image that the team has built has all that a service needs, however it was made. This file says how a service runs
// on such an image, with today's source in the place of the repository's binaries.

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/image"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// imageNames returns those under which an engine may keep the image that a service builds. Podman and the first version
// of Compose have names of their own.
func (p *project) imageNames(service string) (names []string) {
	service = cmp.Or(p.jobs[service], service)
	names = []string{p.Name + "-" + service, p.Name + "_" + service}
	if own := p.AllServices()[service].Image; own != "" {
		names = []string{own}
	}
	for _, name := range names {
		if !strings.Contains(name, "/") {
			names = append(names, "localhost/"+name)
		}
	}
	return names
}

// takeOffer fills in OnImage, if the image of the service is on offer.
func (s *service) takeOffer() {
	p := s.project
	if s.builder == "" {
		return
	}
	s.ImageNames, s.Guessed = p.imageNames(s.builder), p.guesses[cmp.Or(p.jobs[s.builder], s.builder)] != ""
	i := slices.IndexFunc(p.offers, func(o stack.Offer) bool { return slices.Contains(s.ImageNames, o.Name) })
	if i < 0 {
		return
	}
	offer := p.offers[i]
	// This reading knows nothing of the Dockerfile, so it has only what the compose file adds to the image.
	bare := &service{project: p, config: s.config, image: image.Published(offer.Name)}
	bare.Name, bare.Env, bare.Replicas, bare.Dir = s.Name, s.Env, s.Replicas, s.Dir
	bare.names()
	bare.restart()
	bare.stop()
	bare.mounts()
	bare.otherKeys()
	bare.builder = s.builder
	programs := bare.programsIn(offer)
	if programs == nil && !slices.ContainsFunc(bare.Problems, func(p stack.Problem) bool { return p.Key == "image" }) {
		s.note("the image %s is not used, since it has no Go program of this repository", offer.Name)
		return
	}
	bare.overrides()
	s.OnImage = &stack.OnImage{
		Name: offer.Name, Overrides: bare.Overrides, Programs: programs, Problems: bare.Problems,
		Copied: bare.copied(),
	}
}

// programsIn returns the programs of the repository that replace the binaries of an image.
func (s *service) programsIn(offer stack.Offer) (steps []stack.Step) {
	r, named := s.project.repository(), s.project.packages[s.Name]
	programs := make(map[string]*tree.Program)
	var others []string
	for _, f := range offer.Executables {
		b := readBinary(f.Source)
		if b == nil || s.hides(f.Path) {
			continue
		}
		program, err := r.programOf(b)
		if m, _ := s.project.build(s.builder); err != nil && m != nil { // the Dockerfile may tell
			if n := m.Files.Get(f.Path); n != nil && n.Program != nil && filepath.IsAbs(n.Program.Path) {
				program, err = n.Program, nil
			}
		}
		switch {
		case err != nil && named == "":
			s.problem("image", "today's source can't replace %s of the image %s: %v; "+
				"name it by compose.Package(%q, dir, args...)",
				f.Path, offer.Name, err, s.Name)
		case program != nil:
			if programs[f.Path] = program; strings.Contains(b.setting("-ldflags"), "-X") {
				s.note("%s was linked with -X, which sets nothing in a world", f.Path)
			}
		default:
			others = append(others, f.Path)
		}
	}
	if others != nil {
		s.note("these Go programs of the image stay as they were built: %s", some(others))
	}
	if named != "" {
		programs[binaryOf(named)] = &tree.Program{Path: named}
	}
	for _, at := range slices.Sorted(maps.Keys(programs)) {
		p := programs[at]
		steps = append(steps, stack.Step{Args: []string{at}, Program: p.Path, Tags: p.Tags, GoFiles: p.GoFiles})
	}
	return steps
}

// hides reports whether a mount covers a file of the image.
func (s *service) hides(name string) bool {
	return slices.ContainsFunc(s.mounted, func(m stack.Mount) bool {
		return m.Hides && strings.HasPrefix(name+"/", m.Path+"/")
	})
}

// copied returns the files that the Dockerfile copies from the repository, as far as a service may read them.
func (s *service) copied() []stack.File {
	m, err := s.project.build(s.builder)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(m.Files.Files(), func(f stack.File) bool {
		return f.Source == "" || !f.Mode.IsRegular() || s.hides(f.Path) || isForDevelopment(f.Path)
	})
}

// These patterns match what "COPY . ." brings along: what only the compiler, Docker or people read, and what tests
// and tools write. An edit of such a file must not make an image outdated.
var (
	developmentFiles = strings.Fields(`*.go go.mod go.sum go.work go.work.sum *Dockerfile* .dockerignore *compose*.y*ml
		.git* .golangci.* .DS_Store README* CHANGELOG* CONTRIBUTING* LICENSE* *.log *.out *.test`)
	developmentDirs = strings.Fields(`.git .github .idea .vscode testdata`)
)

func isForDevelopment(file string) bool {
	isInDir := func(dir string) bool { return strings.Contains(file, "/"+dir+"/") }
	isCalled := func(pattern string) bool {
		matches, _ := path.Match(pattern, path.Base(file)) // the patterns are well-formed
		return matches
	}
	return slices.ContainsFunc(developmentDirs, isInDir) || slices.ContainsFunc(developmentFiles, isCalled)
}
