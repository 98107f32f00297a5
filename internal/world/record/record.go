package record

import (
	"time"

	"github.com/terrella-go/terrella/internal/report/decode/traffic"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/quote"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Recorder keeps what is needed to say more of a run than its events do. A world that is not recorded has a nil
// Recorder, whose methods do nothing unless they say otherwise.
type Recorder struct {
	nodes *node.Cluster
	log   *trace.Log

	lines   place.Cache // the lock of the log guards these three
	samples []sample
	paths   []path

	mu       turn.Lock // guards what follows
	decoders []func([]byte) (string, bool)
	states   map[string]exposed
	looked   uint64 // events before this one have been looked at for states
	code     codeNotes
	starts   map[*node.Node]*start
	// To print values and to explain verdicts takes locks and random numbers, which would change the run. Both wait until
	// it is over.
	calls    []call
	values   []value
	verdicts []judgement
	models   []model

	plain []traffic.Plain   // what was said inside TLS
	flows map[socket]string // of the connections that it was said on

	files quote.Files // are read when the world is over
}

// New returns the recorder of a world whose log keeps all events.
func New(nodes *node.Cluster, log *trace.Log) *Recorder {
	return &Recorder{
		nodes: nodes, log: log, lines: make(place.Cache), states: make(map[string]exposed), flows: make(map[socket]string),
		starts: make(map[*node.Node]*start), files: make(quote.Files),
		code: codeNotes{branches: kernel.Branches{Events: log.Counter()}},
	}
}

// Place notes the line of the program that an event comes from. The lock of the log is held.
func (r *Recorder) Place(e *trace.Event) {
	if r == nil {
		return
	}
	line := r.lines.Find()
	if e.Place = line.Name; !line.Own {
		r.sample(e)
	}
	r.notePath(e, line)
}

// Decode adds a function that makes packets readable.
func (r *Recorder) Decode(decode func(payload []byte) (text string, ok bool)) {
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.decoders = append(r.decoders, decode)
	}
}

// Complete adds to a run all that was noted. The world is over, and end says how it has ended. If a panic
// has failed it, panicked says when, and is negative otherwise.
func (r *Recorder) Complete(run *trace.Run, end kernel.Result, panicked time.Duration) *trace.Run {
	if r == nil {
		return run
	}
	traffic.Uncover(run, r.Plain())
	r.attachOperations(run)
	run.Attach(r.callers()...)
	if run.Scenario != nil {
		run.Attach(r.attachedPaths()...)
	}
	run.Code = r.codeOf(end)
	u := r.newUnwinder(run)
	r.addFailedCalls(run.Code, u)
	r.addBranches(run.Code, panicked, u)
	if run.Failure != "" || r.code.journal.Focus != 0 {
		run.Code.Journal = r.readJournal(run, panicked >= 0)
	}
	return run.Decode(r.decoders)
}
