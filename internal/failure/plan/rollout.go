package plan

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
)

// A Rollout says how far a deploy has come when the request of a scenario is sent. The nodes are upgraded one by one.
// All that are left follow once the request is done with. If the scenario has two requests, the stage is that of the
// second, and the first goes to the new release just before, unless they race.
type Rollout struct {
	// From is the commit of the old release. It is empty if the test starts that release by itself.
	From string `json:"from,omitempty"`
	// Upgraded is how many nodes have got the new release. Some may be jobs, such as migrations.
	Upgraded int `json:"upgraded,omitempty"`
	// Worker is the release that gets the first chance at the work which the request leaves behind, while the other is
	// paused. It is set if both run.
	Worker Release `json:"worker,omitempty"`
	// Server is the release that gets the request, if replicas of both have one name.
	Server Release `json:"server,omitempty"`
	// Stopped is how many nodes have been stopped, of those that are the last to change their release. Their work waits
	// for the other one.
	Stopped int `json:"stopped,omitempty"`
	// Delay puts the request off, so that it comes at another moment between two rounds of a worker.
	Delay Duration `json:"delay,omitempty"`
	// Client is the one that sends the request, from 0. Clients may have different servers.
	Client int `json:"client,omitempty"`
	// Rollback is set if all nodes are upgraded, and then get the old release again for a while.
	Rollback Rollback `json:"rollback,omitempty"`
	// Interrupt is the commit of the upgrade, from 1, after which its node is killed. The request is done by then.
	Interrupt int `json:"interrupt,omitempty"`
	// Handover is the commit of the request's later work, from 1, after which all nodes are told to stop. The other
	// release has to finish that work.
	Handover int `json:"handover,omitempty"`
	// Racing says that both releases run for all steps, which may have a fault. An overtaking request goes to the
	// release that is not the Server.
	Racing bool `json:"racing,omitempty"`
	// InUse says that the old release has served the first two requests of the scenario before the deploy. A third one
	// goes to the same processes, once the nodes have been upgraded.
	InUse bool `json:"in_use,omitempty"`
}

// A Release is one of the two in a deploy.
type Release string

// The releases.
const (
	OldRelease Release = "old"
	NewRelease Release = "new"
)

// Other returns "" for "".
func (r Release) Other() Release {
	switch r {
	case OldRelease:
		return NewRelease
	case NewRelease:
		return OldRelease
	}
	return ""
}

// A Rollback says when a deploy is undone.
type Rollback string

// The moments of a rollback.
const (
	BeforeRequest Rollback = "before the request"
	AfterResponse Rollback = "after the response"
	AfterWork     Rollback = "after the work"
)

// Commit returns From. The rollout may be nil.
func (r *Rollout) Commit() string {
	if r == nil {
		return ""
	}
	return r.From
}

// Next returns the rollout that goes one commit further, if there is one.
func (r Rollout) Next() (_ Rollout, ok bool) {
	const maxHandovers = 4 // a poller of some brokers seems to commit all the time
	if r.Interrupt > 0 {
		r.Interrupt++
		return r, true
	}
	r.Handover++
	return r, r.Handover <= maxHandovers
}

// IsRacing returns Racing. The rollout may be nil.
func (r *Rollout) IsRacing() bool { return r != nil && r.Racing }

// IsMixed reports whether both releases run.
func (r *Rollout) IsMixed() bool { return r != nil && r.Upgraded > 0 }

// IsServedByOld reports whether only the old release runs when the request is sent.
func (r *Rollout) IsServedByOld() bool {
	return !r.IsMixed() && (r.Rollback == "" || r.Rollback == BeforeRequest)
}

// HasAllUp reports whether the request finds all nodes running, and the old release on the new schema.
func (r *Rollout) HasAllUp() bool { return r.IsMixed() || r.Rollback == BeforeRequest }

// With returns what an [Anomaly] of the rollout has for that.
func (r *Rollout) With() string {
	switch {
	case r.Rollback != "":
		return WithRollback
	case r.Interrupt > 0:
		return WithInterruption
	}
	return WithDeploy
}

// Stage says when the request is sent, as in "just before the upgrade".
func (r *Rollout) Stage() (text string) {
	switch {
	case r.Racing:
		text = "during the deploy, after the upgrade of " + source.Count(r.Upgraded, "node")
		if r.Server != "" {
			text += fmt.Sprintf(", beginning with the %s release", r.Server)
		}
		return text
	case r.InUse && r.IsMixed():
		return "twice before the deploy, and again after the upgrade of " + source.Count(r.Upgraded, "node")
	case r.InUse:
		return "twice before the deploy"
	case r.IsMixed():
		text = "after the upgrade of " + source.Count(r.Upgraded, "node")
		if r.Server != "" {
			text = fmt.Sprintf("to the %s release %s", r.Server, text)
		}
		return fmt.Sprintf("%s, with its work left to the %s release", text, r.Worker)
	case r.Interrupt > 0:
		return fmt.Sprintf("before an upgrade that is interrupted at its commit %d", r.Interrupt)
	case r.Rollback == BeforeRequest:
		return "to the old release after a rollback"
	case r.Rollback == AfterWork:
		return "to the new release, which is later rolled back"
	case r.Rollback == AfterResponse:
		text = "just before a rollback"
	default:
		text = "just before the upgrade"
	}
	if r.Handover > 0 {
		text += ", which begins after " + source.Count(r.Handover, "commit") + " of its work"
	}
	if r.Stopped > 0 {
		text += ", with " + source.Count(r.Stopped, "node") + " stopped"
	}
	return text
}

// String differs for all rollouts.
func (r *Rollout) String() string {
	parts := []string{r.Stage()}
	if r.Delay > 0 {
		parts = append(parts, "put off by "+time.Duration(r.Delay).String())
	}
	if r.Client > 0 {
		parts = append(parts, "from the second client")
	}
	if r.From != "" {
		parts = append(parts, fmt.Sprintf("in the deploy from %.12s", r.From))
	}
	return strings.Join(parts, ", ")
}

var commitHash = regexp.MustCompile(`^([0-9a-f]{40}|[0-9a-f]{64})$`)

// check returns an error if the rollout makes no sense for its scenario.
func (r *Rollout) check(s Scenario) error {
	first := s.Steps[slices.IndexFunc(s.Steps, func(step Step) bool { return step.Start != Setup })]
	releases := []Release{"", OldRelease, NewRelease}
	isSkip := func(step Step) bool { return step.Skip > 0 }
	problem := ""
	switch {
	case len(s.Requests()) > 2 && !r.InUse, first.Copies > 0, s.HasTest():
		return errors.New("plan.scenario has a rollout, so its setup has to be followed by one or two requests")
	case r.From != "" && !commitHash.MatchString(r.From):
		problem = "is from no whole hash of a commit"
	case min(r.Upgraded, r.Stopped, r.Client, r.Interrupt, r.Handover) < 0 || r.Client > 1:
		problem = "has a negative number, or another client than 0 or 1"
	case r.Delay < 0 || time.Duration(r.Delay) > time.Hour:
		problem = "has a delay that is negative, or longer than an hour"
	case !slices.Contains(releases, r.Server) || !slices.Contains(releases, r.Worker):
		problem = fmt.Sprintf("has another release than %q or %q", OldRelease, NewRelease)
	case !slices.Contains([]Rollback{"", BeforeRequest, AfterResponse, AfterWork}, r.Rollback):
		problem = fmt.Sprintf("has another rollback than %q, %q or %q", BeforeRequest, AfterResponse, AfterWork)
	case r.Racing:
		if *r == (Rollout{From: r.From, Upgraded: max(r.Upgraded, 1), Server: r.Server, Racing: true}) {
			return nil
		}
		problem = "is racing, so it needs upgraded nodes, and can only name a commit and a server besides"
	case r.InUse:
		isPlain := *r == Rollout{From: r.From, Upgraded: r.Upgraded, Client: r.Client, InUse: true}
		if isPlain && len(s.Requests()) == 2+min(r.Upgraded, 1) && !slices.ContainsFunc(s.Steps, isSkip) {
			return nil
		}
		problem = "is in use, so it needs two requests, or three with upgraded nodes, and can only name a client besides"
	case first.Request == "":
		problem = "is not racing, so the setup has to be followed by a request"
	case len(s.Requests()) == 2 && (!r.HasAllUp() || slices.ContainsFunc(s.Steps, isSkip)):
		problem = "has two requests, so it needs upgraded nodes or a rollback before the request, and can skip no time"
	case r.IsMixed() && (r.Worker == "" || r.Stopped > 0 || r.Rollback != ""):
		problem = "has upgraded nodes, so it needs a worker, and can neither stop a node nor roll back"
	case r.Interrupt > 0 && (r.IsMixed() || r.Stopped > 0 || r.Rollback != ""):
		problem = "has an interrupt, so it can't upgrade, stop or roll back any node"
	case r.Handover > 0 && (r.HasAllUp() || r.Rollback == AfterWork || r.Interrupt > 0):
		problem = "has a handover, so the upgrade or the rollback has to follow its response"
	default:
		return nil
	}
	return errors.New("plan.scenario.rollout " + problem)
}
