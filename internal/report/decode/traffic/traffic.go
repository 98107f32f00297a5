package traffic

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// Decoder is the program that knows the protocols.
const Decoder = "github.com/terrella-go/terrella/internal/report/decode/wire"

// Decode fills the messages of a run, unless it has some, and masks its secrets. Build
// returns the binary of a program, as reexec.Tool does. It is called only if a connection has a known protocol.
//
// If the decoder fails, the run gets no messages, and stars in the place of the bytes that the decoder would have read.
// Its Undecoded says why, and so does its story.
func Decode(run *trace.Run, build func(program string) (string, error)) {
	if run.Messages != nil {
		return
	}
	var known []*conn
	conns := assemble(run)
	for _, c := range conns {
		c.client, c.server = c.client.plain(), c.server.plain()
		if c.protocol = recognise(c.client.data, c.server.data); c.protocol != "" {
			known = append(known, c)
		}
	}
	if run.Undecoded != "" && known == nil { // an earlier call has left the bytes out
		return
	}
	err := ask(known, build)
	run.Secrets = learnSecrets(run, conns)
	var lines []trace.Message
	if err == nil {
		lines = logs(run) // first, since a masked line may be no JSON any more
		maskMessages(run.Secrets, known)
	}
	maskRun(run, conns)
	if err != nil {
		run.Undecoded = "the bytes of known protocols are left out, since they may hold passwords and the " +
			err.Error() + "; replay the failure where the decoder can be built"
		return
	}
	run.Messages, run.Undecoded = collect(known, lines), ""
}

// A span is a part of what one side of a connection has sent.
type span struct {
	Server     bool
	Begin, End int
}

// A said is a message as the decoder writes it. Its request and its transaction count within the connection.
type said struct {
	span
	trace.Message
	Shared string // names its transaction instead, if that may span connections
}

// ask has the decoder read connections.
func ask(conns []*conn, build func(string) (string, error)) error {
	if len(conns) == 0 {
		return nil
	}
	binary, err := build(Decoder)
	if err != nil {
		_, reason := cutLast("\n"+strings.TrimSpace(err.Error()), "\n") // the go command ends with it
		return fmt.Errorf("decoder can't be built: %s", strings.TrimSpace(reason))
	}
	var in bytes.Buffer
	for _, c := range conns {
		question := map[string]any{"Protocol": c.protocol, "Client": c.client.data, "Server": c.server.data}
		if err := json.NewEncoder(&in).Encode(question); err != nil {
			return err
		}
	}
	cmd := exec.Command(binary)
	cmd.Stdin = &in
	out, err := cmd.Output()
	answers := json.NewDecoder(bytes.NewReader(out))
	for i := 0; i < len(conns) && err == nil; i++ {
		err = answers.Decode(&conns[i].found)
	}
	if err != nil {
		for _, c := range conns { // the messages of none are shown, so the bytes of all count as unread
			c.found.Messages = nil
		}
		return fmt.Errorf("decoder has failed: %w", err)
	}
	return nil
}

// collect returns the messages of connections and those of logs, in the order of their last events.
func collect(conns []*conn, all []trace.Message) []trace.Message {
	ends := make([]int, len(all)) // which order the messages of one packet
	transactions, shared := 0, make(map[string]int)
	for _, c := range conns {
		base, before := len(all), transactions
		for _, s := range c.found.Messages {
			m, from := s.Message, c.side(s.span)
			m.From, m.To = from.from, from.to
			m.First, m.Last, m.Arrived = from.sent.at(s.Begin+1), from.sent.at(s.End), from.arrived.at(s.End)
			if m.Request >= 0 {
				m.Request += base
			}
			if m.Transaction > 0 {
				m.Transaction += before
				transactions = max(transactions, m.Transaction)
			} else if s.Shared != "" {
				if shared[s.Shared] == 0 {
					transactions++
					shared[s.Shared] = transactions
				}
				m.Transaction = shared[s.Shared]
			}
			all, ends = append(all, m), append(ends, s.End)
		}
	}
	order, places := make([]int, len(all)), make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(all[a].Last, all[b].Last), ends[a]-ends[b], a-b)
	})
	for place, i := range order {
		places[i] = place
	}
	sorted := make([]trace.Message, len(all))
	for i, m := range all {
		if m.Request >= 0 && all[m.Request].First > m.Last { // the server has ended the connection before it was asked
			m.Request = -1
		} else if m.Request >= 0 {
			m.Request = places[m.Request]
		}
		sorted[places[i]] = m
	}
	return sorted
}
