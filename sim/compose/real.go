package compose

import (
	"errors"
	"slices"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
)

// asItIs returns the service that runs the image of s as it is. It returns s if something else stands in for the image.
func (o *options) asItIs(s *service, all []*service) *service {
	digest, isAsked := o.digestOf(s.Image), o.asksForImage(s)
	isNeeded := s.needsImage()
	// A failure file may name an image that no service needs here. The machine that found the failure lacked its server.
	isReplayed := digest != "" && !s.mayBeOwnCode() && !slices.ContainsFunc(all, func(other *service) bool {
		return other.Image == s.Image && (other.needsImage() || o.asksForImage(other))
	})
	if s.Overrides == nil || !isAsked && !isNeeded && !isReplayed {
		return s
	}
	real, err := image.Load(s.Image, digest, s.Overrides)
	missing := errors.Is(err, image.ErrMissing)
	if missing && isNeeded { // its own problems say what else would help
		unpulled := *s
		unpulled.unpulled = true
		return &unpulled
	}
	described := s.read
	chosen := &service{Service: &described, container: s.container, login: s.login, real: real, unpulled: missing}
	chosen.digest = s.digest
	// A problem without a key comes from reading a script, which now runs instead.
	isOfScript := func(p stack.Problem) bool { return p.Key == "" }
	chosen.Problems = slices.DeleteFunc(slices.Clone(described.Problems), isOfScript)
	chosen.Notes = slices.Clone(s.Overrides.Notes)
	switch {
	case missing:
		chosen.problem("", "the image %s has not been pulled", s.Image)
		return chosen
	case err != nil:
		chosen.problem("", "%s", err)
		return chosen
	case s.lacking && !isAsked:
		chosen.Notes = append(chosen.Notes, s.Image+" runs from its image, since this machine lacks its programs")
	}
	if chosen.container, chosen.Health = real.Fill(s.container), real.Health; real.Health != nil {
		chosen.health = []control.Step{real.Check()}
	}
	return chosen
}

// needsImage reports whether nothing but its image can run the service.
func (s *service) needsImage() bool { return (s.unknown || s.lacking) && !s.mayBeOwnCode() }

// asksForImage reports whether the option Images is about a service.
func (o *options) asksForImage(s *service) bool {
	return slices.ContainsFunc(o.images, s.isCalled) || o.allImages && s.server != nil
}

// keepNeeded takes those services off the list of front ends that a running image depends on or names.
func (o *options) keepNeeded(all []*service, sides map[*service]*sideKind) {
	for _, user := range all {
		runsImage := sides[user] == nil && o.replaced[user.Name] == nil && (user.unknown || o.asksForImage(user))
		for _, s := range all {
			if runsImage && sides[s] == frontEnds && !s.Built && user.uses(s) {
				delete(sides, s)
				o.keepNeeded(all, sides)
				return
			}
		}
	}
}
