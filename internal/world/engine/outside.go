package engine

import (
	"fmt"
	"net/netip"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// This file has what a world knows of the services that somebody else runs. Package services has their fakes.

func (c nodeControl) NoteDelivery(remoteAddr string, onlyReads bool) {
	kernel.Aside(func() {
		if client, err := netip.ParseAddrPort(remoteAddr); err == nil {
			c.w.injector.Surveyor.NoteDelivery(c.n.Name, client.Port(), onlyReads)
		}
	})
}

func (c worldControl) Mail() func() [][]string {
	byNode := func() map[string][][]string {
		all := make(map[string][][]string)
		for _, n := range c.w.nodes.All() {
			if mail := c.w.stores.storageOf(n).Mail; mail != nil {
				all[n.Name] = mail()
			}
		}
		return all
	}
	var before map[string][][]string
	kernel.Aside(func() { before = byNode() })
	return func() (since [][]string) {
		kernel.Aside(func() {
			now := byNode()
			for _, name := range c.w.nodes.Names() {
				since = append(since, now[name][len(before[name]):]...)
			}
		})
		return since
	}
}

func (c serialControl) Warnings() (all []string) {
	for _, host := range c.w.unknownHosts() {
		all = append(all, fmt.Sprintf("a program calls %s in vain, so nothing that it would send there is checked; "+
			"add services.Fake(w, %[1]q) or services.SMTP(w, %[1]q)", host))
	}
	for _, n := range c.w.nodes.Servers() {
		api := c.w.stores.storageOf(n).API
		if api == nil {
			continue
		}
		var usage control.APIUsage
		kernel.Aside(func() { usage = api.Usage() })
		if usage.IsCalled && !n.IsExternal() {
			all = append(all,
				n.Name+" refuses no request with 429 or 503 by default; to try that, call MarkExternal on its node")
		}
		for _, route := range usage.AssumedReads {
			all = append(all, route+" is not compared where it looks like a read; "+
				"if it has an effect, give its fake the option services.Writes")
		}
		for _, route := range usage.AssumedReplacements {
			all = append(all, fmt.Sprintf("of the requests %s, only the last for each URL is compared; if each adds "+
				"to the others, give the fake services.Adds(%q), and otherwise services.Replaces(%[2]q)",
				route, withoutHost(route)))
		}
	}
	return all
}

// declarationsFor returns the options of fakes that may explain some differences.
func (c serialControl) declarationsFor(rows []trace.RowDifference) (options []string) {
	var undeclared []string
	for _, n := range c.w.nodes.Servers() {
		if api := c.w.stores.storageOf(n).API; api != nil {
			kernel.Aside(func() { undeclared = append(undeclared, api.Usage().UndeclaredUpdates...) })
		}
	}
	for _, row := range rows {
		isOfRow := func(route string) bool {
			matches, _ := path.Match(row.Table, route) // the comparison may have put stars for further ids
			return matches || row.Table == route
		}
		if slices.ContainsFunc(undeclared, isOfRow) {
			options = append(options, fmt.Sprintf("Both the bodies of %s and their order are compared. If the last "+
				"one replaces the others, give the fake services.Replaces(%q). If their order does not matter, give "+
				"it services.Adds(%[2]q).", row.Table, withoutHost(row.Table)))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(options)))
}

// withoutHost turns "PUT pay.example/plan" into "PUT /plan", as the options of a fake name a route.
func withoutHost(route string) string {
	method, address, _ := strings.Cut(route, " ")
	_, rest, _ := strings.Cut(address, "/")
	return method + " /" + rest
}

// unknownHosts returns the names on the internet that programs have looked up in vain.
func (w *World) unknownHosts() (hosts []string) {
	for _, n := range w.nodes.Servers() {
		if n.Machine == nil || n.Server {
			continue
		}
		for _, name := range n.Machine.UnknownHosts() {
			name = strings.ToLower(strings.TrimSuffix(name, "."))
			if strings.Contains(name, ".") && w.nodes.Named(name) == nil {
				hosts = append(hosts, name)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(hosts)))
}

// fakes returns what programs have asked of the outside services. The world has ended.
func (w *World) fakes() (all results.Fakes) {
	for _, n := range w.nodes.Servers() {
		storage := w.stores.storageOf(n)
		if !storage.Outside {
			continue
		}
		fake := results.Fake{Name: n.Name, Called: hooks.OfHost(n.Host).Ports().Used}
		if storage.API != nil {
			usage := storage.API.Usage()
			fake.Called = fake.Called || usage.IsCalled
			fake.EmptyReads = usage.EmptyReads
			fake.NotFound = usage.NotFound
		}
		all = append(all, fake)
	}
	return all
}

// leaveOutsideHosts tells terrella init which fakes a test needs. The world has ended.
func (w *World) leaveOutsideHosts() {
	if os.Getenv(worker.AsksForHosts) == "" {
		return
	}
	var all []worker.OutsideHost
	for _, name := range w.unknownHosts() {
		all = append(all, worker.OutsideHost{Name: name, Unknown: true})
	}
	for _, n := range w.nodes.Servers() {
		storage := w.stores.storageOf(n)
		if !storage.Outside {
			continue
		}
		ports := hooks.OfHost(n.Host).Ports()
		host := worker.OutsideHost{Name: n.Name, Called: ports.Used, ClosedPorts: ports.Lacking}
		if storage.API != nil {
			usage := storage.API.Usage()
			host.Called, host.EmptyResponses = usage.IsCalled, usage.EmptyResponses
			if usage.LoginURL != "" {
				host.Issuer = issuerOf(usage.LoginURL, w.masking.allSettings())
				host.Audiences = audiencesIn(w.masking.allSettings())
			}
		}
		all = append(all, host)
	}
	if all != nil {
		worker.Leave(worker.Note{Outside: all})
	}
}

var urlInSetting = regexp.MustCompile(`https?://[^\s\x00,"']+`)

// issuerOf returns the issuer whose discovery document, keys or login page is at a URL. Tokens have to name it exactly,
// even with a final slash, so a setting that has it goes first.
func issuerOf(loginURL string, settings []string) string {
	beforeWellKnown, _, isWellKnown := strings.Cut(loginURL, "/.well-known/")
	var longest string
	for _, candidate := range urlInSetting.FindAllString(strings.Join(settings, "\n"), -1) {
		if strings.HasPrefix(beforeWellKnown+"/", strings.TrimSuffix(candidate, "/")+"/") && candidate != loginURL {
			longest = max(longest, candidate) // each is a prefix of the other
		}
	}
	if isWellKnown && strings.TrimSuffix(longest, "/") != beforeWellKnown {
		return beforeWellKnown
	}
	if longest != "" {
		return longest
	}
	return strings.Join(strings.SplitN(loginURL, "/", 4)[:3], "/")
}

var audienceSetting = regexp.MustCompile(`(?i)^\w*(?:audiences?|client_?id|_aud)=([^\x00]+)$`)

// audiencesIn returns the values of the variables that are named like the audience of a token.
func audiencesIn(settings []string) (values []string) {
	for _, setting := range settings {
		if m := audienceSetting.FindStringSubmatch(setting); m != nil {
			values = append(values, m[1])
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(values)))
}
