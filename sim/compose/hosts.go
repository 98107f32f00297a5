package compose

import (
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// This file finds the hosts in the settings of a service that no other one answers to.

const hostName, portNumber = `([a-zA-Z0-9][\w.-]*)`, `(?::([0-9]{2,5}))`

var (
	// inAddress matches a host in a URL, in a data source name of MySQL or PostgreSQL, or before a port.
	inAddress = regexp.MustCompile(`://(?:[^/\s]*@)?` + hostName + portNumber + `?|` +
		`@tcp\(` + hostName + portNumber + `?|` +
		`(?:^|\s)host=` + hostName + `()|(?:^|[,=])` + hostName + portNumber + `(?:,|$)`)
	// aHost matches a variable that holds nothing but a host.
	aHost = regexp.MustCompile(`(?i)^\w*HOST(?:NAME)?=` + hostName + `()$`)
)

// hostsIn returns those that a text names. Each has its port, or 0.
func hostsIn(pattern *regexp.Regexp, text string, each func(host string, port int)) {
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		for i := 1; i < len(m); i += 2 {
			if port, _ := strconv.Atoi(m[i+1]); strings.Trim(m[i], "0123456789") != "" {
				each(m[i], port)
			}
		}
	}
}

// strangers returns the hosts that a program could not reach.
func (s *Stack) strangers(of *service, settings []string, commands []stackplan.Command) (all []stackplan.Host) {
	known := secrets.NewSet(slices.Concat(s.project.settings, settings), nil)
	find := func(setting, value string) func(string, int) {
		return func(host string, port int) {
			h := stackplan.Host{Name: host, Setting: setting}
			address, err := netip.ParseAddr(host)
			switch {
			case host == "localhost" || address.IsLoopback():
				if h.Meant = s.serviceAt(port); of.OnHost || h.Meant == "" || slices.Contains(of.Served, port) {
					return
				}
				h.Mended = known.Mask(strings.Replace(value, host, h.Meant, 1))
			case err == nil, s.answersTo(host, of):
				return
			}
			if !slices.ContainsFunc(all, func(o stackplan.Host) bool { return o.Name == host && o.Meant == h.Meant }) {
				all = append(all, h)
			}
		}
	}
	for _, v := range settings {
		if name, value, _ := strings.Cut(v, "="); name != "GOPROXY" && name != "HOSTNAME" {
			hostsIn(inAddress, value, find(name, value))
			// The port of DB_HOST is that in DB_PORT.
			hostsIn(aHost, v, func(host string, port int) {
				for _, other := range settings {
					if number, ok := strings.CutPrefix(other, strings.Replace(name, "HOST", "PORT", 1)+"="); ok {
						port, _ = strconv.Atoi(number)
					}
				}
				find(name, value)(host, port)
			})
		}
	}
	for _, c := range commands {
		for _, arg := range c.Args[1:] {
			hostsIn(inAddress, arg, find("", arg))
		}
	}
	return all
}

// answersTo reports whether a name leads anywhere, as a service sees it.
func (s *Stack) answersTo(host string, of *service) bool {
	is := func(name string) bool { return strings.EqualFold(name, host) }
	return is("host.docker.internal") ||
		slices.ContainsFunc(strings.Fields(strings.Join(of.Hosts, " ")), is) ||
		slices.ContainsFunc(s.choice.chosen, func(other *service) bool {
			return other.isCalled(strings.ToLower(host)) || is(other.Name) || slices.ContainsFunc(other.Aliases, is)
		})
}

// serviceAt returns the server that has a port, or "".
func (s *Stack) serviceAt(port int) string {
	for _, other := range s.choice.chosen {
		if other.server != nil && (other.login.Port == strconv.Itoa(port) || slices.Contains(other.Served, port)) {
			return other.Name
		}
	}
	return ""
}
