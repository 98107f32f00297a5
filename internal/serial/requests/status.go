package requests

import (
	"cmp"
	"net/http"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// MaxBodyBytes limits the bodies that a client sends and reads.
const MaxBodyBytes = 256 << 20

// A StatusError is a response that reports a failure.
type StatusError struct {
	// Status is the status of HTTP, which is 200 for an error of gRPC.
	Status int
	// IsRefusal says that the request has had no effect.
	IsRefusal bool
	Text      string
}

func (e *StatusError) Error() string { return e.Text }

// ReadResponse reads and closes the body of a response. The error is a *StatusError if the server
// has reported a failure.
func ReadResponse(r *http.Response) (body []byte, err error) {
	defer r.Body.Close()
	body, err = outside.ReadAll(r.Body, MaxBodyBytes)
	if r.StatusCode >= http.StatusBadRequest {
		return body, &StatusError{Status: r.StatusCode, IsRefusal: isRefusal(r), Text: r.Status}
	}
	// The status of gRPC is in the trailer, or in the header if there is no body.
	if code := cmp.Or(r.Trailer.Get("Grpc-Status"), r.Header.Get("Grpc-Status"), "0"); code != "0" {
		return body, &StatusError{Status: r.StatusCode, Text: "the status " + code + " of gRPC"}
	}
	return body, err
}

// isRefusal is given a response with a status of 400 or more.
func isRefusal(r *http.Response) bool {
	const clientClosedRequest = 499 // nginx's, which gRPC gateways use too
	if r.Request.Response != nil {
		return false // it is the response to a redirect, which may follow the work
	}
	switch r.StatusCode {
	case http.StatusRequestTimeout, http.StatusConflict, clientClosedRequest:
		return false // servers also give these for work that they have begun or done
	}
	return r.StatusCode < http.StatusInternalServerError
}
