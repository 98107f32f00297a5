package firsttest

import (
	"go/format"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

// Only workload.Serial connects once. In a test with storms, each client takes the steps of the login.
func TestFixedAccountIsRegisteredOnce(t *testing.T) {
	request := func(text string) explore.Request { return explore.Request{Request: requests.Parse(text), Status: 200} }
	for _, checksData := range []bool{false, true} {
		s := &stackTest{found: explore.Findings{
			Setup:    []explore.Step{{Request: request("POST /users ann")}, {Request: request("POST /login ann")}},
			Requests: []explore.Request{request("POST /notes")}, ChecksData: checksData,
		}}
		code, err := format.Source(execute(stackTemplates.Lookup("requests"), s))
		mayFail := strings.Contains(string(code), `_ = c.Send(ctx, "POST /users ann")`)
		if err != nil || mayFail == checksData || !strings.Contains(string(code), `"POST /login ann",`) {
			t.Errorf("with ChecksData %t, the code is (%v):\n%s", checksData, err, code)
		}
	}
}
