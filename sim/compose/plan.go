package compose

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
	"github.com/terrella-go/terrella/internal/world/control"
)

// This file tells terrella init what Up would do.

func init() { stackplan.Make = makePlan }

// byName has the options that take only strings.
var byName = map[string]any{
	"File": File, "EnvFile": EnvFile, "Profiles": Profiles, "Variable": Variable, "Program": Program,
	"Version": Version, "Restart": Restart, "Skip": Skip, "Images": Images, "Ignore": Ignore,
	"Package": Package, "Command": Command, "Env": Env, "Before": Before, "Setup": Setup,
}

// optionFor calls the function of an option.
func optionFor(o stackplan.Option) (Option, error) {
	f := reflect.ValueOf(byName[o.Name])
	if !f.IsValid() {
		return Option{}, stackplan.BadOption(fmt.Sprintf("%v is none of these options: %s",
			o, strings.Join(slices.Sorted(maps.Keys(byName)), ", ")))
	}
	if t := f.Type(); len(o.Args) != t.NumIn() && !(t.IsVariadic() && len(o.Args) >= t.NumIn()-1) {
		return Option{}, stackplan.BadOption(fmt.Sprintf("%v has the wrong number of arguments; the option is a %v",
			o, t))
	}
	var args []reflect.Value
	for _, arg := range o.Args {
		args = append(args, reflect.ValueOf(arg))
	}
	return f.Call(args)[0].Interface().(Option), nil
}

func makePlan(q stackplan.Request) (*stackplan.Plan, error) {
	var list []Option
	for _, file := range q.Files[1:] {
		list = append(list, File(file))
	}
	for _, named := range q.Options {
		option, err := optionFor(named)
		if err != nil {
			return nil, err
		}
		list = append(list, option)
	}
	o := optionsOf(q.Files[0], list)
	o.dir, o.forPlan = q.Dir, true
	// All is read anew, since init may have pulled images or generated files meanwhile.
	image.Forget()
	p := o.prepare()
	p = o.withImages(p, o.possibleOffers(p.services))
	if p.err != nil {
		return nil, p.err
	}
	c, err := o.choose(p.services)
	s := &Stack{options: o, project: p, choice: c}
	plan := &stackplan.Plan{Notes: p.notes, Unset: p.unset}
	if r := new(refusal); errors.As(err, &r) {
		plan.Problems = r.problems
	}
	known := secrets.NewSet(p.settings, nil) // problems and notes may quote commands
	for i := range plan.Problems {
		plan.Problems[i].Text = known.Mask(plan.Problems[i].Text)
	}
	plan.Omissions = s.omissions(known)
	for i := range c.notes {
		c.notes[i] = known.Mask(c.notes[i])
	}
	for _, one := range c.chosen {
		if c.sides[one] == nil && one.Replicas > 0 {
			planned := s.planFor(one)
			if note := one.noteOnLeftOutSteps(); note != "" {
				planned.Notes = append(planned.Notes, known.Mask(note))
			}
			plan.Services = append(plan.Services, planned)
			for _, program := range one.programs() {
				plan.Packages = append(plan.Packages, stackplan.Package(program))
			}
			if one.login.SQL != nil {
				plan.Databases = append(plan.Databases, one.Name)
			}
		}
	}
	for _, one := range s.leftOut() {
		plan.Services = append(plan.Services,
			stackplan.Service{Name: one.Name, Kind: stackplan.LeftOut, From: one.LeftOut})
	}
	for _, one := range p.inactive {
		if one.Dockerfile != "" && !slices.Contains(plan.Profiles, one.Profiles[0]) {
			plan.Profiles = append(plan.Profiles, one.Profiles[0])
		}
	}
	return plan, nil
}

// planFor describes a service that gets nodes.
func (s *Stack) planFor(one *service) stackplan.Service {
	p := stackplan.Service{Name: one.Name, Image: one.Image}
	p.Job = one.JobOf != "" || s.isAwaited(&running{service: one}, completed)
	for _, note := range s.choice.notes {
		if note, ok := strings.CutPrefix(note, one.Name+": "); ok {
			p.Notes = append(p.Notes, note)
		}
	}
	switch {
	case one.lacking && one.server != nil:
		p.Kind = stackplan.Unknown
	case one.server != nil && one.server.Kind != nil && one.server.Programs == nil:
		p.Kind = stackplan.Server
	case one.server != nil:
		p.Kind = stackplan.StandIn
	case one.real != nil:
		p.Kind = stackplan.Image
	case one.mayBeOwnCode():
		p.Kind, p.Image = stackplan.Program, ""
	case one.unknown || one.unpulled:
		p.Kind = stackplan.Unknown
	default:
		p.Kind = stackplan.Commands
	}
	if p.Kind != stackplan.Program && p.Kind != stackplan.Commands {
		return p
	}
	p.Commands, p.Dir, p.From, p.Files = s.commandsOf(one), one.Dir, s.originOf(one), sourcesOf(one.Files)
	if one.own != nil {
		p.Image, p.Files = one.OnImage.Name, sourcesOf(one.OnImage.Overrides.Files)
	}
	settings := one.settings()
	p.Variables, p.Sample = []string{"HOSTNAME", "HOME", "PATH"}, one.sample()
	for _, v := range settings {
		name, _, _ := strings.Cut(v, "=")
		p.Variables = append(p.Variables, name)
	}
	if p.Kind == stackplan.Program {
		p.Strangers = s.strangers(one, settings, p.Commands)
	}
	return p
}

// commandsOf returns those of a service. Of a script that a shell runs, these are the commands that it is known to come
// to.
func (s *Stack) commandsOf(one *service) (all []stackplan.Command) {
	add := func(args []string, program, tags string, optional bool) {
		known := secrets.NewSet(slices.Concat(s.project.settings, one.Env, []string{control.CommandLine(args)}), nil)
		c := stackplan.Command{Package: program, Tags: strings.FieldsFunc(tags, func(r rune) bool { return r == ',' })}
		for _, arg := range args {
			c.Args = append(c.Args, known.Mask(arg))
		}
		c.Optional = optional
		all = append(all, c)
	}
	if one.own == nil && one.Steps != nil && !one.isProgram() {
		for _, step := range one.Steps {
			add(step.Args, relative(step.Program), strings.Join(step.Tags, ","), false)
		}
		return all
	}
	for _, step := range s.steps(&running{service: one}) {
		if add(step.Args, step.Program.Path, step.Program.Tags, false); step.Script != nil {
			for _, g := range step.Script.Guests {
				if isLocal(g.Program) {
					add([]string{g.Executable}, g.Program.Path, g.Program.Tags, true)
				}
			}
		}
	}
	return all
}

// originOf says where the commands of a service come from.
func (s *Stack) originOf(one *service) string {
	named := func(option string) bool {
		return slices.ContainsFunc(s.options.answers, func(a stack.Answer) bool {
			return a.Option == option && a.Service == one.Name
		})
	}
	from := "the compose file"
	switch {
	case one.JobOf == stack.Host:
		return "compose.Setup"
	case one.OnHost:
		return "compose.Program"
	case one.JobOf != "":
		return "compose.Before"
	case named("Package"):
		return "compose.Package"
	case one.own != nil:
		from = "the image"
	case filepath.IsAbs(one.Dockerfile) && !strings.Contains(one.Dockerfile, "\n"):
		from = strings.TrimPrefix(relative(one.Dockerfile), "./")
	case one.Guessed:
		from = "the name of its image"
	}
	switch {
	case named("Command"):
		return from + " and compose.Command"
	case !one.OwnCommand && from != "the compose file":
		return from + " and the compose file"
	}
	return from
}

// sourcesOf returns the entries of the working directory, or of those above it, in which some files have their sources.
// It names a file itself if that is the only one of its entry.
func sourcesOf(files []stack.File) (entries []string) {
	byEntry := make(map[string][]string)
	for _, f := range files {
		name := strings.TrimPrefix(relative(f.Source), "./")
		inside := strings.TrimLeft(name, "./")
		if f.Source == "" || path.Ext(name) == ".go" || strings.Contains("/"+name, "/.git") {
			continue
		}
		entry := name
		if i := strings.Index(inside, "/"); i >= 0 {
			entry = name[:len(name)-len(inside)+i+1]
		}
		if !slices.Contains(byEntry[entry], name) {
			byEntry[entry] = append(byEntry[entry], name)
		}
	}
	// Hidden files are mostly those of tools, so they come last.
	hidden := func(entry string) int { return strings.Count("/"+strings.ReplaceAll(entry, "../", ""), "/.") }
	sorted := slices.Sorted(maps.Keys(byEntry))
	slices.SortStableFunc(sorted, func(a, b string) int { return hidden(a) - hidden(b) })
	for _, entry := range sorted {
		if names := byEntry[entry]; len(names) == 1 {
			entry = names[0]
		}
		entries = append(entries, entry)
	}
	return entries
}

// settings returns the variables of a service, and then those of a file .env in its directory, which many programs
// read.
func (s *service) settings() []string {
	var text []byte
	for _, f := range s.Files {
		if f.Path == path.Join("/", s.Dir, ".env") {
			if text = f.Data; f.Source != "" {
				text, _ = outside.ReadFile(f.Source, 1<<20) // else the service has a problem
			}
		}
	}
	text, _ = outside.Text(text)
	var lines []string
	for line := range strings.Lines(string(text)) {
		name, value, ok := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "export "), "=")
		if ok && !strings.HasPrefix(name, "#") {
			lines = append(lines, strings.TrimSpace(name)+"="+strings.Trim(value, ` "'`))
		}
	}
	return control.MergeEnv(lines, s.Env)
}

// sample returns the source of a file such as .env.example, if the service has that in its directory and no .env.
func (s *service) sample() (source string) {
	for _, f := range s.Files {
		if f.Path == path.Join("/", s.Dir, ".env") {
			return ""
		} else if path.Dir(f.Path) == path.Join("/", s.Dir) && stackplan.IsSample(path.Base(f.Path)) && s.own == nil {
			source = strings.TrimPrefix(relative(f.Source), "./")
		}
	}
	return source
}
