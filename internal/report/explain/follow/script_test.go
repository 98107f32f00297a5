package follow

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/report/explain/scripted"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A script adds the systems of these tests to the messages that any test can write.
type script struct{ *scripted.Script }

func newScript(nodes ...string) *script { return &script{scripted.New(nodes...)} }

// produce and fetch pass a record through the broker. Commit confirms it.
func (s *script) produce(value string, offset int) {
	i := s.Say("web", "broker", "kafka", "produce invoices", fmt.Sprint("produce @", offset), "record", value)
	s.Messages[i].Positions = []trace.Position{{Log: "invoices/0", Offset: int64(offset)}}
	s.Respond(i, "OK")
}

func (s *script) fetch(value string, offset int) {
	m := s.Respond(s.Say("billing", "broker", "kafka", "fetch", "fetch"),
		fmt.Sprint("fetch @", offset), "record", value)
	m.Positions = []trace.Position{{Log: "invoices/0", Offset: int64(offset)}}
}

func (s *script) commit(offset int) {
	i := s.Say("billing", "broker", "kafka", "commit invoices", fmt.Sprint("commit offset ", offset+1))
	s.Messages[i].Positions = []trace.Position{{Log: "invoices/0", Offset: int64(offset + 1), Field: -1}}
	s.Respond(i, "OK")
}

// invoices returns a script in which so many invoices have gone from web through broker and billing to mailer.
func invoices(n int) *script {
	s := newScript("web", "broker", "billing", "mailer")
	for i := 1; i <= n; i++ {
		value := fmt.Sprint("invoice-", i)
		s.produce(value, i)
		s.fetch(value, i)
		s.commit(i)
		s.HTTP("billing", "mailer", "POST", "/send/"+value)
	}
	return s
}
