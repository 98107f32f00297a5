package services

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/authority"
	"github.com/terrella-go/terrella/sim/services/internal/provider"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// API adds a node that plays somebody else's service, and returns when that listens. The address is a URL without a
// path, such as "https://api.payments.example". The node has the name of the host, and faults reach it like any
// other. All nodes trust its certificate, and so does the test's function.
//
// A crash may stop the handler at any point. What it keeps in the test's variables outlives the crash. To
// rule crashes out, call [sim.Node.MarkExternal]. Sweeps then also have the node refuse requests with 429 and 503.
// Most tests need no handler, and use [Fake].
func API(w *sim.World, address string, handler http.Handler) *sim.Node {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" ||
		u.User != nil || u.RequestURI() != "/" || u.Fragment != "" {
		w.Fatalf(`services: the address of an API is %q; want one such as "https://api.payments.example"`, address)
	}
	if handler == nil {
		w.Fatalf("services: the API at %s has no handler; for one that accepts each request, call services.Fake",
			address)
	}
	return startAPI(w, u.Hostname(), u, &provider.API{Host: u.Hostname(), Handler: handler})
}

// startAPI adds a node that serves an API at an address, and returns when it listens. Without a scheme, it takes both
// HTTP and HTTPS.
func startAPI(w *sim.World, name string, address *url.URL, api *provider.API) *sim.Node {
	var certificate *authority.Certificate
	if address.Scheme != "http" {
		certificate = authority.Certify(address.Hostname())
		control.OfWorld(w).Trust(authority.PEM)
	}
	listens := server.NewEvent()
	n := w.Node(name, func(ctx context.Context, _ *sim.Node) error {
		listeners, err := listen(portsAt(address, 80, 443))
		if err != nil {
			return err
		}
		listens.Occur()
		web := &http.Server{Handler: api}
		defer context.AfterFunc(ctx, func() { web.Close() })()
		switch address.Scheme {
		case "http":
			return web.Serve(listeners[0])
		case "https":
			web.TLSConfig = certificate.ServerConfig()
			return web.ServeTLS(listeners[0], "", "")
		}
		return provider.ServeWithOptionalTLS(web, listeners, certificate.ServerConfig())
	})
	api.Delivered = control.OfNode(n).NoteDelivery
	control.OfNode(n).SetStorage(control.Storage{
		Outside: true, API: api, Open: func(any, bool) control.Store { return api },
	})
	if !listens.Await() {
		w.Fatalf("services: the API at %s does not listen after %v", address.Host, server.Patience)
	}
	return n
}

func listen(ports []int) (all []net.Listener, _ error) {
	for _, port := range ports {
		l, err := net.Listen("tcp", fmt.Sprint(":", port))
		if err != nil {
			return nil, err
		}
		all = append(all, l)
	}
	return all, nil
}
