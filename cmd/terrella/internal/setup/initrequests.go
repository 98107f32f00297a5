package setup

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/routes"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/worker"
)

// Package routes only guesses. So init sends each guess to each port of the user's programs in a world without faults,
// and the test gets those requests that a handler has answered.

// A request is one that a program has answered.
type request struct {
	routes.Route
	server, path string // such as "http://api:8080" and "/orders"
	status       int
	home         string // the server of the test's clients, for which a path is enough
}

// works reports whether the request may be in the test. One that fails without faults would fail each world.
func (r request) works() bool { return r.status < http.StatusInternalServerError }

func (r request) accepted() bool { return r.status < http.StatusBadRequest }

func (r request) target() string {
	if r.server == r.home {
		return r.path
	}
	return r.server + r.path
}

// Line returns the request as an element of workload.Requests.
func (r request) Line() string {
	line := goString(strings.TrimSpace(r.Method+" "+r.target()+" "+r.Body)) + ","
	switch {
	case !r.works():
		return fmt.Sprintf("// %s // gets status %d even without faults", line, r.status)
	case !r.accepted():
		return fmt.Sprintf("%s // gets status %d", line, r.status)
	}
	return line
}

func goString(text string) string {
	if strings.Contains(text, `"`) && strconv.CanBackquote(text) {
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}

// Server returns the expression for the server of the test's clients.
func (s *stackTest) Server() string { return strconv.Quote(s.Requests[0].home) }

// Submit returns the arguments of a request that could carry a job, without the context and the answer.
func (s *stackTest) Submit() string {
	best := request{Route: routes.Route{Method: http.MethodPost, Body: `{"name":"$value"}`}, path: "/things"}
	for _, r := range slices.Backward(s.Requests) {
		if r.Method == http.MethodPost && strings.Contains(r.Body, "$value") && (r.accepted() || best.status == 0 || !best.accepted()) {
			best = r
		}
	}
	parts := strings.Split(strings.ReplaceAll(best.Body, "$number", "1"), "$value")
	for i := range parts {
		parts[i] = goString(parts[i])
	}
	return fmt.Sprintf("%q, %q, %s", best.Method, best.target(), strings.Join(parts, "+job+"))
}

// Limits keep init quick in a large repository, and its test short.
const (
	largestSource = 4 << 20
	mostQuestions = 6000
	mostRequests  = 24
)

var (
	mayBeOpenAPI = regexp.MustCompile(`(?i)(openapi|swagger|api|spec).*\.(json|ya?ml)$`)
	saysOpenAPI  = regexp.MustCompile(`(?m)(^|[{,]|^\x{feff})\s*["']?(openapi|swagger)["']?\s*:\s*["']?[23]`)
)

// findRoutes returns the routes of the repository's OpenAPI files, and then those of its Go files.
func (s *stackTest) findRoutes(to io.Writer) (described, found []routes.Route) {
	code := make(map[string][]byte)
	tree.Walk(s.top, 8, func(name string) {
		isCode := path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go")
		if !isCode && !mayBeOpenAPI.MatchString(name) || strings.Contains("/"+name, "/.") {
			return
		}
		file := filepath.Join(s.top, name)
		text, err := outside.ReadFile(file, largestSource)
		if err == nil && !isCode {
			text, err = outside.Text(text)
		}
		if isCode {
			code[name] = text
		} else if err == nil && saysOpenAPI.Match(text) {
			more, err := readOpenAPI(file, text)
			if described = append(described, more...); err != nil {
				fmt.Fprintf(to, "%s can't be read as OpenAPI: %s\n", shown(file), outside.Line(err.Error()))
			}
		}
	})
	return described, routes.FromSource(code)
}

func readOpenAPI(file string, text []byte) ([]routes.Route, error) {
	if path.Ext(file) != ".json" { // the main module has no library for YAML
		reader, err := ownTool("sim/compose/reader", "reads compose files")
		if err != nil {
			return nil, err
		}
		cmd, said := exec.Command(reader, "-yaml"), new(strings.Builder)
		cmd.Stdin, cmd.Stderr = strings.NewReader(string(text)), said
		if text, err = cmd.Output(); err != nil {
			return nil, fmt.Errorf("%s", cmp.Or(strings.TrimSpace(said.String()), err.Error()))
		}
	}
	return routes.FromOpenAPI(file, text)
}

// An answer is what a program has said to a request.
type answer struct {
	status int    // 0 for none
	text   string // a hash, without the request's path
}

// A probe has the questions for one world, and then their answers.
type probe struct {
	questions []string // a method, a URL, a space and a body
	answers   map[string]answer
	// transactions is the error of the check for open transactions, as it is printed.
	transactions string
}

// nowhere is a path that no program has. The answer to it tells how a program says so.
const nowhere = "/no-such-route"

func question(method, server, path, body string) string {
	return method + " " + server + path + " " + body
}

// newProbe asks for the first guesses of all routes before it asks for their second ones.
func newProbe(servers []string, all []routes.Route) *probe {
	p, asked := &probe{answers: make(map[string]answer)}, make(map[string]bool)
	ask := func(method, path, body string) {
		for _, server := range servers {
			if q := question(method, server, path, body); !asked[q] && len(p.questions) < mostQuestions && !strings.ContainsAny(q, "\r\n") {
				p.questions, asked[q] = append(p.questions, q), true
			}
		}
	}
	for guess, more := 0, true; more; guess++ {
		more = false
		for _, r := range all {
			if guess < len(r.Paths) {
				ask(r.Method, nowhere, "")
				ask(r.Method, r.Paths[guess], r.Body)
				more = true
			}
		}
	}
	return p
}

// run asks the questions. If the world fails meanwhile, they have no answers.
func (p *probe) run(s *stackTest, try func() (*attempt, error)) (*attempt, error) {
	tmp, err := build.Temporary("init")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	defer func() { s.Probe = "" }()
	s.Probe = filepath.Join(tmp, "questions")
	if err := os.WriteFile(s.Probe, []byte(strings.Join(append(p.questions, ""), "\n")), 0o600); err != nil {
		return nil, err
	}
	a, err := try()
	text, _ := outside.ReadFile(s.Probe+".answers", 16<<20)
	for i, line := range strings.Split(string(text), "\n") {
		if first, rest, _ := strings.Cut(line, " "); i < len(p.questions) {
			status, _ := strconv.Atoi(first)
			p.answers[p.questions[i]] = answer{status, rest}
		}
		if said, ok := strings.CutPrefix(line, "transactions "); ok {
			p.transactions = said
		}
	}
	return a, err
}

// answered returns the best guess of each route that one of the servers has.
func (p *probe) answered(servers []string, all []routes.Route) (found []request) {
	// A program answers a path that it lacks as it answers nowhere. But a handler may say the same of a thing that it
	// lacks, and middleware of a missing login. Such routes count only where nothing better is known.
	var doubtful []request
	for _, route := range all {
		var best, guess request
		for _, path := range route.Paths {
			for _, server := range servers {
				got, none := p.answers[question(route.Method, server, path, route.Body)], p.answers[question(route.Method, server, nowhere, "")]
				r := request{Route: route, server: server, path: path, status: got.status}
				switch isRedirect := got.status/100 == 3; {
				case got.status == 0, got.status == http.StatusMethodNotAllowed, got.status == http.StatusNotImplemented, isRedirect:
				case got == none || got.status == none.status && !r.accepted():
					if guess.status == 0 && (route.HasParameter && got != none || got.status/100 == 4 && got.status != http.StatusNotFound) {
						guess = r
					}
				case best.status == 0 || rank(r) < rank(best):
					best = r
				}
			}
		}
		if best.status != 0 {
			found = append(found, best)
		} else if guess.status != 0 {
			doubtful = append(doubtful, guess)
		}
	}
	sure := len(found)
	for _, r := range doubtful {
		if r.status == http.StatusNotFound || sure == 0 && r.status != http.StatusBadRequest {
			found = append(found, r)
		}
	}
	return found
}

// rank is the lower, the more of a program a request probably reaches.
func rank(r request) int {
	switch {
	case r.accepted():
		return 0
	case r.status == http.StatusNotFound || r.status == http.StatusConflict:
		return 1
	case r.status == http.StatusUnauthorized || r.status == http.StatusForbidden:
		return 3
	case r.works():
		return 2
	}
	return 4
}

// choose returns the requests of the test: the best ones, each once, and few that are refused.
func choose(all []request) (chosen []request) {
	const mostRefused = 6
	slices.SortStableFunc(all, func(a, b request) int { return rank(a) - rank(b) })
	refused := make(map[int]int)
	for _, r := range all {
		same := func(o request) bool { return o.Method == r.Method && o.server == r.server && o.path == r.path }
		if slices.ContainsFunc(chosen, same) || len(chosen) >= mostRequests || rank(r) > 1 && refused[rank(r)] >= mostRefused {
			continue
		}
		r.home = all[0].server
		chosen, refused[rank(r)] = append(chosen, r), refused[rank(r)]+1
	}
	if len(chosen) == 0 || !chosen[0].works() {
		return nil
	}
	return chosen
}

// serversOf returns the URLs of all ports of the user's programs.
func serversOf(ran worker.ServiceCounts) (servers []string) {
	for _, service := range ran {
		for _, addr := range service.Addrs {
			if slices.ContainsFunc(service.Runs, isLocal) && !slices.Contains(servers, "http://"+addr) {
				servers = append(servers, "http://"+addr)
			}
		}
	}
	return servers
}

// addRequests gives the test its requests, and the check of transactions. The attempt is that in which the programs have
// started.
func (s *stackTest) addRequests(to io.Writer, started *attempt, try func() (*attempt, error)) error {
	if started.stack != nil {
		s.Database = started.stack.Database
	}
	servers := serversOf(started.ran)
	if servers == nil && s.Database == "" {
		return nil
	}
	described, found := s.findRoutes(to)
	p := newProbe(servers, slices.Concat(described, found, usual))
	a, err := p.run(s, try)
	if err != nil {
		return err
	} else if !a.passed {
		fmt.Fprintf(to, "The test sends no requests, because trying them has ended the world: %s\n", a.headline())
		return nil
	}
	// The source is only read where no document tells of the running programs.
	for _, all := range [][]routes.Route{described, found, usual} {
		if s.Requests = choose(p.answered(servers, all)); s.Requests != nil {
			break
		}
	}
	s.ChecksTransactions = s.Database != "" && p.transactions == "<nil>"
	if s.Database != "" && !s.ChecksTransactions {
		fmt.Fprintln(to, "The test does not look for open transactions, because that check fails even without faults:",
			outside.Line(p.transactions))
	}
	return s.dropFailingRequests(to, try)
}

// usual are the requests of last resort, for a program whose routes come from another module.
var usual = []routes.Route{
	{Method: http.MethodGet, Paths: []string{"/"}},
	{Method: http.MethodGet, Paths: []string{"/health", "/healthz", "/readyz", "/ping"}},
}

// dropFailingRequests runs the test without a storm. A request that has worked once may fail when it is repeated.
func (s *stackTest) dropFailingRequests(to io.Writer, try func() (*attempt, error)) error {
	for slices.ContainsFunc(s.Requests, request.works) {
		a, err := try()
		if err != nil || a.passed {
			return err
		} else if a.failure == nil {
			return fmt.Errorf("the test with its requests does not run:\n%s", outside.Lines(a.output))
		}
		i := slices.IndexFunc(s.Requests, func(r request) bool {
			return r.works() && strings.Contains(a.failure.Message, " "+r.Method+" "+r.target()+" ")
		})
		if i < 0 || a.failure.Property != "no recovery" {
			fmt.Fprintf(to, "The test already fails without faults, and will show you why: %s\n", a.headline())
			return nil
		}
		s.Requests[i].status = http.StatusInternalServerError
	}
	s.Requests = nil
	return nil
}
