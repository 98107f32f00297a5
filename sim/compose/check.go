package compose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
	"github.com/terrella-go/terrella/internal/world/control"
)

// A choice says what becomes of the services of a compose file.
type choice struct {
	chosen []*service                  // those that get nodes
	sides  map[*service]*sideKind      // those that don't run as they are
	shares map[string]*control.Sharing // by service; nil for one that has its disk alone
	notes  []string
}

// choose returns the services that start, and the notes on all. Its error lists all that keeps them from running as
// they would under Docker.
func (o *options) choose(all []*service) (*choice, error) {
	c, r := &choice{sides: make(map[*service]*sideKind)}, &refusal{advisesFlags: o.fromFlags}
	for _, name := range o.named {
		is := func(s *service) bool { return s.Name == name || o.skips(s) && s.isCalled(name) }
		if !slices.ContainsFunc(all, is) && o.revision.name == "" { // a revision may lack a service of today
			r.say("an option names %q, which is not among these: %s", name, names(all))
		}
	}
	all = o.withoutSkipped(all, c.sides)
	r.needed = func(s *service) bool {
		return mayChangeData(s, all) || slices.ContainsFunc(all, func(user *service) bool {
			return user.mayBeOwnCode() && (user.uses(s) || slices.Contains(user.MayMention, s.Name))
		})
	}
	for _, s := range all {
		switch _, replaced := o.replaced[s.Name]; {
		case replaced, o.skips(s):
		case s.Overrides == nil && s.own == nil && slices.ContainsFunc(o.images, s.isCalled):
			r.say("%s: the option Images names it, but it is built from the repository, and the cache has no "+
				"image with its programs; build one, and run `%s`", s.Name, pullBuilt)
		case o.asksForImage(s):
		case s.side != nil:
			c.sides[s] = s.side
		case s.onlyRunsTests():
			c.sides[s] = testRunners
		case isFrontEnd(s, all):
			c.sides[s] = frontEnds
		}
	}
	o.keepNeeded(all, c.sides)
	var runs []*service
	for _, s := range all {
		start, replaced := o.replaced[s.Name]
		switch side := c.sides[s]; {
		case replaced && start == nil:
			r.say("%s: the option Replace has no function", s.Name)
		case replaced, side == skipped, side == telemetry, side == mailCatchers:
		case side != nil:
			named := func(other *service) bool { return c.sides[other] == nil && other.uses(s) }
			if !slices.ContainsFunc(all, named) { // else its name has to resolve
				continue
			}
		default:
			s = o.asItIs(s, all)
			r.addProblems(s, o.ignored[s.Name])
			o.checkPoolerLogin(s, all, r)
			for _, p := range s.programs() {
				if _, version, ok := strings.Cut(p.Path, "@"); ok && !isLocal(p) && !link.IsExact(version) {
					r.add(s, stack.Problem{Text: fmt.Sprintf("it may run %s, and that version may be "+
						"another tomorrow; name the service's program by compose.Package(%q, dir, args...)",
						p.Path, s.Name)})
					break
				}
			}
			for _, note := range s.Notes {
				c.notes = append(c.notes, s.Name+": "+note)
			}
		}
		if why := o.whyNotConfigured(s); why != "" {
			r.say("%s: the option Configure names it, but %s", s.Name, why)
		}
		if c.chosen = append(c.chosen, s); c.sides[s] == nil || c.sides[s] == mailCatchers {
			runs = append(runs, s)
		}
	}
	c.share(o, r)
	hasNodes := func(s *service) bool { return s.Replicas > 0 || o.replaced[s.Name] != nil }
	if runs == nil {
		r.say("no service is left to start")
	} else if !slices.ContainsFunc(runs, hasNodes) {
		r.say("no service is left to start, since these have no replicas: %s", names(runs))
	}
	if r.lines == nil {
		return c, nil
	}
	if r.advisesFlags {
		r.lines = append(r.lines, "if your tests don't use this file, pass --compose FILE or --compose none")
	}
	return c, r
}

// checkPoolerLogin refuses a pooler that could not log in to its server under Docker. In a world it
// could, because the installed PostgreSQL stores passwords by MD5 to save CPU.
func (o *options) checkPoolerLogin(pooler *service, all []*service, r *refusal) {
	host := pooler.login.OnlyMD5For
	if host == "" || slices.Contains(o.ignored[pooler.Name], "environment") {
		return
	}
	for _, db := range all {
		isHost := db.isCalled(host) || slices.Contains(db.Aliases, host)
		if isHost && db.login.NeedsSCRAM && o.replaced[db.Name] == nil {
			r.add(pooler, stack.Problem{Key: "environment", Text: fmt.Sprintf("its image keeps only an MD5 hash of "+
				"the password, with which it can't log in to %s; set AUTH_TYPE=scram-sha-256", db.Image)})
		}
	}
}

func names(all []*service) string {
	var list []string
	for _, s := range all {
		list = append(list, s.Name)
	}
	return strings.Join(list, ", ")
}

// withoutSkipped takes out the services that the option Skip names. One whose name a proxy has in its settings
// becomes a side service instead, because nginx does not start unless that name resolves.
func (o *options) withoutSkipped(all []*service, sides map[*service]*sideKind) (left []*service) {
	for _, s := range all {
		isProxy := func(user *service) bool {
			return !o.skips(user) && user.side == nil && slices.Contains(user.Mentions, s.Name)
		}
		switch {
		case !o.skips(s):
			left = append(left, s)
		case isOnlyClient(s, all) && slices.ContainsFunc(all, isProxy):
			left, sides[s] = append(left, s), skipped
		}
	}
	return left
}

// isFrontEnd reports whether a world can do without a service that it can't run. A worker in another language is
// no front end, since a test would pass without the work that it does.
func isFrontEnd(s *service, all []*service) bool {
	switch {
	case !isOnlyClient(s, all):
		return false
	case mayChangeData(s, all):
		return false // its port may be only for metrics
	case len(s.Ports) > 0:
		return true
	}
	// Nobody can call a service without a port, unless a proxy leads there. It may get its jobs from an API or a
	// volume.
	return slices.ContainsFunc(all, func(proxy *service) bool {
		return len(proxy.Ports) > 0 && slices.Contains(proxy.Mentions, s.Name)
	})
}

// mayChangeData reports whether a service is a worker in another language, or a tool, that reaches a server by itself.
// A world without it would lack its writes, so terrella init must not leave it out unasked.
func mayChangeData(s *service, all []*service) bool {
	return isOnlyClient(s, all) && slices.ContainsFunc(all, func(other *service) bool {
		if other.JobOf != "" { // the options Setup and Before have added that dependency
			return false
		}
		isServer := other.side == nil && !other.mayBeOwnCode() && !isOnlyClient(other, all)
		return isServer && s.uses(other)
	})
}

// isOnlyClient reports whether a service that is neither Go nor a known server is a front end, a worker or a tool,
// which no Go service calls. A server is not, even if nothing names it: its address may be in the code.
func isOnlyClient(s *service, all []*service) bool {
	if !s.unknown || s.mayBeOwnCode() || !slices.ContainsFunc(all, (*service).mayBeOwnCode) {
		return false
	}
	isClient := s.Built || len(s.DependsOn)+len(s.Mentions) > 0 || isForScripts(s.Image)
	return isClient && !slices.ContainsFunc(all, func(o *service) bool { return o.mayBeOwnCode() && o.uses(s) })
}

// isForScripts reports whether an image is that of another language.
func isForScripts(ref string) bool {
	name, _ := splitImage(ref)
	return slices.Contains(strings.Fields("node oven/bun denoland/deno python ruby php"), name)
}

// uses reports whether the service depends on another, or names it in its settings.
func (s *service) uses(other *service) bool {
	return slices.Contains(s.Mentions, other.Name) ||
		!s.OnHost && slices.ContainsFunc(s.DependsOn, func(d stack.Dependency) bool { return d.Service == other.Name })
}

// mayBeOwnCode reports whether the service is meant to run a Go program of the user, whether or not it can.
func (s *service) mayBeOwnCode() bool { return s.ownCode || s.HasGo }

// These keys of the option Ignore are no keys of a compose file.
const outdatedKey, toolsKey = "outdated image", "missing tools"

// A refusal has all that keeps a stack from starting.
type refusal struct {
	lines    []string
	problems []stackplan.Problem
	needed   func(*service) bool // by a program of the user, or for the data to be right
	// advisesFlags says that the advice has the flags of a subcommand in the place of options.
	advisesFlags bool
}

// say adds a problem that no option removes.
func (r *refusal) say(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.lines, r.problems = append(r.lines, text), append(r.problems, stackplan.Problem{Text: text})
}

func (r *refusal) Error() string { return "it can't start as it is:\n" + strings.Join(r.lines, "\n") }

// add adds a problem of a service, with the options that remove it. Those that keep the service come first.
func (r *refusal) add(s *service, p stack.Problem) {
	q := stackplan.Problem{Service: s.Name, Text: s.Name + ": " + p.Text}
	q.Option, q.Harms = stackplan.Call("Ignore", s.Name, p.Key), p.Key == "secrets"
	advice := "add "
	switch {
	case p.Key == outdatedKey:
		q.Harms, q.Built = true, true
		advice = "build it again, and run `" + pullBuilt + "`;\n    if that makes no difference to the service, add "
	case p.Key == toolsKey:
		q.Harms = true
		advice = "install what is missing;\n    if the script can do without it, add "
	case p.Variable != "":
		q.Option, q.Harms = stackplan.Call("Variable", p.Variable, "for-tests-only"), false
	case p.Key == "":
		q.Option = stackplan.Call("Skip", s.Name)
		q.Harms = s.mayBeOwnCode() || s.server != nil || s.JobOf != "" || r.needed(s)
		q.NeedsProgram = !s.OnHost && (s.mayBeOwnCode() || s.unknown && !s.Built)
		var ways []string
		if s.unpulled {
			q.Pull = s.Image
			ways = append(ways, fmt.Sprintf("`%s` lets the image run as it is", image.PullCommand(s.Image)))
		}
		if s.unknown && !s.Built && !s.HasGo {
			ways = append(ways, fmt.Sprintf("if it is yours, name its program by compose.Package(%q, dir)", s.Name))
		}
		if q.Built = s.Built && s.HasGo && s.own == nil; q.Built {
			ways = append(ways, "if Docker can build it, `"+pullBuilt+"` lets it run on that image")
		}
		if ways != nil {
			advice = strings.Join(ways, ";\n    ") + ";\n    else add "
		}
		advice += fmt.Sprintf("compose.Replace(%q, start) with a node of your own, or leave it out by ", s.Name)
	}
	advice += q.Option.String()
	if r.advisesFlags {
		advice = flagsFor(s, p)
	}
	r.lines, r.problems = append(r.lines, q.Text, "    "+advice), append(r.problems, q)
}

// flagsFor returns the advice on a problem for the user of terrella races or terrella flaky.
func flagsFor(s *service, p stack.Problem) string {
	skip := "if your tests don't need it, pass --skip " + s.Name
	switch {
	case p.Variable != "":
		return "set " + p.Variable + " in a file, and pass --env-file"
	case s.unpulled:
		return fmt.Sprintf("`%s` lets the image run as it is;\n    %s", image.PullCommand(s.Image), skip)
	}
	return "change that in a further compose file, and pass --compose for both;\n    " + skip
}

// addProblems adds the problems of a service, except those of some keys.
func (r *refusal) addProblems(s *service, ignored []string) {
	explained := slices.ContainsFunc(s.Problems, func(p stack.Problem) bool { return p.Key == "" })
	switch {
	case s.unknown && !explained && s.HasGo && len(s.Steps) > 0:
		command := strings.Join(s.Steps[len(s.Steps)-1].Args, " ")
		text := fmt.Sprintf("it runs %q, which leads to no Go program that Terrella can find", command)
		if !r.advisesFlags {
			text += fmt.Sprintf("; name it by compose.Package(%q, dir, args...)", s.Name)
		}
		r.add(s, stack.Problem{Text: text})
	case s.unknown && !s.Built && !(explained && s.general):
		r.add(s, stack.Problem{Text: fmt.Sprintf("the image %s is not known, and has not been pulled", s.Image)})
	case s.unknown && !explained:
		r.add(s, stack.Problem{Text: fmt.Sprintf("its Dockerfile starts no Go program, and its image %s is not known", s.Image)})
	default:
		for _, p := range s.Problems {
			if !slices.Contains(ignored, p.Key) || p.Key == "" {
				r.add(s, p)
			}
		}
	}
}
