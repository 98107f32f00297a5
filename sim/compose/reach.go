package compose

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// Addr returns the host and port at which the test and its clients reach a service, such as "db:5432". Of several TCP
// ports it takes the lowest, and prefers those that the compose file names.
func (s *Stack) Addr(service string) string {
	r := s.named([]string{service})[0]
	if r.login.Port != "" {
		return net.JoinHostPort(r.Name, r.login.Port)
	}
	if u := s.urlInSettings(r); u != nil && u.Port() != "" && !r.mayBeOwnCode() {
		return u.Host
	}
	return s.addrByPorts(r)
}

// URL returns what a client needs to connect to a service, with its user and password. That is a URL such as
// "postgres://shop:secret@db:5432/shop?sslmode=disable", or for MySQL and MariaDB a data source name. For a server
// that Terrella has no recipe of, it is the URL that another service has for it. Failing that, it is "http://" and
// [Stack.Addr].
func (s *Stack) URL(service string) string {
	r := s.named([]string{service})[0]
	if r.login.URL != nil {
		return r.login.URL(s.Addr(service))
	}
	if u := s.urlInSettings(r); u != nil && !r.mayBeOwnCode() {
		return u.String()
	}
	return cmp.Or(r.login.Scheme, "http") + "://" + s.Addr(service)
}

// addrByPorts chooses among the ports that a service has opened.
func (s *Stack) addrByPorts(r *running) string {
	var opened []hooks.Port
	for _, n := range r.nodes {
		opened = append(opened, hooks.OfHost(n.Net()).Ports().Ever...)
	}
	opened = slices.DeleteFunc(opened, func(p hooks.Port) bool { return p.UDP || p.Loopback && !r.OnHost })
	rank := func(p hooks.Port) int {
		const ports = 1 << 16
		switch {
		case slices.Contains(r.Promised, p.Number):
			return p.Number
		case slices.Contains(r.Served, p.Number):
			return p.Number + ports
		}
		return p.Number + 2*ports
	}
	if len(opened) == 0 {
		if len(r.Served) == 0 {
			s.world.Fatalf("compose: %s has no address: it names no port, and has opened none", r.Name)
		}
		opened = []hooks.Port{{Number: r.Served[0]}}
	}
	best, host := slices.MinFunc(opened, func(a, b hooks.Port) int { return rank(a) - rank(b) }), r.Name
	if best.Loopback {
		host = "localhost"
	}
	return net.JoinHostPort(host, strconv.Itoa(best.Number))
}

// urlInSettings returns the first URL among the variables of other services that leads to r, with r's name as its host.
// It returns nil if there is none.
func (s *Stack) urlInSettings(r *running) *url.URL {
	for _, other := range s.running {
		for _, v := range other.Env {
			_, value, _ := strings.Cut(v, "=")
			u, err := url.Parse(value)
			if err != nil || u.Scheme == "" || other == r {
				continue
			}
			if u.Hostname() == r.Name || slices.Contains(r.Aliases, u.Hostname()) {
				return u
			}
			i := slices.IndexFunc(r.Mappings, func(m stack.Mapping) bool { return strconv.Itoa(m.Published) == u.Port() })
			if i >= 0 && other.OnHost && (u.Hostname() == "localhost" || u.Hostname() == "127.0.0.1") {
				u.Host = net.JoinHostPort(r.Name, strconv.Itoa(r.Mappings[i].Port))
				return u
			}
		}
	}
	return nil
}
