package follow

import (
	"fmt"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func TestFatesTellBugsApart(t *testing.T) {
	fate := func(others int, rest func(*script)) *Fate {
		s := invoices(others)
		s.produce("invoice-9", 9)
		rest(s)
		s.Failure = "invoice-9 was never mailed"
		return FateOf(s.Done())
	}
	unread := func(*script) {}
	dropped := func(s *script) {
		s.fetch("invoice-9", 9)
		s.commit(9)
		s.Kill("billing")
	}
	first := fate(5, dropped)
	if first == nil || first.Holder != "billing" {
		t.Fatalf("the invoice should be lost on billing: %+v", first)
	}
	if last := first.Path[len(first.Path)-1]; last.To != "billing" && last.From != "billing" {
		t.Errorf("its path ends with %+v; want a message of billing", last)
	}
	for _, others := range []int{0, 4} {
		if small := fate(others, dropped); !slices.Contains(small.Reached, "billing") {
			t.Errorf("beside %d others, the dropped invoice has not reached billing: %+v", others, small)
		}
		if small := fate(others, unread); small.Holder == "billing" || slices.Contains(small.Reached, "billing") {
			t.Errorf("beside %d others, an invoice that billing never got has reached it: %+v", others, small)
		}
	}
}

// A machine takes the packets of a request even if its process is gone.
func TestEndedProcessHoldsNothing(t *testing.T) {
	s := newScript("shop", "web", "broker", "billing")
	for i := 1; i <= 6; i++ {
		value := fmt.Sprint("invoice-", i)
		s.HTTP("shop", "web", "POST", "/bill/"+value)
		if i < 6 {
			s.produce(value, i)
			s.fetch(value, i)
			continue
		}
		s.Event(trace.Exit, "broker", "", nil)
		s.Say("web", "broker", "kafka", "produce invoices", "produce", "record", value)
		s.Event(trace.Restart, "broker", "", nil)
	}
	s.Failure = "invoice-6 was never billed"
	if fate := FateOf(s.Done()); fate.Holder != "web" {
		t.Errorf("the invoice should be lost on web: %+v", fate)
	}
}
