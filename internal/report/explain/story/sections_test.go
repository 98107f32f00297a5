package story

import (
	"strings"
	"testing"
)

// The path of an order has only the requests that carry its id, and the payment doesn't. So other sections have to show
// that the payment is repeated, and which fault has caused that.
func TestSectionsBesideThePathOfAValue(t *testing.T) {
	order := func(run *talk, id string) {
		run.http("client", "shop", "POST /orders", id, "200 OK")
		run.http("shop", "worker", "POST /jobs", id, "200 OK")
		run.http("worker", "mailer", "POST /receipts", id, "200 OK")
	}
	s, twin := payments(), payments()
	for _, run := range []*talk{s, twin} {
		for range 4 { // the path itself shows all faults if there are at most three
			run.fault("pause mailer", "the mailer is paused")
		}
		order(run, "order-7780")
		order(run, "order-7781")
		run.http("worker", "bank", "POST /pay", "invoice 50", "200 OK")
	}
	s.fault("kill worker", "the worker is killed")
	s.http("worker", "bank", "POST /pay", "invoice 50", "200 OK")
	failing, known := s.fail("order-7781 was paid twice"), twin.twin()
	failing.Messages, known.Passing.Messages = s.messages, twin.messages

	whole := Of(failing, known)
	if whole.Followed == nil {
		t.Fatalf("the timeline follows no value:\n%s", whole.Timeline())
	}
	for section, line := range map[string]string{
		"triggering fault":   "the worker is killed",
		"repeats of a value": "the same request again",
	} {
		if text := whole.Timeline(); !strings.Contains(text, line) {
			t.Errorf("the timeline lacks %q:\n%s", line, text)
		}
		known.Without = section
		if text := Of(failing, known).Timeline(); strings.Contains(text, line) {
			t.Errorf("the timeline has %q even without the section %q:\n%s", line, section, text)
		}
	}
}
