package provider

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// chargedWith returns the changes of a run that has sent one charge with each of some headers, all with one key.
func chargedWith(headers ...string) state.Changes {
	a := new(API)
	for _, header := range headers {
		a.note(callOf(Rules{}, "POST /charges\nIdempotency-Key: order\n"+header+"\n\n"+`{"amount": 5}`))
	}
	s, _ := a.Read()
	return state.NewTracker(nil, time.Time{}).Changes(s, time.Time{})
}

func TestWhichHeadersCount(t *testing.T) {
	const other = "Accept: */*"
	for _, c := range []struct {
		name string
		// twin is empty if all fault-free runs send usual.
		usual, twin string
		got         []string
		differs     bool
	}{
		{name: "the same account", usual: "Account: acct_seller", got: []string{"Account: acct_seller"}},
		{name: "another account", usual: "Account: acct_seller", got: []string{"Account: acct_shop"}, differs: true},
		{name: "another long number", usual: "Account: acct_123", got: []string{"Account: acct_4"}, differs: true},
		{name: "no account", usual: "Account: acct_seller", got: []string{other}, differs: true},
		{name: "a repeat for another", usual: "Account: a", got: []string{"Account: a", "Account: b"}, differs: true},
		{name: "a retry", usual: "X-Stainless-Retry-Count: 0", got: []string{"X-Stainless-Retry-Count: 1"}},
		{name: "a retry with more", usual: "Amz-Sdk-Request: attempt=1", got: []string{"Amz-Sdk-Request: ttl=9"}},
		{name: "a count from one", usual: "Attempt: 1 of 3", got: []string{"Attempt: 2 of 3"}},
		{name: "a repeat with a count", usual: "Retries: 0", got: []string{"Retries: 0", "Retries: 1", "Retries: 2"}},
		{name: "an older version", usual: "Version: 2025-01-27", got: []string{"Version: 2023-10-16"}, differs: true},
		{name: "a shorter time in the body", usual: "Content-Length: 64", got: []string{"Content-Length: 63"}},
		{name: "another tenant", usual: "Tenant: 42", got: []string{"Tenant: 43"}, differs: true},
		{name: "the zero tenant", usual: "Tenant: 1", got: []string{"Tenant: 0"}, differs: true},
		{name: "no tenant", usual: "Tenant: 0", got: []string{other}, differs: true},
		{name: "a header of retries", usual: other, got: []string{other + "\nX-Retry: yes"}},
		{name: "the time that is left", usual: "Grpc-Timeout: 100000m", got: []string{"Grpc-Timeout: 99000000u"}},
		{name: "telemetry", usual: `X-Stripe-Client-Telemetry: {"duration_ms":3}`, got: []string{other}},
		{name: "a counter", usual: "X-Request-Id: api-001", got: []string{"X-Request-Id: api-1370"}},
		{name: "a trace", usual: "Trace: abc", twin: "Trace: def", got: []string{"Trace: fed"}},
		{name: "a renewed token", usual: "Authorization: Bearer old", got: []string{"Authorization: Bearer new"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			want, twin := chargedWith(c.usual), chargedWith(c.usual)
			if c.twin != "" {
				twin = chargedWith(c.twin)
			}
			group := compare.Group{Runs: []state.Changes{want}, Twins: []state.Changes{twin}}
			m := compare.Learn(compare.Options{}, []compare.Group{group})
			if all := m.Diff(chargedWith(c.got...), want); (all != nil) != c.differs {
				t.Errorf("there are %d differences", len(all))
			}
			if m.WithIgnore(compare.Ignore{"*.(header)"}).Diff(chargedWith(c.got...), want) != nil {
				t.Error("the header can't be ignored")
			}
		})
	}
}
