package firsttest

// This file gives the test a fake for each outside host that its programs call. A world only sees that a name is looked
// up in vain. So each host first gets the fake of an API, and the next world shows whether it needs another.

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

// A fake is a line of the test that plays an outside host. It is stored in answers.json.
type fake struct {
	// Func is Fake, SMTP or OIDC, of package services. Options are its further arguments, as Go code.
	Func    string   `json:"Func"`
	Address string   `json:"Address"`
	Options []string `json:"Options,omitempty"`
	// Given says that the user has written it, and Called that a program has used it.
	Given  bool `json:"Given,omitempty"`
	Called bool `json:"Called,omitempty"`

	emptyResponses []string // the routes to which it has responded with an empty object
}

// String returns the fake as Go code.
func (f fake) String() string {
	arguments := append([]string{"w", strconv.Quote(f.Address)}, f.Options...)
	return "services." + f.Func + "(" + strings.Join(arguments, ", ") + ")"
}

func (f fake) host() string {
	_, rest, hasScheme := strings.Cut(f.Address, "://")
	if !hasScheme {
		rest = f.Address
	}
	u, err := url.Parse("//" + rest)
	if err != nil {
		return f.Address
	}
	if u.Hostname() == "localhost" || u.Hostname() == "host.docker.internal" { // each port may have a fake
		return u.Host
	}
	return strings.ToLower(u.Hostname())
}

var errNoFake = errors.New(`want a call such as services.Fake(w, "api.example"), services.SMTP(w, "smtp.example") ` +
	`or services.OIDC(w, "https://login.example"), whose options have only texts and numbers`)

// parseFake reads an argument of --with.
func parseFake(text string) (fake, error) {
	expression, err := parser.ParseExpr(text)
	if err != nil {
		return fake{}, errNoFake
	}
	name, arguments := callOfServices(expression, "Fake", "SMTP", "OIDC")
	if name == "" || len(arguments) < 2 || types.ExprString(arguments[0]) != "w" {
		return fake{}, errNoFake
	}
	f := fake{Func: name, Given: true}
	address, isLiteral := arguments[1].(*ast.BasicLit)
	if !isLiteral || address.Kind != token.STRING {
		return fake{}, errNoFake
	}
	f.Address, _ = strconv.Unquote(address.Value) // the parser has checked it
	for _, option := range arguments[2:] {
		name, values := callOfServices(option, "Response", "ReadOnly", "Writes", "IdempotencyKey", "Claims")
		isCode := func(value ast.Expr) bool {
			_, isLiteral := value.(*ast.BasicLit)
			return !isLiteral
		}
		if name == "" || slices.ContainsFunc(values, isCode) {
			return fake{}, errNoFake
		}
		f.Options = append(f.Options, text[option.Pos()-1:option.End()-1])
	}
	return f, nil
}

// callOfServices returns the name and the arguments of a call of one of some functions of package services. For any
// other expression the name is "".
func callOfServices(e ast.Expr, names ...string) (name string, arguments []ast.Expr) {
	call, isCall := e.(*ast.CallExpr)
	if !isCall {
		return "", nil
	}
	name, ok := strings.CutPrefix(types.ExprString(call.Fun), "services.")
	if !ok || !slices.Contains(names, name) {
		return "", nil
	}
	return name, call.Args
}

// withFakes returns some fakes and some more. One takes the place of an earlier one for its host.
func withFakes(all []fake, more ...fake) []fake {
	all = slices.Clone(all)
	for _, f := range more {
		if i := indexOfHost(all, f.host()); i >= 0 {
			all[i] = f
		} else {
			all = append(all, f)
		}
	}
	return all
}

func indexOfHost(all []fake, host string) int {
	return slices.IndexFunc(all, func(f fake) bool { return f.host() == host })
}

// addFakes adds or changes the fakes that some worlds call for, and reports whether it has done so.
func (s *stackTest) addFakes(to io.Writer, hosts []worker.OutsideHost) (changed bool) {
	s.fakes = slices.Clone(s.fakes)
	for _, h := range hosts {
		if i := indexOfHost(s.fakes, h.Name); i >= 0 {
			f := &s.fakes[i]
			f.Called = f.Called || h.Called
			routes := slices.Concat(f.emptyResponses, h.EmptyResponses)
			slices.Sort(routes)
			f.emptyResponses = slices.Compact(routes)
		}
	}
	for _, h := range hosts {
		if f, why := s.fakeFor(h); why != "" {
			gets := f.String()
			if i := indexOfHost(s.fakes, f.host()); i >= 0 {
				gets += " in place of " + s.fakes[i].String()
			}
			s.fakes, changed = withFakes(s.fakes, f), true
			fmt.Fprintf(to, "The test gets %s, because %s.\n", outside.Line(gets), why)
		}
	}
	return changed
}

// mailPorts are the usual ports of SMTP. By default, services.SMTP opens the first four.
var mailPorts = []int{25, 465, 587, 2525, 1025, 2587}

// fakeFor returns a better fake for a host, with the reason. That is "" if the test can stay as it is.
func (s *stackTest) fakeFor(h worker.OutsideHost) (_ fake, why string) {
	first := fake{Func: "Fake", Address: h.Name}
	i := indexOfHost(s.fakes, h.Name)
	if i < 0 && h.Unknown && !slices.Contains(s.unserved, h.Name) {
		return first, "a program calls that host"
	}
	if i < 0 || s.fakes[i].Given || s.fakes[i].Func != "Fake" {
		return fake{}, ""
	}
	if h.Issuer != "" {
		login := fake{Func: "OIDC", Address: h.Issuer, Called: true}
		if h.Audiences != nil {
			claims, _ := json.Marshal(map[string][]string{"aud": h.Audiences}) // they are texts
			login.Options = []string{"services.Claims(" + goString(string(claims)) + ")"}
		}
		return login, "a program expects a login provider there"
	}
	if s.fakes[i].Called || h.ClosedPorts == nil || s.fakes[i].Address != h.Name {
		return fake{}, ""
	}
	port := h.ClosedPorts[0]
	withPort := fmt.Sprint(h.Name, ":", port)
	why = fmt.Sprint("a program calls port ", port, " there")
	switch at := slices.Index(mailPorts, port); {
	case at < 0:
		return fake{Func: "Fake", Address: withPort}, why
	case at < 4:
		return fake{Func: "SMTP", Address: h.Name}, why
	}
	return fake{Func: "SMTP", Address: withPort}, why
}

// dropUnusedFakes takes out the fakes that init has guessed, and that no program has been able to talk to.
func (s *stackTest) dropUnusedFakes() {
	s.fakes = slices.DeleteFunc(slices.Clone(s.fakes), func(f fake) bool {
		if !f.Given && !f.Called {
			s.unserved = append(s.unserved, f.host())
		}
		return !f.Given && !f.Called
	})
}

// otherIssuers returns guesses that may mend a start. Some providers end their issuer with a slash, which a request for
// their discovery document does not show.
func (s *stackTest) otherIssuers() (all []func() string) {
	for _, f := range s.fakes {
		if f.Func == "OIDC" && !f.Given && !strings.HasSuffix(f.Address, "/") {
			all = append(all, func() string {
				f.Address += "/"
				s.fakes = withFakes(s.fakes, f)
				return "The issuer of the login provider is " + outside.Line(f.Address) + ", with a slash at its end."
			})
		}
	}
	return all
}

// Fakes returns their lines. The first login provider has a variable if the test asks it for a token.
func (s *stackTest) Fakes() (lines []string) {
	usesToken := slices.ContainsFunc(s.found.Setup, func(step explore.Step) bool {
		return step.Credential == explore.ProviderCredential
	})
	return s.fakeLines(usesToken && s.found.Requests != nil)
}

// FakesOfProbe is like Fakes for the probe, which always gets that variable.
func (s *stackTest) FakesOfProbe() []string { return s.fakeLines(true) }

// HasLogin reports whether one of the fakes is a login provider.
func (s *stackTest) HasLogin() bool {
	return slices.ContainsFunc(s.fakes, func(f fake) bool { return f.Func == "OIDC" })
}

func (s *stackTest) fakeLines(namesLogin bool) (lines []string) {
	for _, f := range s.fakes {
		line := f.String()
		if f.Func == "OIDC" && namesLogin {
			line, namesLogin = "login := "+line, false
		}
		lines = append(lines, line)
	}
	return lines
}

// showFakes says what the fakes lack. command is the command line of init, without further flags.
func (s *stackTest) showFakes(to io.Writer, command string) {
	if s.unserved != nil {
		printParagraphs(to, "Warning: these hosts have no fake, because no program has spoken HTTP or SMTP with them: "+
			source.List(s.unserved)+".")
	}
	for _, f := range s.fakes {
		if f.emptyResponses == nil {
			continue
		}
		printParagraphs(to, fmt.Sprintf(
			"%s responds to %s with an empty JSON object. If your program needs more, give a sample:",
			f.host(), source.Some(f.emptyResponses, 6)))
		sample := fmt.Sprintf("services.Response(%q, 200, `{\"id\": \"$value\"}`)", f.emptyResponses[0])
		f.Options = append(slices.Clip(f.Options), sample)
		fmt.Fprintf(to, "  %s --with %s\n", command, shell.Quote(outside.Line(f.String())))
	}
}
