package setup

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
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
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/cmd/terrella/internal/routes"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/requests"
	"github.com/terrella-go/terrella/internal/requests/explore"
	"github.com/terrella-go/terrella/internal/worker"
)

// Package routes only guesses. So init has package explore send each guess to the user's programs in a world without
// faults, and the test gets those requests that a handler has answered.

// A request is one that a program has answered.
type request struct {
	explore.Request
	home string // the server of the test's clients, for which a path is enough
}

func (r request) target() string {
	if r.Server == r.home {
		return r.Target
	}
	return r.Server + r.Target
}

// text returns the request as package workload reads it.
func (r request) text() string {
	own := r.Request.Request
	own.Target = r.target()
	return own.String()
}

// Line returns the request as an element of workload.Requests.
func (r request) Line() string {
	line := goString(r.text()) + ","
	switch {
	case !r.Works():
		return fmt.Sprintf("// %s // gets status %d even without faults", line, r.Status)
	case r.Diverted:
		return line + " // is redirected to another page"
	case !r.Accepted():
		return fmt.Sprintf("%s // gets status %d", line, r.Status)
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

// Submit returns the call of a request that could carry a job. A registration is the last choice.
func (s *stackTest) Submit() string {
	var best request
	best.Method, best.Target, best.Body = http.MethodPost, "/things", `{"name":"$value"}`
	worth := func(r request) (n int) {
		if r.Accepted() {
			n += 2
		}
		if r.Status != 0 && !slices.ContainsFunc(s.Login, func(step request) bool { return step.Target == r.Target }) {
			n++
		}
		return n
	}
	for _, r := range slices.Backward(s.Requests) {
		carries := r.Method == http.MethodPost && strings.Contains(r.Body, "$value") &&
			!strings.Contains(r.text(), requests.UUID) // the name of a job is no UUID
		if r.Name = ""; carries && requests.Needs(r.text()) == nil && worth(r) >= worth(best) {
			best = r
		}
	}
	withJob := func(text string) string {
		parts := strings.Split(strings.ReplaceAll(text, "$number", "1"), "$value")
		for i := range parts {
			parts[i] = goString(parts[i])
		}
		return strings.Join(parts, "+job+")
	}
	if best.Header != nil {
		return fmt.Sprintf("c.Send(ctx, %s)", withJob(best.text()))
	}
	return fmt.Sprintf("c.Do(ctx, %q, %q, %s, nil)", best.Method, best.target(), withJob(best.Body))
}

// Step returns the request as an argument of Send.
func (r request) Step() string { return goString(r.text()) + "," }

// SetHeader returns the statement that gives a client the header of its session, or "" if it needs none.
func (s *stackTest) SetHeader() string {
	if name, value, ok := strings.Cut(s.loginHeader, ": "); ok {
		return fmt.Sprintf("c.Header.Set(%q, %q)", name, value)
	}
	return ""
}

// Writes reports whether the programs have accepted a request that writes.
func (s *stackTest) Writes() bool {
	return slices.ContainsFunc(s.Requests, request.Writes)
}

const largestSource = 4 << 20

var (
	mayBeOpenAPI = regexp.MustCompile(`(?i)(openapi|swagger|api|spec).*\.(json|ya?ml)$`)
	saysOpenAPI  = regexp.MustCompile(`(?m)(^|[{,]|^\x{feff})\s*["']?(openapi|swagger)["']?\s*:\s*["']?[23]`)
)

// guessRequests reads the repository. Its Go source counts only if the routes of its OpenAPI files accept no write.
func (s *stackTest) guessRequests(to io.Writer, servers []string) explore.Guesses {
	code := make(map[string][]byte)
	var described []routes.Route
	var documents [][]byte
	tree.Walk(s.Top, 8, func(name string) {
		isCode := path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go")
		if !isCode && !mayBeOpenAPI.MatchString(name) || strings.Contains("/"+name, "/.") {
			return
		}
		file := filepath.Join(s.Top, name)
		text, err := outside.ReadFile(file, largestSource)
		if err == nil && !isCode {
			text, err = outside.Text(text)
		}
		if isCode {
			code[name] = text
		} else if err == nil && saysOpenAPI.Match(text) {
			documents = append(documents, text)
			more, err := readOpenAPI(file, text)
			if described = append(described, more...); err != nil {
				fmt.Fprintf(to, "%s can't be read as OpenAPI: %s\n", planner.Shown(file), outside.Line(err.Error()))
			}
		}
	})
	return explore.Guesses{
		Servers: servers, Recorded: s.recorded, Usual: usual,
		Sources: [][]routes.Route{described, routes.FromSource(code)},
		Headers: routes.Headers(slices.AppendSeq(documents, maps.Values(code))...),
	}
}

func readOpenAPI(file string, text []byte) (_ []routes.Route, err error) {
	if path.Ext(file) != ".json" {
		if text, err = throughReader("-yaml", string(text)); err != nil {
			return nil, err
		}
	}
	return routes.FromOpenAPI(file, text)
}

// throughReader returns the JSON that the reader of compose files makes of a text. That program has the libraries for
// YAML and for the shell, which the main module lacks.
func throughReader(flag, text string) ([]byte, error) {
	reader, err := ownTool("sim/compose/reader", "reads compose files")
	if err != nil {
		return nil, err
	}
	cmd, said := exec.Command(reader, flag), new(strings.Builder)
	cmd.Stdin, cmd.Stderr = strings.NewReader(text), said
	out, err := cmd.Output()
	if err != nil {
		return nil, errors.New(cmp.Or(strings.TrimSpace(said.String()), err.Error()))
	}
	return out, nil
}

// A probe has the results of a world in which the guesses were tried.
type probe struct {
	explore.Findings
	transactions string // the error of the check for open transactions, as it is printed
}

// probe runs that world. If it fails, the probe has no results.
func (s *stackTest) probe(g explore.Guesses, try func() (*attempt, error)) (p probe, a *attempt, err error) {
	tmp, err := build.Temporary("init")
	if err != nil {
		return p, nil, err
	}
	defer os.RemoveAll(tmp)
	defer func() { s.Probe = "" }()
	s.Probe = filepath.Join(tmp, "guesses")
	text, _ := json.Marshal(g) // it has only texts
	if err := os.WriteFile(s.Probe, text, 0o600); err != nil {
		return p, nil, err
	}
	if a, err = try(); err != nil || !a.passed {
		return p, a, err
	}
	text, _ = outside.ReadFile(s.Probe+".answers", 16<<20)
	findings, transactions, _ := strings.Cut(string(text), "\n")
	p.transactions = transactions
	return p, a, json.Unmarshal([]byte(findings), &p.Findings)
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
	servers := serversOf(started.ran)
	if servers == nil && s.Plan.Database == "" {
		return nil
	}
	p, a, err := s.probe(s.guessRequests(to, servers), try)
	if err != nil {
		return err
	} else if !a.passed {
		fmt.Fprintf(to, "The test sends no requests, because trying them has ended the world: %s\n", a.headline())
		return nil
	}
	s.take(to, p.Findings)
	s.ChecksTransactions = s.Plan.Database != "" && p.transactions == "<nil>"
	if s.Plan.Database != "" && !s.ChecksTransactions {
		fmt.Fprintln(to, "The test does not look for open transactions, because that check fails even without faults:",
			outside.Line(p.transactions))
	}
	return s.dropFailingRequests(to, try)
}

// take gives the test its requests and its login, and warns of the secrets among them.
func (s *stackTest) take(to io.Writer, f explore.Findings) {
	if f.Requests == nil {
		return
	}
	own := func(all []explore.Request) (taken []request) {
		for _, r := range all {
			if taken = append(taken, request{r, f.Requests[0].Server}); r.Secrets != nil {
				fmt.Fprintf(to, "Warning: the test may have a secret of %s, in %s %s. "+
					"Look at %s before you commit it.\n", planner.Shown(r.File), r.Method,
					outside.Line(strings.Split(r.Target, "?")[0]), source.List(r.Secrets))
			}
		}
		return taken
	}
	s.Login, s.loginHeader, s.Requests = own(f.Session.Steps), f.Session.Header, own(f.Requests)
}

// usual are the requests of last resort, for a program whose routes come from another module.
var usual = []routes.Route{
	{Method: http.MethodGet, Paths: []string{"/"}},
	{Method: http.MethodGet, Paths: []string{"/health", "/healthz", "/readyz", "/ping"}},
}

// dropFailingRequests runs the test without a storm. A request that has worked once may fail when it is repeated.
func (s *stackTest) dropFailingRequests(to io.Writer, try func() (*attempt, error)) error {
	for slices.ContainsFunc(s.Requests, request.Works) {
		a, err := try()
		if err != nil || a.passed {
			return err
		} else if a.failure == nil {
			return fmt.Errorf("the test with its requests does not run:\n%s", outside.Lines(a.output))
		}
		i := slices.IndexFunc(s.Requests, func(r request) bool {
			return r.Works() && strings.Contains(a.failure.Message, " "+r.Method+" "+r.target()+" ")
		})
		if i < 0 || a.failure.Property != "no recovery" {
			fmt.Fprintf(to, "The test already fails without faults, and will show you why: %s\n", a.headline())
			return nil
		}
		s.Requests[i].Status = http.StatusInternalServerError
	}
	s.Requests = nil
	return nil
}
