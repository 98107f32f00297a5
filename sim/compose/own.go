package compose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
)

// This file runs a built service on the image that the team has made of it, if the cache has that.

// An offer is such an image. Its digest is "" unless a failure file names one. The owner is the service itself, or the
// service whose job it is.
type offer struct{ service, owner, name, digest string }

// possibleOffers returns the images on which some services may run. Those of a failure file come first.
func (o *options) possibleOffers(all []*service) (possible []offer) {
	for _, s := range all {
		for _, name := range s.ImageNames {
			if !slices.Contains(o.ignored[s.Name], "image") && !slices.Contains(o.ignored[s.JobOf], "image") {
				possible = append(possible, offer{s.Name, cmp.Or(s.JobOf, s.Name), name, o.digestOf(name)})
			}
		}
	}
	slices.SortStableFunc(possible, func(a, b offer) int { return len(b.digest) - len(a.digest) })
	return possible
}

// withImages returns what the files come to with those of some images that the cache has. Plain is what they come to
// without any.
func (r reading) withImages(plain *project, possible []offer) *project {
	p := r.withOffers(plain, possible)
	// The image that a failure file names may be older than the fix of that failure. Then today's image has to run.
	today := slices.Clone(possible)
	for i, one := range today {
		if slices.ContainsFunc(p.services, func(s *service) bool { return s.outdated && s.Name == one.owner }) {
			today[i].digest = ""
		}
	}
	if slices.Equal(today, possible) {
		return p
	}
	return r.withOffers(plain, today)
}

// withOffers is withImages with exactly the digests that are given.
func (r reading) withOffers(plain *project, possible []offer) *project {
	for _, one := range possible {
		switch {
		case r.offerFor(one.service) != nil:
		case image.Cached(one.name, one.digest):
			r.offers = append(r.offers, one)
		case one.digest != "":
			r.lacking = append(r.lacking, one)
		}
	}
	if r.offers == nil && r.lacking == nil {
		return plain
	}
	return r.prepare()
}

func (r reading) offerFor(service string) *offer {
	if i := slices.IndexFunc(r.offers, func(o offer) bool { return o.service == service }); i >= 0 {
		return &r.offers[i]
	}
	return nil
}

// prepareOnImage is prepare for a service that runs on the team's image.
func prepareOnImage(from *stack.Service, digest string) *service {
	s, on := newService(from), from.OnImage
	s.ownCode, s.Problems, s.Notes = true, slices.Clone(on.Problems), slices.Clone(on.Overrides.Notes)
	var programs []control.Step
	var replaced []string
	for _, p := range on.Programs {
		programs = append(programs, control.Step{Program: programOf(p), Executable: p.Args[0]})
		replaced = append(replaced, fmt.Sprintf("%s as %s", relative(p.Program), p.Args[0]))
	}
	own, err := image.LoadOwn(on.Name, digest, *on.Overrides, programs)
	if err != nil {
		s.problem("image", "%s", err)
		return s
	}
	s.own, s.container, s.Health = own, own.Fill(s.container), own.Health
	if s.Health != nil {
		s.health = []control.Step{own.Check()}
	}
	s.Env, s.Dir = s.container.Env, s.container.Dir
	s.Ports = union(s.Ports, own.Ports)
	s.Served = union(s.Served, slices.DeleteFunc(slices.Clone(own.Ports), isDebugPort))
	s.Notes = slices.Insert(s.Notes, 0, fmt.Sprintf("it runs on the image %s (%.19s), with today's source of %s",
		on.Name, own.Digest(), cmp.Or(source.List(replaced), "nothing")))
	if s.JobOf != "" { // the rest is said of its service
		s.Notes = s.Notes[:1]
		return s
	}
	var changed []string
	// The reader knows the command unless a base image decides it.
	if args := slices.Concat(s.Entrypoint, s.Command); s.Entrypoint != nil && len(args) > 0 &&
		!slices.Equal(args, s.container.Steps[0].Args) {
		changed = append(changed, "command of the Dockerfile")
	}
	for _, file := range own.Outdated(on.Copied) {
		changed = append(changed, strings.TrimPrefix(relative(file), "./"))
	}
	if changed != nil {
		s.outdated = true
		s.problem(outdatedKey, "the image %s lacks today's %s", on.Name, source.Some(changed, 4))
	}
	return s
}

// pullBuilt is the command that puts the team's images into the cache.
const pullBuilt = "terrella pull --built"

func isDebugPort(port int) bool { return slices.Contains(stack.DebugPorts, port) }

func union(a, b []int) []int {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
