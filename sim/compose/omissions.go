package compose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// omissions returns what a plan leaves out or replaces, as far as that concerns the services that run.
func (s *Stack) omissions(known *secrets.Set) (all []stackplan.Omission) {
	runs := slices.DeleteFunc(slices.Clone(s.choice.chosen), func(one *service) bool {
		return s.choice.sides[one] != nil
	})
	for _, o := range s.project.omissions {
		if o.Service == "" || slices.ContainsFunc(runs, func(one *service) bool { return one.Name == o.Service }) {
			all = append(all, masked(o, known))
		}
	}
	asked := make(map[string]bool) // several services may have one Dockerfile
	for _, one := range runs {
		for _, note := range one.Unbuilt { // it is not among the notes of a service that runs on its built image
			if one.mayBeOwnCode() && slices.Contains(one.Notes, note) && !asked[note] {
				asked[note] = true
				text := known.Mask(one.Name + ": " + note)
				all = append(all, stackplan.Omission{Service: one.Name, Text: text, Built: true})
			}
		}
		if steps := one.leftOutSteps(); steps != nil && one.server != nil {
			text := fmt.Sprintf("%s runs without these steps of its Dockerfile, and may lack what they add: %s",
				one.Name, strings.Join(steps, ", "))
			all = append(all, stackplan.Omission{Service: one.Name, Text: known.Mask(text)})
		}
		for _, other := range s.project.services {
			if s.choice.sides[other] == frontEnds && other.side == nil && slices.Contains(one.MayMention, other.Name) {
				all = append(all, stackplan.Omission{
					Service: other.Name, Options: []stackplan.Option{stackplan.Call("Images", other.Name)},
					Text: fmt.Sprintf("%s is left out, although a file of settings that %s may read names it",
						other.Name, one.Name),
				})
			}
		}
	}
	// The plan need not say as a note what it asks.
	s.choice.notes = slices.DeleteFunc(s.choice.notes, func(note string) bool {
		return slices.ContainsFunc(all, func(o stackplan.Omission) bool { return o.Text == known.Mask(note) })
	})
	return all
}

// leftOutSteps returns the steps of the service's Dockerfile that have no effect in a world.
func (s *service) leftOutSteps() []string {
	if s.own != nil || s.real != nil { // its image has them all
		return nil
	}
	steps := slices.Clone(s.LeftOutSteps)
	if s.server == nil || !s.Built {
		return steps
	}
	for _, dir := range installationDirs {
		var files []string
		for _, f := range s.Files {
			if !f.Mode.IsDir() && strings.HasPrefix(f.Path, dir+"/") {
				files = append(files, f.Path)
			}
		}
		if files != nil {
			steps = append(steps, "the copying of "+source.Some(files, 8))
		}
	}
	return steps
}

// installationDirs have the programs, libraries and extensions of a server's image. The server that runs in its place
// has its own.
var installationDirs = []string{"/usr/bin", "/usr/lib", "/usr/lib64", "/usr/share", "/usr/local/bin", "/usr/local/lib",
	"/usr/local/share"}

// noteOnLeftOutSteps names the steps that no other line of the plan names. It returns "" if there are none.
func (s *service) noteOnLeftOutSteps() string {
	unnamed := slices.DeleteFunc(s.leftOutSteps(), func(step string) bool {
		return slices.ContainsFunc(s.Notes, func(note string) bool { return strings.Contains(note, step) })
	})
	if s.server != nil || len(unnamed) == 0 { // the plan asks about a server's steps
		return ""
	}
	return "these steps of its Dockerfile are left out: " + strings.Join(unnamed, ", ")
}

// masked returns an omission without secrets. It has no options if any of them would show one.
func masked(o stack.Omission, known *secrets.Set) stackplan.Omission {
	out := stackplan.Omission{Service: o.Service, Text: known.Mask(o.Text), Variable: o.Variable, Absent: o.Absent}
	isSecret := func(arg string) bool { return known.FindInField(o.Variable, arg) != nil }
	if out.Text == o.Text && !slices.ContainsFunc(slices.Concat(o.Options...), isSecret) {
		for _, words := range o.Options {
			out.Options = append(out.Options, stackplan.Call(words[0], words[1:]...))
		}
	}
	return out
}
