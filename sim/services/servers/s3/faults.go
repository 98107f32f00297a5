package main

import (
	"math/rand/v2"
	"net/http"

	"github.com/terrella-go/terrella/sim/services/servers/internal/injected"
)

// The errors that faults ask for. They are in "Error responses" of Amazon's API reference.
var (
	internalError              = errorCode{http.StatusInternalServerError, "InternalError"}
	slowDown                   = errorCode{http.StatusServiceUnavailable, "SlowDown"}
	conditionalRequestConflict = errorCode{http.StatusConflict, "ConditionalRequestConflict"}
)

// respondOrFail is respond, unless a fault strikes the request. The page docs/faults.md says what each kind does.
func (s *server) respondOrFail(r *request) *answer {
	lasting, _ := injected.Faults()
	for _, f := range lasting {
		switch {
		case rand.IntN(10_000) >= f.Ratio:
		case f.Kind == "slow-down":
			return slowDown.saying("Please reduce your request rate.")
		case f.Kind == "write-conflict" && r.isConditionalWrite():
			return s.conflict(r)
		case f.Kind == "internal-error":
			if rand.IntN(2) == 0 { // a client can't know whether such a request has taken effect
				s.respond(r)
			}
			return internalError.saying("Something has gone wrong in the service. Send the request again.")
		}
	}
	return s.respond(r)
}

func (r *request) isConditionalWrite() bool {
	return r.operation.conditions == onWrite && r.header.Get(ifMatch)+r.header.Get(ifNoneMatch) != ""
}

// conflict refuses a conditional write. If that was to complete an upload in parts, the upload is gone, since Amazon's
// reference has clients begin such an upload anew.
func (s *server) conflict(r *request) *answer {
	if r.operation.name == "CompleteMultipartUpload" {
		abort := &request{method: http.MethodDelete, bucket: r.bucket, key: r.key, query: r.query}
		if abort.findOperation() == nil {
			s.respond(abort)
		}
	}
	return conditionalRequestConflict.saying("Another request was changing this key. Upload the object again.")
}
