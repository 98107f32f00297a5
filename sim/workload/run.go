package workload

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// A System says how clients reach what is tested. C is the type of a connection. Only Servers and Connect
// are required.
type System[C any] struct {
	// Servers are given to Connect. Each client talks to one of them.
	Servers []string
	// Connect runs on the client's own node n. It is called again until it succeeds. A client closes its
	// connection, if that has a method Close, and connects again after an unknown outcome, or after three
	// errors in a row. The context ends when Connect returns.
	Connect func(ctx context.Context, n *sim.Node, server string) (C, error)
	// Clients is the number of clients for each server and workload. 0 draws it from 1 to 3. A storm may add
	// up to two for probes, unless there is only one client in all.
	Clients int
	// Every is the mean time between two operations of a client, apart from bursts. 0 draws it from 50 ms
	// to 1 s.
	Every time.Duration
	// MaxValue is the size in bytes to which values may be padded. 0 means 1024.
	MaxValue int
	// Timeout ends the context of an operation. Final reads and operators have at least five times as long.
	// 0 means two seconds.
	Timeout time.Duration
	// Duration is how long clients work before the world is healed. 0 means 30 seconds.
	Duration time.Duration
	// Recovery is how long the servers may take after that to respond, to agree, and to accept each kind of
	// operation again. 0 means two minutes.
	Recovery time.Duration
	// WritesEverywhere says that each server accepts writes, itself or by forwarding them to a leader. Each kind of
	// write then has to succeed through each server after healing. Otherwise that holds only in a world in which
	// all servers have taken such writes at the same time.
	WritesEverywhere bool
}

// A Workload is what [Run] takes: one of the types of this package.
type Workload[C any] interface {
	// begin starts the clients, and returns what is left to do after healing.
	begin(r *run[C]) ending[C]
}

// An ending is what a workload does after healing, in two steps. They are apart because a new write can cover up a
// lost one, or make a server repair itself.
type ending[C any] struct {
	// inspect reads what the faults have left, and judges the history.
	inspect func()
	// resume checks that each kind of operation works again. It then reads and judges once more.
	resume func()
	// reading is nil if the workload has no part in checkups.
	reading *reading[C]
}

// Run runs the workloads side by side for System.Duration, and heals the world. It then reads through each server,
// checks that each kind of operation works again, and fails the world for each property that does not hold. In some
// worlds it also takes each node away and restarts it, as far as the storm may, so that each has to serve what it
// holds.
//
// Call it once in a world, from the test's function, after World.Inject. [Serial] injects its own faults.
func Run[C any](w *sim.World, s System[C], workloads ...Workload[C]) {
	switch {
	case len(s.Servers) == 0 || s.Connect == nil:
		w.Fatalf("workload: a System needs Servers and Connect")
	case min(s.Clients, s.MaxValue) < 0 || min(s.Every, s.Timeout, s.Duration, s.Recovery) < 0:
		w.Fatalf("workload: a number or duration of the System is negative; 0 chooses the default")
	case len(workloads) == 0 || slices.Contains(workloads, nil):
		w.Fatalf("workload: Run needs a workload, such as a Register, and none may be nil")
	}
	if l, ok := workloads[0].(interface{ runAlone(*sim.World, System[C]) }); ok && len(workloads) == 1 {
		l.runAlone(w, s)
		return
	}
	over, end := context.WithCancel(context.Background())
	defer end()
	s.MaxValue = cmp.Or(s.MaxValue, 1024)
	s.Timeout = cmp.Or(s.Timeout, 2*time.Second)
	s.Duration = cmp.Or(s.Duration, 30*time.Second)
	s.Recovery = control.OfWorld(w).Patience(noRecovery, cmp.Or(s.Recovery, 2*time.Minute))
	r := &run[C]{System: s, w: w, over: over, readers: make(map[string]*reader[C])}
	r.drawLoad()
	var endings []ending[C]
	for _, load := range workloads {
		endings = append(endings, load.begin(r))
	}
	if s.Clients*len(s.Servers) != 1 { // a test may rely on having only one client
		control.OfWorld(w).OnProbe(r.afterFault)
	}
	w.Run(s.Duration)
	w.Heal()
	for limit := w.Elapsed() + s.Timeout; r.busy.Load() > 0 && w.Elapsed() < limit; {
		time.Sleep(s.Timeout / 20)
	}
	for _, e := range endings {
		e.inspect()
	}
	if r.hasFailed() {
		r.verdict.close(w)
		return
	}
	r.drawCheckups(endings)
	for _, e := range endings {
		e.resume()
	}
	if !r.hasFailed() && !r.WritesEverywhere {
		r.insistWhereTheyWorked()
	}
	if r.checkups != nil && !r.hasFailed() { // they come last, since a restart hides that a node was stuck
		r.checkUp(endings)
		r.verdict.report(w)
	}
	r.useWantedValues(endings)
	r.verdict.close(w)
}

// A run is one call of Run.
type run[C any] struct {
	System[C]
	w        *sim.World
	over     context.Context // ends when Run returns
	load     load
	verdict  verdict
	readers  map[string]*reader[C] // by server
	serverOf []string              // by the ids of the clients
	writable int                   // index of the server that anywhere tries first
	busy     atomic.Int64          // operations that are open
	values   atomic.Int64          // so far
	mu       sync.Mutex            // guards what clients share apart from histories

	finalWrites []finalWrite[C]   // one of each kind
	checkups    []control.Checkup // nil in most worlds

	probing sync.Mutex
	probers []prober[C] // whose clients have yet to start
	faulted signal      // is given when a fault asks for probes
}

// hasFailed reports the violations so far, and whether the run ends by them.
func (r *run[C]) hasFailed() bool { return r.verdict.report(r.w) || r.verdict.stuck.property != "" }

// need fails the world unless a workload has its required fields.
func (r *run[C]) need(has bool, workload, fields string) {
	if !has {
		r.w.Fatalf("workload: %s needs %s", workload, fields)
	}
}

// clockJumps is how much later than promised a timeout of the system may end. A server that notes a deadline while its
// wall clock is ahead waits so much longer once the clock has been set right.
func (r *run[C]) clockJumps() time.Duration { return control.OfWorld(r.w).ClockJumps() }

// newValue returns the name of a value that nobody has written.
func (r *run[C]) newValue() string { return fmt.Sprint("value-", r.values.Add(1)) }

// padded returns the value that the system gets for a name. Its size follows from the name.
func (r *run[C]) padded(name string) string {
	n, err := strconv.Atoi(strings.TrimPrefix(name, "value-"))
	if err != nil || n < 0 {
		return name
	}
	size := r.load.size >> (n % 4)
	return name + strings.Repeat(".", max(size-len(name), 0))
}

// nameOf undoes padded. A damaged value gets a name that nobody has written.
func (r *run[C]) nameOf(value string) string {
	name := strings.TrimRight(value, ".")
	if r.padded(name) == value {
		return name
	}
	return fmt.Sprintf("%.40q (%d bytes)", value, len(value))
}
