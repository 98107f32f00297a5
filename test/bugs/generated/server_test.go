package generated

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// An errorFormat is how a server reports errors and refusals.
type errorFormat string

const (
	status503 errorFormat = "status 503"
	status500 errorFormat = "status 500"
	errorList errorFormat = "200 with a list of errors"
	okField   errorFormat = `200 with "ok": false`
)

func (f errorFormat) usesStatus() bool { return f == status503 || f == status500 }

type object = map[string]any

var (
	errRefused     = errors.New("the request is not allowed")
	errUnavailable = errors.New("the database is unavailable")
)

func (f errorFormat) writeSuccess(w http.ResponseWriter, body object) {
	switch f {
	case errorList:
		body = object{"data": body}
	case okField:
		body["ok"] = true
	}
	json.NewEncoder(w).Encode(body)
}

func (f errorFormat) writeError(w http.ResponseWriter, err error) {
	body := object{"error": err.Error()}
	switch {
	case f == errorList:
		body = object{"data": nil, "errors": []object{{"message": err.Error()}}}
	case f == okField:
		body["ok"] = false
	case errors.Is(err, errRefused):
		w.WriteHeader(http.StatusUnprocessableEntity)
	case f == status503:
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		w.WriteHeader(http.StatusInternalServerError)
	}
	json.NewEncoder(w).Encode(body)
}

func (s *service) serve(context.Context, *sim.Node) error {
	mux := http.NewServeMux()
	for _, w := range s.writes {
		mux.Handle("POST /"+w.table, s.handler(w))
	}
	if s.login.carrier == noLogin {
		return http.ListenAndServe(":80", mux)
	}
	return http.ListenAndServe(":80", s.behindLogin(mux))
}

func (s *service) handler(w *write) http.HandlerFunc {
	return func(response http.ResponseWriter, request *http.Request) {
		in := input{key: request.Header.Get("Idempotency-Key")}
		if err := json.NewDecoder(request.Body).Decode(&in); err != nil {
			response.WriteHeader(http.StatusBadRequest)
			return
		}
		if in.key == "" && s.retries {
			in.key = rand.Text()
		}
		stored, err := s.store(w, in)
		response.Header().Set("Content-Type", "application/json")
		switch {
		case err != nil:
			s.errors.writeError(response, errUnavailable)
		case stored.refused:
			s.errors.writeError(response, errRefused)
		case s.omitsID && w == s.subject:
			s.errors.writeSuccess(response, object{"accepted": true})
		default:
			s.errors.writeSuccess(response, s.response.body(w.table, stored))
		}
	}
}

// store does a write, with the planted flaw if that concerns the write.
func (s *service) store(w *write, in input) (result, error) {
	if w == s.subject && s.planted.store != nil {
		return s.planted.store(s, w, in)
	}
	return s.storeCorrectly(w, in)
}

func (s *service) storeCorrectly(w *write, in input) (result, error) {
	return s.transact(func(t *tables) result { return w.checkAndApply(t, in) })
}

// transact runs a transaction, up to three times if the design has retries.
func (s *service) transact(run func(*tables) result) (result, error) {
	stored, firstErr := query(s.db, run)
	if firstErr == nil || !s.retries {
		return stored, firstErr
	}
	for range 2 {
		time.Sleep(200 * time.Millisecond)
		stored, err := query(s.db, run)
		// A refusal is not final here, since an earlier attempt may still arrive and be allowed then.
		if err == nil && !stored.refused {
			return stored, nil
		}
	}
	return result{}, firstErr
}
