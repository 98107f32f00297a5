package trace

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/base/stored"
)

// A Run is a recorded world, read back.
type Run struct {
	Meta
	// Events are in the order of their numbers, without gaps. The first number is above 0 if the
	// log has not kept all events.
	Events []Event
	// Attachments are in the order of their events.
	Attachments []Attachment
	// Messages are in the order of their last events. They are nil until the traffic has been decoded.
	Messages []Message
	// Extra holds the members that a later release has added: by the number of their event, and under
	// None those of the header.
	Extra map[uint64]stored.Extra
	// Secrets are the values that are masked when the traffic is decoded. They are never stored.
	Secrets *secrets.Set
}

// Meta is what is known of a run besides its events.
type Meta struct {
	// Test is the name of the test, and Package the import path of its package.
	Test    string `json:"test,omitempty"`
	Package string `json:"package,omitempty"`
	// Seed is the seed of the world, as on the command line.
	Seed string `json:"seed,omitempty"`
	// Again is the command that repeats the run.
	Again string `json:"again,omitempty"`
	// Failure is the report of the failure, or empty. Its first line has the name of the property
	// and the message.
	Failure string `json:"failure,omitempty"`
	// Problem is what the failure states as data.
	Problem Problem `json:"problem,omitzero"`
	// Scenario is nil unless the test uses workload.Serial.
	Scenario *Scenario `json:"scenario,omitempty"`
	// Story describes in words how the failure came about. It may be empty.
	Story string `json:"story,omitempty"`
	// Undecoded says in a line why the run has no messages, if its traffic could not be decoded.
	Undecoded string `json:"undecoded,omitempty"`
	// Code is nil if the run was not recorded in full, and once its story is told.
	Code *Code `json:"code,omitempty"`
	// Changes are the logs of the run's databases.
	Changes []ChangeLog `json:"changes,omitempty"`
	// Replicated are the run's servers that have standbys.
	Replicated []Replicated `json:"replicated,omitempty"`
	// Upgrades are those of nodes, in order, apart from the ones that are faults.
	Upgrades []Upgrade `json:"upgrades,omitempty"`
	// Told is the story of the failure as package story keeps it.
	Told json.RawMessage `json:"told,omitempty"`
}

// An Attachment is data that belongs to an event, such as the bytes of a packet, the input of an
// operation or the state of a node. It is not a part of any hash.
type Attachment struct {
	Event uint64
	Key   string // what it is
	Data  []byte
}

// Keys of attachments that readers know.
const (
	AttachedPayload = "payload" // the bytes of a packet
	AttachedOffset  = "offset"  // where those of TCP begin in their stream, in decimal
	AttachedPlain   = "plain"   // the data of the TLS records that end in them
	AttachedDecoded = "decoded" // the same, as the program's own decoder shows it
	AttachedInput   = "input"   // of an operation
	AttachedOutput  = "output"  // of an operation
	AttachedAnswer  = "answer"  // an output that looks empty, in words that are to be shown as they are
	AttachedState   = "state"   // of the event's node, after the event
	AttachedCallers = "callers" // of a request: a line for each goroutine that waits, with its place and its calls
	AttachedPath    = "path"    // of a packet or a write: the user's lines that have led to it, the innermost first
	AttachedOrigin  = "origin"  // the same, if a library has sent the packet on a goroutine of its own
	AttachedWanted  = "wanted"  // of a write that ended early: how many bytes it was given, in decimal
	AttachedCall    = "call"    // of a fault: the [SocketCall] at which it was injected
	AttachedFinding = "finding" // what a checker found, as JSON
)

// At returns the event of a number, or nil if the run does not have it.
func (r *Run) At(number uint64) *Event {
	if len(r.Events) == 0 || number < r.Events[0].Number || number-r.Events[0].Number >= uint64(len(r.Events)) {
		return nil
	}
	return &r.Events[number-r.Events[0].Number]
}

// Failed returns the event of the first failure, or nil if nothing failed.
func (r *Run) Failed() *Event {
	for i := range r.Events {
		if r.Events[i].Kind == PropertyFail {
			return &r.Events[i]
		}
	}
	return nil
}

// Span returns the virtual time between the first event and the last.
func (r *Run) Span() time.Duration {
	if len(r.Events) == 0 {
		return 0
	}
	return r.Events[len(r.Events)-1].At - r.Events[0].At
}

// What a file of others may unpack to: so many bytes, and so many for each byte of the file. Files of large
// clusters come to a tenth of that.
const (
	mostUnpacked = 128 << 20
	mostForByte  = 256
)

// ReadRun reads a run from any of its forms: as [Run.WritePacked] and [Run.WriteLines] write them, or in
// columns.
func ReadRun(from io.Reader) (*Run, error) { return read(from, math.MaxInt64) }

// ReadOthers is ReadRun for a file that somebody else may have made. One that unpacks to much more
// than its size is refused.
func ReadOthers(from io.Reader) (*Run, error) { return read(from, mostUnpacked) }

func read(from io.Reader, most int64) (*Run, error) {
	packed := &counted{Reader: from}
	in := bufio.NewReaderSize(packed, 1<<16)
	head, _ := in.Peek(len(columnsMagic))
	inColumns := string(head) == columnsMagic
	if inColumns {
		if err := skipColumnsLine(in); err != nil {
			return nil, err
		}
	} else if !bytes.HasPrefix(head, []byte("\x1f\x8b")) { // as gzip begins
		r, _, err := readLines(in)
		if err == nil && len(r.Events) == 0 {
			err = errNoEvent
		}
		return r, err
	}
	z, err := gzip.NewReader(in)
	if err != nil {
		return nil, fmt.Errorf("the file is cut off or damaged: %w", err)
	}
	contents := &unpacked{Reader: z, file: packed, left: most}
	if inColumns {
		return readColumns(contents)
	}
	r, headed, err := readLines(contents)
	switch {
	case contents.err != nil:
		return nil, fmt.Errorf("the file is cut off or damaged: %w", contents.err)
	case err == nil && !headed && len(r.Events) == 0:
		return nil, errNoEvent
	}
	return r, err
}

var errNoEvent = errors.New("there is no event in it")

type counted struct {
	io.Reader
	n int64
}

func (c *counted) Read(b []byte) (int, error) {
	n, err := c.Reader.Read(b)
	c.n += int64(n)
	return n, err
}

// An unpacked reader fails when a file unpacks to more than it may.
type unpacked struct {
	io.Reader
	file *counted
	left int64 // but for what each byte of the file allows
	err  error // of Read, but for the end of the file
}

func (u *unpacked) Read(b []byte) (int, error) {
	n, err := u.Reader.Read(b)
	if tooLarge := u.take(n); tooLarge != nil {
		n, err = 0, tooLarge
	}
	if err != nil && err != io.EOF {
		u.err = err
	}
	return n, err
}

// take counts bytes against the limit.
func (u *unpacked) take(n int) error {
	if u.left -= int64(n); u.left < -mostForByte*u.file.n {
		return fmt.Errorf("%d KiB unpack to more than the limit", u.file.n>>10)
	}
	return nil
}

func (r *Run) check() error {
	for i := range r.Events {
		e := &r.Events[i]
		if want := r.Events[0].Number + uint64(i); e.Number != want {
			return fmt.Errorf("found event %d instead of %d: events are missing, doubled or out of order", e.Number, want)
		}
		if e.Number == None {
			return fmt.Errorf("%d is too large for the number of an event", e.Number)
		}
		if e.Cause != None && e.Cause >= e.Number {
			return fmt.Errorf("event %d is before its cause, event %d", e.Number, e.Cause)
		}
	}
	for _, a := range r.Attachments {
		if r.At(a.Event) == nil {
			return fmt.Errorf("%s is attached to event %d, which is missing", a.Key, a.Event)
		}
	}
	return r.checkMessages()
}

// Decode attaches to each payload the text of the first decoder that accepts it, and returns r.
func (r *Run) Decode(decoders []func(payload []byte) (string, bool)) *Run {
	var more []Attachment
	for _, a := range r.Attachments {
		if a.Key != AttachedPayload {
			continue
		}
		for _, decode := range decoders {
			if text, ok := decode(a.Data); ok {
				more = append(more, Attachment{a.Event, AttachedDecoded, []byte(text)})
				break
			}
		}
	}
	r.Attach(more...)
	return r
}

// Attach adds attachments, and puts all in order.
func (r *Run) Attach(more ...Attachment) {
	r.Attachments = append(r.Attachments, more...)
	r.sortAttachments()
}

// DecisiveStep returns the step of the last crash before a failure, or the failure's own step if there is none.
func (r *Run) DecisiveStep(failure uint64) uint64 {
	step := failure
	for i := range r.Events {
		switch e := &r.Events[i]; e.Kind {
		case Crash:
			step = e.Step
		case PropertyFail:
			return step
		}
	}
	return step
}

// An Upgrade is the moment at which a node is touched by a deploy.
type Upgrade struct {
	Node string        `json:"node"`
	At   time.Duration `json:"at"`
	// Text says what happens to the node, as in "is upgraded to v2".
	Text string `json:"text"`
}
