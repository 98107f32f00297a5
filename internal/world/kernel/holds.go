package kernel

import (
	"math"
	"reflect"
	"runtime"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/base/source"
)

// randomHolds decides where the world of a holding seed holds goroutines.
//
// It goes by places in the program. With the same chance for each scheduling point, busy loops would
// use up the allowance: races in code that runs once, such as a shutdown, were then found several times
// less often. BenchmarkHolds in test/bugs/concurrency measures the mix.
type randomHolds struct {
	// If focused is set, one in oneIn places gets holds, all through the world. Otherwise all places
	// get them, less often with each visit.
	focused bool
	oneIn   uint64
	longest time.Duration
	wakeups int32
	relay   bool // a hold may end another, so that the first goroutine runs in the window of the second

	places [2 * mostPlaces]place // a hash table
	count  int
	others place // stands for all that have found no room

	trails [64]trail // by the numbers of goroutines
}

// A trail tells apart the scheduling points of one function by what the goroutine has done before.
// Their lines would not do, because the line of a deferred call depends on the compiler's flags, and
// a seed has to give the same world under a debugger or the race detector.
type trail struct {
	goroutine        uint64
	latest, previous uint32 // operations that differ
	repeats          uint32 // of the latest one, up to mostRepeats
	at               int64  // when that was
	held             bool   // there
}

const (
	mostRepeats = 7
	// trailPause is the wait after which a trail begins anew, as it does in each round of a loop that sleeps.
	trailPause = int64(time.Millisecond)
)

// extend adds an operation to the trail, and returns an id for its place that is not 0.
//
//go:norace
func (t *trail) extend(v visit, operation uint32) uint32 {
	switch {
	case t.goroutine != v.goroutine, !t.held && v.now-t.at >= trailPause:
		*t = trail{goroutine: v.goroutine, latest: operation}
	case t.latest != operation:
		t.latest, t.previous, t.repeats = operation, t.latest, 0
	default:
		t.repeats = min(t.repeats+1, mostRepeats)
	}
	t.at = v.now
	return uint32(prng.Key(t.repeats).Num(uint64(t.latest)<<32|uint64(t.previous))) | 1
}

type place struct {
	id     uint32
	visits uint16
	chosen bool
}

const mostPlaces = 1024

func newRandomHolds(seed uint64) *randomHolds {
	return &randomHolds{
		focused: draw(seed, "focused holds", false, true),
		oneIn:   draw[uint64](seed, "hold rate", 2, 2, 4, 8, 24),
		longest: draw(seed, "longest hold",
			LongestHold, LongestHold, LongestHold, 10*time.Millisecond, 3*time.Millisecond),
		wakeups: draw[int32](seed, "wakeups", 1, 1, 4, math.MaxInt32),
		relay:   draw(seed, "relay", false, false, true),
	}
}

// visit counts a visit of the current place, and reports whether the goroutine is held there.
//
//go:norace
func (h *randomHolds) visit(v visit) bool {
	id := currentFunction()
	if id == 0 {
		return false
	}
	t := &h.trails[v.goroutine%uint64(len(h.trails))]
	p := h.place(t.extend(v, id+v.how))
	if p.visits < math.MaxUint16 {
		p.visits++
	}
	var held bool
	switch {
	case p.visits == 1:
		p.chosen = v.rand%h.oneIn == 0
		held = p.chosen
	case h.focused:
		held = p.chosen && v.rand%(2+uint64(p.visits)/64) == 0
	default:
		held = v.rand%(h.oneIn*uint64(p.visits)) == 0
	}
	t.held = held && (h.relay || !v.holding)
	return t.held
}

// place finds or adds an entry. No decision depends on the value of an id, which any edit may change.
//
//go:norace
func (h *randomHolds) place(id uint32) *place {
	for i := id / 2; ; i++ {
		p := &h.places[i%uint32(len(h.places))]
		switch {
		case p.id == id:
			return p
		case p.id != 0:
		case h.count == mostPlaces:
			return &h.others
		default:
			p.id = id
			h.count++
			return p
		}
	}
}

// knownFunctions is a cache for all worlds. An entry has the upper half of a StackHash above the id of
// its function.
var knownFunctions [1 << 16]uint64

// currentFunction returns an odd id for the function of the program that has led to the observer, or
// 0 if the program has not.
//
//go:norace
func currentFunction() uint32 {
	hash := simStackHash()
	i := hash % uint64(len(knownFunctions))
	for _, entry := range [...]uint64{knownFunctions[i], knownFunctions[i^1]} {
		if entry>>32 == hash>>32 {
			return uint32(entry)
		}
	}
	id := readFunction()
	knownFunctions[i], knownFunctions[i^1] = hash>>32<<32|uint64(id), knownFunctions[i]
	return id
}

var testPackage = source.TestPackage()

// readFunction is currentFunction without the cache. The id includes the function's caller, since one
// getter may take a lock for the whole program.
func readFunction() uint32 {
	if simProgramCall() == 0 {
		return 0
	}
	key := prng.Seed(0)
	_, frames := programFrames(2)
	for _, f := range frames {
		key = key.Name(f.File).Num(uint64(startLine(f)))
	}
	return uint32(key.Uint64()) | 1
}

// programFrames returns the function of the standard library through which the program has come to the
// observer, and so many of the program's innermost frames.
func programFrames(most int) (called string, own []runtime.Frame) {
	var pcs [64]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs[:])])
	for more := true; more && len(own) < most; {
		var f runtime.Frame
		f, more = frames.Next()
		switch standard := source.PackageOf(f.Function) != "main" && source.Standard(f.Function, testPackage); {
		case standard && own == nil:
			called = f.Function
		case !standard && called != "": // the frames before those are the observer's
			own = append(own, f)
		}
	}
	return called, own
}

// startLine returns where the function of a frame begins. Unlike the name of a function literal, that
// does not depend on inlining. Package runtime does not export it.
func startLine(f runtime.Frame) int64 {
	if line := reflect.ValueOf(f).FieldByName("startLine"); line.CanInt() {
		return line.Int()
	}
	return 0
}
