package explore

// This file finds out how to log in. It tries the requests that carry a password, alone and in pairs, and each long
// text of the last answer as a token. With a login provider it also tries a token of that, and each route that leads
// there. The way that opens most of the protected routes wins.

import (
	"cmp"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A session says how a client logs in. It is empty if no login is needed, or none was found.
type session struct {
	// steps are sent in order, with the same $value.
	steps []Request
	// prelude has requests that the steps may need first, such as one that makes an organization.
	prelude []Request
	// header goes with each later request. It is "" if cookies are enough.
	header string
	// opened has the protected requests that work with it.
	opened []Request
	// refusals has what the second steps have got after an accepted first one, by their routes.
	refusals map[string]Request
}

// loginName is that of the last step.
const loginName = "login"

var carriesPassword = requests.CarriesPassword

// namesAccount matches the address or the name of a new user in a guess.
var namesAccount = regexp.MustCompile(`\$value@|\$number`).MatchString

// Limits of the search.
const maxWithPassword, maxTokens, maxProtected, minTokenLen = 8, 6, 6, 8

// findSession visits all routes without a login, and returns the best way to one.
func findSession(g Guesses, s System) *session {
	g.Routes = withEachLogin(g.Routes)
	e := newExplorer(g, s)
	defer e.close()
	e.keepsSession, e.session.refusals = true, make(map[string]Request)
	e.execAll()
	e.visit()
	best, protected := e.session, e.protectedRequests()
	consider := func(c *client, steps []Request, headers []string) {
		for _, header := range headers {
			if len(best.opened) == len(protected) {
				return
			}
			c.use(header)
			if opened := e.opened(c, protected); len(opened) > len(best.opened) {
				best.steps, best.header, best.opened = steps, header, opened
			}
		}
	}
	for _, steps := range slices.Concat(sequences(e.accounts()), e.waysToProvider()) {
		c := newClient(s)
		maps.Copy(c.answers, e.answers)
		if len(best.opened) < len(protected) && e.takeSteps(c, steps) {
			c.keepsSession = true
			consider(c, steps, e.credentials(c))
		}
		c.close()
	}
	if _, hasProvider := e.answers[providerName]; hasProvider {
		c := newClient(s)
		c.keepsSession = true
		maps.Copy(c.answers, e.answers)
		consider(c, nil, []string{ProviderCredential})
		c.close()
	}
	if best.opened == nil {
		consider(e.client, nil, e.givenCredentials())
	}
	best.prelude = e.preludeTo(best.steps)
	return best
}

// waysToProvider returns some GET requests that redirect to a login provider. Each is a login of one step.
func (e *explorer) waysToProvider() (all [][]Request) {
	const most = 4
	for _, l := range e.leads {
		if r := l.result(); r.offersLogin && r.Method == http.MethodGet && r.needs() == nil && len(all) < most {
			all = append(all, []Request{r})
		}
	}
	return all
}

// preludeTo returns the accepted requests that some steps refer to, and the user's earlier answers.
func (e *explorer) preludeTo(steps []Request) (all []Request) {
	for _, step := range steps {
		for _, s := range e.log {
			if s.Source == Answer && step.Source == Answer && s.Line < step.Line && !e.session.hasStep(s.Request) {
				all = withRequests(withRequests(all, e.producersOf(s.Request, nil)...), s.Request)
			}
		}
		all = withRequests(all, e.producersOf(step, nil)...)
	}
	return all
}

// withEachLogin makes a route of each form of a request with a password, since any of them may be a step.
func withEachLogin(routes []Route) (all []Route) {
	for _, route := range routes {
		var forms []Route
		if carriesPassword(route.Body) {
			forms, route.Fallbacks = route.Fallbacks, nil
		}
		all = append(append(all, route), forms...)
	}
	return all
}

// execAll runs the user's statements. Only the authenticated client's world looks at their errors.
func (e *explorer) execAll() {
	for _, sql := range e.SQL {
		_, _ = e.exec(sql)
	}
}

// accounts returns the requests that may register a user or log one in, the likeliest first.
func (e *explorer) accounts() (all []Request) {
	for _, l := range e.leads {
		r := l.result()
		r.Name = ""
		same := func(o Request) bool { return o.Target == r.Target && o.Body == r.Body }
		canComeFirst := r.Method == http.MethodPost && r.needs() == nil || r.Source == Answer
		if r.mayLogIn() && canComeFirst && !slices.ContainsFunc(all, same) {
			all = append(all, r)
		}
	}
	// A registration is accepted at once, and a login refuses an unknown account. Other answers make either less
	// likely.
	unlikelihood := func(r Request) int {
		if r.NeedsLogin() || r.Source >= Recorded {
			return 0
		}
		return int(r.rank())
	}
	slices.SortStableFunc(all, func(a, b Request) int { return unlikelihood(a) - unlikelihood(b) })
	return all[:min(len(all), maxWithPassword)]
}

// protectedRequests returns some protected requests: of the user's, of the other writes, and of the reads.
func (e *explorer) protectedRequests() []Request {
	var given, writes, reads []Request
	for _, l := range e.leads {
		r := l.result()
		r.Header = l.Header // a recorded token would take the place of the session's
		if r.HasErrors && r.Status < http.StatusBadRequest {
			r.mayLackLogin = true
		} else if r.rank() == invalid && !r.mayLogIn() && e.refusesWrongToken(r) {
			r.withoutToken = r.Status
		}
		switch {
		case !r.NeedsLogin() || r.mayLogIn() || r.Method == http.MethodDelete:
		case r.Method == http.MethodGet && r.needs() == nil:
			reads = append(reads, r)
		case r.Source >= Recorded:
			given = append(given, r)
		default:
			writes = append(writes, r)
		}
	}
	return slices.Concat(spread(reads, maxProtected), spread(given, maxProtected), spread(writes, maxProtected))
}

// refusesWrongToken reports whether a route asks for a login when it gets a wrong token. Some middleware takes a
// request without any token for a malformed one.
func (e *explorer) refusesWrongToken(r Request) bool {
	return slices.ContainsFunc(authorizations("wrong"), func(header string) bool {
		with := r
		with.Header = append(slices.Clip(r.Header), header)
		e.send(&with, e.newValue())
		return with.NeedsLogin()
	})
}

func authorizations(token string) []string {
	return []string{"Authorization: Bearer " + token, "Authorization: Token " + token, "Authorization: " + token}
}

// spread returns at most n of some requests, from all parts of the list.
func spread(all []Request, n int) (some []Request) {
	for i := range min(n, len(all)) {
		some = append(some, all[i*len(all)/min(n, len(all))])
	}
	return some
}

// sequences returns the pairs of some requests, and then each one alone. The user's own come first, and then those
// without a secret.
func sequences(accounts []Request) (all [][]Request) {
	for _, first := range accounts {
		for _, second := range accounts {
			// After the login to a real account, a guess might change its password.
			sameAccount := first.varies() == second.varies() && (first.Secrets == nil || second.Secrets != nil)
			sameRoute := first.Target == second.Target && Mutation(first.Body) == Mutation(second.Body)
			if sameAccount && !sameRoute && first.Status < http.StatusBadRequest && !first.HasErrors {
				all = append(all, []Request{first, second})
			}
		}
	}
	for _, only := range accounts {
		all = append(all, []Request{only})
	}
	given := func(steps []Request) int { return int(max(Example, min(steps[0].Source, steps[len(steps)-1].Source))) }
	secrets := func(steps []Request) int { return len(steps[0].Secrets) + len(steps[len(steps)-1].Secrets) }
	slices.SortStableFunc(all, func(a, b []Request) int { return cmp.Or(given(b)-given(a), secrets(a)-secrets(b)) })
	return all
}

// takeSteps reports whether all steps of a login succeed.
func (e *explorer) takeSteps(c *client, steps []Request) bool {
	value, last := e.newValue(), &steps[len(steps)-1]
	last.Name = loginName
	for _, step := range steps { // the form of a login may need a cookie that comes with its page
		for _, page := range e.producersOf(step, nil) {
			if page.Method == http.MethodGet {
				c.sendStep(&page, value)
			}
		}
	}
	if len(steps) > 1 {
		// The visit has made a fixed account already, so its registration may be refused now.
		if first := steps[0]; !c.sendStep(&first, value) && first.varies() {
			return false
		}
		e.execAll()
	}
	if !c.sendStep(last, value) {
		if key := last.key(); len(steps) > 1 && e.session.refusals[key].Method == "" {
			e.session.refusals[key] = *last
		}
		return false
	}
	e.execAll()
	return true
}

// givenCredentials returns the headers that an accepted request has needed although they are secret, such as the key
// of an API.
func (e *explorer) givenCredentials() (all []string) {
	for _, l := range e.leads {
		for _, line := range l.best.Header {
			mayBeNeeded := l.Source == Answer || !slices.Contains(l.Header, line) // an answer is sent whole
			if l.best.Accepted() && l.best.Secrets != nil && mayBeNeeded {
				all = append(all, line)
			}
		}
	}
	return distinct(all)
}

// describesResponse matches the standard headers that say nothing of the client.
var describesResponse = regexp.MustCompile(
	`^(Date|Expires|Last-Modified|Server|Vary|Cache-Control|Strict-Transport-Security|(Content|Access-Control)-.*)$`,
).MatchString

// credentials returns the headers that may show who a client is, after "" for its cookies alone.
func (e *explorer) credentials(c *client) []string {
	answer := c.answers[loginName]
	length := func(path string) int { text, _ := answer.Field(path); return len(text) }
	paths := slices.DeleteFunc(answer.Paths(), func(path string) bool {
		return length(path) < minTokenLen || describesResponse(path)
	})
	slices.SortStableFunc(paths, func(a, b string) int { return length(b) - length(a) })
	all := []string{""}
	if _, ok := answer.Field("Set-Cookie"); ok { // a jar would keep it for its path
		all = append(all, "Cookie: ${"+loginName+".Set-Cookie}")
	}
	for _, path := range paths[:min(len(paths), maxTokens)] {
		token := "${" + strings.TrimSuffix(loginName+"."+path, ".") + "}"
		all = append(all, authorizations(token)...)
		for _, name := range e.Headers {
			all = append(all, name+": "+token)
		}
	}
	return all
}

func (c *client) use(header string) {
	if c.header = nil; header != "" {
		c.header = []string{header}
	}
}

// opened returns the requests that are no longer refused to a client.
func (e *explorer) opened(c *client, protected []Request) (opened []Request) {
	for _, r := range protected {
		before := r.page
		isAnswered := c.send(&r, e.newValue()).status != 0
		isFormDone := r.Diverted && !r.onlyReads() && r.page != before && !r.offersLogin
		switch {
		case !isAnswered:
		case isFormDone, r.Accepted() && !r.NeedsLogin():
			opened = append(opened, r)
		case r.NeedsLogin():
		case !e.ignoresToken(c, r): // it has passed the login, and is refused for another reason
			opened = append(opened, r)
		}
	}
	return opened
}

// ignoresToken reports whether a request gets the same refusal if one character of the client's token is wrong. The
// server then objects to the form of that text, and has not taken it for a token.
func (e *explorer) ignoresToken(c *client, refused Request) bool {
	if requests.Needs(strings.Join(c.header, "")) == nil {
		return false
	}
	filled, err := c.answers.Fill(requests.Request{Header: c.header}, requests.Cookies(c.http, refused.Server))
	if err != nil {
		return false
	}
	forged := refused
	forged.Header = append(slices.Clip(refused.Header), withOneWrongCharacter(filled.Header[0]))
	c.send(&forged, e.newValue())
	return forged.Status == refused.Status && forged.HasErrors == refused.HasErrors
}

// withOneWrongCharacter keeps the form of a token. It spares the end, whose bits may be padding, and the attributes
// of a cookie.
func withOneWrongCharacter(header string) string {
	const spared = 3
	token, _, _ := strings.Cut(header, ";")
	text := []byte(header)
	for i := len(token) - spared - 1; i >= 0; i-- {
		for _, class := range []string{"09", "az", "AZ"} {
			switch first, last := class[0], class[1]; {
			case text[i] == first:
				text[i]++
			case first < text[i] && text[i] <= last:
				text[i] = first
			default:
				continue
			}
			return string(text)
		}
	}
	return header
}

// isLoggedIn reports whether a session still lasts, as far as a GET request can tell.
func (c *client) isLoggedIn(s *session) bool {
	if len(s.opened) == 0 || s.opened[0].Method != http.MethodGet || s.opened[0].needs() != nil {
		return true
	}
	protected := s.opened[0]
	c.send(&protected, loginValue)
	return !protected.NeedsLogin()
}

// hasStep reports whether a request has the route of a step.
func (s *session) hasStep(r Request) bool {
	return slices.ContainsFunc(s.steps, func(step Request) bool { return step.key() == r.key() })
}

// onlyLogsIn reports whether a request is a step of the session that fails without the others, or is for its account.
func (s *session) onlyLogsIn(r Request) bool {
	return (!r.Accepted() || r.Secrets != nil || !r.varies()) && s.hasStep(r)
}

// isShared reports whether all clients log in to one account.
func (s *session) isShared() bool {
	return s.steps != nil && !slices.ContainsFunc(s.steps, Request.varies)
}

// withoutPasswords leaves out the guesses that might change the password of such an account, and so lock all clients
// out.
func withoutPasswords(routes []Route) []Route {
	return slices.DeleteFunc(slices.Clone(routes), func(r Route) bool {
		bodies := r.Body + strings.Join(r.Fuller, "")
		makesAccount := r.Method == http.MethodPost && namesAccount(bodies)
		return r.Source < Recorded && carriesPassword(bodies) && !makesAccount
	})
}
