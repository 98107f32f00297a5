package generated

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// A loginDesign says how a service knows its user. The zero value is a service without a login.
type loginDesign struct {
	carrier tokenCarrier
	storage sessionStorage
	// redirects says that a client without a session is sent to the login, instead of getting 401.
	redirects bool
}

// A tokenCarrier is the part of a request that has the token of its session.
type tokenCarrier string

const (
	noLogin     tokenCarrier = ""
	bearerToken tokenCarrier = "a bearer token"
	cookieToken tokenCarrier = "a cookie"
)

const (
	loginPath  = "/login"
	cookieName = "session"
	userName   = "ann"
	password   = "secret"
)

var errLoggedOut = errors.New("the client is not logged in")

func drawLogin(random *rand.Rand) loginDesign {
	carrier := oneOf(random, noLogin, bearerToken, cookieToken)
	if carrier == noLogin {
		return loginDesign{}
	}
	return loginDesign{
		carrier:   carrier,
		storage:   oneOf(random, inMemory, inDatabase, inSignedToken),
		redirects: oneOf(random, false, true),
	}
}

func (l loginDesign) String() string {
	refusal := "401"
	if l.redirects {
		refusal = "a redirect"
	}
	return fmt.Sprintf("login with %s for %s or else %s", l.carrier, l.storage, refusal)
}

// connect is the function for System.Connect.
func (l loginDesign) connect(ctx context.Context, n *sim.Node, server string) (*workload.HTTP, error) {
	c, err := workload.ConnectHTTP(ctx, n, server)
	if err != nil {
		return nil, err
	}
	if l.carrier == noLogin {
		return c, nil
	}
	err = c.Send(ctx, fmt.Sprintf(`login = POST %s {"name": %q, "password": %q}`, loginPath, userName, password))
	if l.carrier == bearerToken {
		c.Header.Set("Authorization", "Bearer ${login.token}")
	}
	return c, err
}

// behindLogin returns a handler that serves the login, and passes on the requests with a session.
func (s *service) behindLogin(routes http.Handler) http.Handler {
	sessions := s.newSessionStore()
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+loginPath, showLoginForm)
	mux.Handle("POST "+loginPath, s.loginHandler(sessions))
	mux.HandleFunc("/", func(response http.ResponseWriter, request *http.Request) {
		isValid, err := sessions.isValid(s.login.tokenOf(request))
		switch {
		case err != nil:
			s.errors.writeError(response, errUnavailable)
		case isValid:
			routes.ServeHTTP(response, request)
		case s.login.redirects:
			http.Redirect(response, request, loginPath, http.StatusSeeOther)
		default:
			http.Error(response, errLoggedOut.Error(), http.StatusUnauthorized)
		}
	})
	return mux
}

func showLoginForm(response http.ResponseWriter, _ *http.Request) {
	fmt.Fprint(response, `<!DOCTYPE html><form method="post"><input name="name"><input name="password"></form>`)
}

func (s *service) loginHandler(sessions sessionStore) http.HandlerFunc {
	type credentials struct{ Name, Password string }
	return func(response http.ResponseWriter, request *http.Request) {
		var given credentials
		if err := json.NewDecoder(request.Body).Decode(&given); err != nil {
			response.WriteHeader(http.StatusBadRequest)
			return
		}
		if given != (credentials{userName, password}) {
			response.WriteHeader(http.StatusUnauthorized)
			return
		}
		token, err := sessions.begin()
		if err != nil {
			response.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		s.login.writeToken(response, token)
	}
}

func (l loginDesign) writeToken(response http.ResponseWriter, token string) {
	if l.carrier == cookieToken {
		http.SetCookie(response, &http.Cookie{Name: cookieName, Value: token, Path: "/", HttpOnly: true})
		response.WriteHeader(http.StatusNoContent)
		return
	}
	response.Header().Set("Content-Type", "application/json")
	json.NewEncoder(response).Encode(object{"token": token})
}

// tokenOf returns the token of a request, or "" if it has none.
func (l loginDesign) tokenOf(request *http.Request) string {
	if l.carrier == bearerToken {
		return strings.TrimPrefix(request.Header.Get("Authorization"), "Bearer ")
	}
	cookie, err := request.Cookie(cookieName)
	if err != nil {
		return ""
	}
	return cookie.Value
}
