package services

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/provider"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A FakeAPI plays somebody else's HTTP service, on a node with the name of that host.
type FakeAPI struct {
	*sim.Node
	api *provider.API
}

// Fake adds an outside API that accepts each request, and returns when it listens. Call it before your programs start.
//
//	services.Fake(w, "hooks.chat.example")
//	services.Fake(w, "api.payments.example",
//		services.Response("POST /v1/charges", 201, `{"id": "ch_$number", "amount": ${request.amount}}`))
//
// The address is a host, which then takes HTTP and HTTPS. It may have a port, or be a URL without a path. The fake
// responds with 200 and an empty JSON object, or with a token if OAuth asks for one. It carries out a request with an
// idempotency key only once, and refuses that key with 422 if it returns with another body.
//
// The node never crashes, but sweeps have it respond with 429, 503 and 500, and workload.Serial compares the requests
// that have an effect. It takes the options [Response], [Handler], [ReadOnly], [Writes], [Adds], [Replaces] and
// [IdempotencyKey]. The page https://github.com/terrella-go/terrella/blob/main/docs/servers/apis.md has the defaults.
func Fake(w *sim.World, address string, options ...Option) *FakeAPI {
	u, err := parseAddress(address, "http", "https")
	if err == nil && u.Path != "" && u.Path != "/" {
		err = fmt.Errorf("%q has a path, but one fake serves the whole host", address)
	}
	o := readOptions(w, "Fake", err, apiOptions, options)
	return startFake(w, u, newAPI(w, u, o))
}

// Requests returns the requests that the fake has accepted so far, oldest first. It leaves out a request that repeats
// an idempotency key.
func (f *FakeAPI) Requests() []*http.Request { return f.api.Requests() }

var apiOptions = []string{"Response", "Handler", "ReadOnly", "Writes", "Adds", "Replaces", "IdempotencyKey"}

// readOptions returns what the options of a function add up to. It refuses the test if they are wrong, or if the
// address has an error.
func readOptions(w *sim.World, function string, ofAddress error, names []string, options []Option) *server.Options {
	o, err := new(server.Options), ofAddress
	if err == nil {
		kernel.Aside(func() { err = o.ApplyAs("it", names, listOf(options)) })
	}
	if err != nil {
		control.OfWorld(w).Refuse(fmt.Sprintf("services: %s: %v", function, err))
	}
	return o
}

func newAPI(w *sim.World, address *url.URL, o *server.Options) *provider.API {
	api := &provider.API{
		Host: address.Hostname(), Records: true, Samples: server.Given[provider.Sample](o),
		IDs: prng.Seed(w.Seed()).Name("ids").Name(address.Host),
	}
	for _, handler := range server.Given[http.Handler](o) {
		api.Handler = handler
	}
	for _, rules := range server.Given[provider.Rules](o) {
		api.Reads = append(api.Reads, rules.Reads...)
		api.Writes = append(api.Writes, rules.Writes...)
		api.Adds = append(api.Adds, rules.Adds...)
		api.Replaces = append(api.Replaces, rules.Replaces...)
		api.Keys = append(api.Keys, rules.Keys...)
	}
	return api
}

func startFake(w *sim.World, address *url.URL, api *provider.API) *FakeAPI {
	ports := portsAt(address, 80, 443)
	n := startAPI(w, nodeName(address, ports), address, api)
	markOutside(n, address, ports)
	return &FakeAPI{n, api}
}

// Response has a [Fake] give a sample response to the requests of a route. The first route that matches counts.
//
// A route is a path with an optional method, as in "POST /v1/charges/{id}/refunds" or "/files/{path...}". For GraphQL,
// JSON-RPC, Connect and the protocols of AWS, it may be the name of an operation instead.
//
// In the body, $number is a fresh id with nine digits, $value is a name with that number, and $value.uuid is a UUID.
// ${request.amount} is a field of the request's body, or a parameter of its query or its path.
func Response(route string, status int, body string) Option {
	return newOption("Response", func(o *server.Options) error {
		if status < http.StatusOK || status > 599 {
			return fmt.Errorf("the option Response has the status %d; want one from 200 to 599", status)
		}
		parsed, err := provider.ParseRoute(route)
		o.More = append(o.More, provider.Sample{Route: parsed, Status: status, Body: body})
		return err
	})
}

// Handler has a [Fake] pass on the requests that no [Response] matches. The handler also gets each repeat of an
// idempotency key. A request counts as refused if the handler responds with a status of 400 or more.
func Handler(handler http.Handler) Option {
	return newOption("Handler", func(o *server.Options) error {
		if handler == nil {
			return errors.New("the option Handler has no handler")
		}
		o.More = append(o.More, handler)
		return nil
	})
}

// ReadOnly says that the requests of some routes change nothing, although they are no GET requests. So workload.Serial
// does not compare them. Routes are written as for [Response].
func ReadOnly(routes ...string) Option {
	return routesOption("ReadOnly", routes, func(all []provider.Route) provider.Rules {
		return provider.Rules{Reads: all}
	})
}

// Writes says that the requests of some routes have an effect, although they look like reads. An example is a gateway
// that sends a text message for a GET request.
func Writes(routes ...string) Option {
	return routesOption("Writes", routes, func(all []provider.Route) provider.Rules {
		return provider.Rules{Writes: all}
	})
}

// Adds says that each PUT request of some routes adds to a collection, so a later one does not make up for its loss.
// A repeat counts once, and their order does not count.
func Adds(routes ...string) Option {
	return routesOption("Adds", routes, func(all []provider.Route) provider.Rules {
		return provider.Rules{Adds: all}
	})
}

// Replaces says that each PUT request of some routes replaces all that its URL has, so only the
// last one counts. That is the default only for a path that ends in an id.
func Replaces(routes ...string) Option {
	return routesOption("Replaces", routes, func(all []provider.Route) provider.Rules {
		return provider.Rules{Replaces: all}
	})
}

func routesOption(name string, routes []string, rules func([]provider.Route) provider.Rules) Option {
	return newOption(name, func(o *server.Options) error {
		if len(routes) == 0 {
			return fmt.Errorf("the option %s names no route", name)
		}
		var all []provider.Route
		for _, text := range routes {
			route, err := provider.ParseRoute(text)
			if err != nil {
				return err
			}
			all = append(all, route)
		}
		o.More = append(o.More, rules(all))
		return nil
	})
}

// IdempotencyKey says where a service expects the key by which it recognises a repeated request. The name refers to a
// header, a parameter, or a field such as "order.reference". The standard headers, such as Idempotency-Key, then no
// longer count, and with "" nothing does.
//
// For [SMTP] it is a header such as "Message-ID". Give that only if your provider or your readers drop such repeats.
func IdempotencyKey(name string) Option {
	return newOption("IdempotencyKey", func(o *server.Options) error {
		if strings.ContainsAny(name, ": \t\r\n") {
			return fmt.Errorf("the option IdempotencyKey has %q; want only the name of a header or a field", name)
		}
		o.More = append(o.More, provider.Rules{Keys: []string{name}})
		return nil
	})
}
