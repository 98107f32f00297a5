package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/graphql"
	"github.com/terrella-go/terrella/internal/base/protocol"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// actions returns the requests, the functions and the actions of a test as one list. Its errors complete a sentence
// that begins with "Serial".
func (l Serial[C]) actions() (all []Action[C], _ error) {
	for _, line := range l.Requests {
		all = append(all, Action[C]{Request: cmp.Or(line, " ")})
	}
	for _, name := range slices.Sorted(maps.Keys(l.Funcs)) {
		f := l.Funcs[name]
		if f == nil || strings.TrimSpace(name) == "" {
			return nil, fmt.Errorf("needs a name and a function for each of Funcs, but %q lacks one", name)
		}
		call := func(ctx context.Context, c C, value string, _ ...any) (any, error) { return f(ctx, c, value) }
		all = append(all, Action[C]{Name: name, Func: call})
	}
	for i, a := range l.Actions {
		if (a.Request == "") == (a.Func == nil) || a.Func != nil && strings.TrimSpace(a.Name) == "" {
			return nil, fmt.Errorf("needs either a Request, or a Name and a Func, for Actions[%d]", i)
		}
		if a.ReadOnly && (a.Idempotent || a.Commutes) {
			return nil, fmt.Errorf("can't have Idempotent or Commutes for Actions[%d], which only reads", i)
		}
		all = append(all, a)
	}
	_, speaksHTTP := any(*new(C)).(*HTTP)
	for i, a := range all {
		if a.Func != nil {
			continue
		}
		parsed := requests.Parse(a.Request)
		switch {
		case !speaksHTTP:
			return nil, fmt.Errorf("can send Requests only through *workload.HTTP; use Funcs for %T", *new(C))
		case parsed.Target == "":
			return nil, fmt.Errorf(`needs a method and a path, as in "GET /", but has %q`, strings.TrimSpace(a.Request))
		case a.Name != "" && parsed.Name != "" && a.Name != parsed.Name:
			return nil, fmt.Errorf("has two names for one request: %s and %s", a.Name, parsed.Name)
		}
		all[i].Name = cmp.Or(a.Name, parsed.Name)
	}
	return all, nil
}

// describeActions returns what package serial needs to know of each action. Its errors complete a sentence that begins
// with "Serial".
func describeActions[C any](actions []Action[C]) (all []serial.Action, _ error) {
	graph := requests.NewGraph()
	for i, a := range actions {
		d := a.describe()
		needs := slices.Concat(requests.Needs(a.Request), a.Needs)
		for _, name := range needs {
			switch {
			case graph.Resolve([]string{name}) != nil:
			case slices.ContainsFunc(actions[i:], func(later Action[C]) bool { return later.Name == name }):
				return nil, fmt.Errorf("needs the request called %s before %s, which refers to it", name, d.Route)
			case slices.Contains(a.Needs, name):
				return nil, fmt.Errorf("has no action called %q, which %s needs", name, d.Route)
			}
		}
		d.Needs = graph.WithProducers(graph.Resolve(needs), nil)
		graph.Add(a.Name, needs)
		all = append(all, d)
	}
	if !slices.ContainsFunc(all, func(a serial.Action) bool { return !a.Reads }) {
		return nil, errors.New("needs a request that changes something, such as a POST")
	}
	commuting := slices.DeleteFunc(slices.Clone(all), func(a serial.Action) bool { return !a.Commutes })
	if len(commuting) == 1 {
		return nil, fmt.Errorf("needs two actions with Commutes, but only %s has it", commuting[0].Route)
	}
	nameActions(all)
	return all, nil
}

// nameActions names each action after its route and its mutation, and numbers the actions that share both.
func nameActions(all []serial.Action) {
	seen := make(map[string]int)
	numbered := func(name string) string {
		seen[name]++
		return strings.TrimSuffix(fmt.Sprint(name, " #", seen[name]), " #1")
	}
	for i, a := range all {
		all[i].Name = numbered(a.Route)
		if a.Mutation != "" {
			all[i].Alias = all[i].Name
			all[i].Name = numbered(graphql.RouteName(a.Route, a.Mutation))
		}
	}
}

// describe leaves out the name and the needs, which depend on the other actions.
func (a Action[C]) describe() serial.Action {
	d := serial.Action{Route: a.Name, Reads: a.ReadOnly, Idempotent: a.Idempotent, Commutes: a.Commutes, Varies: true}
	if a.Func != nil {
		return d
	}
	r := requests.Parse(a.Request)
	text, header := r.String(), make(http.Header)
	r.AddTo(header)
	d.Route, _, _ = strings.Cut(nameOfRequest(text), "?")
	if r.User != "" {
		d.Route += " as " + r.User
	}
	if strings.Contains(r.Body, "mutation") {
		kernel.Aside(func() { d.Mutation = requests.OperationOf(r.Body).Mutation() }) // schedules stay as they are
	}
	d.Reads = d.Reads || protocol.IsSafeMethod(r.Method) && !r.FollowsMail()
	d.Varies = requests.Varies(text)
	d.Idempotent = d.Idempotent || requests.IdempotencyKey(header, requests.WithValue(text, "value-1")) != ""
	return d
}
