package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report/cover"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A Sum is what the worlds of a test came to together. The hashes of one world are its own.
type Sum struct {
	results.Evidence
	steps            uint64
	elapsed          time.Duration
	schedule, events uint64 // hashes
	recoveries       map[string][]time.Duration
	holding          bool // see prng.Holding
	Serial           Serial
	Accepted         results.AcceptedCounts
	Excused          results.Excused
	cpu              results.CPU
	faults           map[string]int // by kind
	Covered          cover.Set
	strategies       map[string]int // worlds, by the name of their strategy
}

// fold extends a hash of a sequence by one more number.
func fold(h, x uint64) uint64 {
	h = (h ^ x) * 0x9fb21c651e98df25
	return h ^ h>>32
}

// Add counts a world.
func (s *Sum) Add(o *pool.Outcome) {
	s.steps += o.Steps
	s.elapsed += o.Elapsed
	s.Evidence.Add(&o.Outcome)
	if s.Worlds == 1 {
		s.schedule, s.events = uint64(o.Schedule), uint64(o.Events)
	} else {
		s.schedule, s.events = fold(s.schedule, uint64(o.Schedule)), fold(s.events, uint64(o.Events))
	}
	s.holding = s.holding || prng.IsHolding(o.Case.Seed)
	s.Serial.add(o)
	s.cpu.Add(o.CPU)
	s.Accepted.Add(&o.Outcome)
	s.Excused.Add(o.Excused...)
	if o.Strategy != "" {
		if s.strategies == nil {
			s.strategies = make(map[string]int)
		}
		s.strategies[o.Strategy]++
	}
	for kind, n := range o.Faults {
		if s.faults == nil {
			s.faults = make(map[string]int)
		}
		s.faults[kind] += n
	}
	for _, rec := range o.Recoveries {
		if s.recoveries == nil {
			s.recoveries = make(map[string][]time.Duration)
		}
		s.recoveries[rec.Name] = append(s.recoveries[rec.Name], rec.Took)
	}
	s.Covered.Add(&o.Outcome)
}

// Text says what was run, and how long properties took to come true after storms.
func (s *Sum) Text(test string, seeds int, real time.Duration) string {
	var out strings.Builder
	fmt.Fprintf(&out, "sim: %s: %s, %s, virtual %v in real %v, schedule hash 0x%016x, event hash 0x%016x\n",
		test, source.Count(seeds, "seed"), source.Count(int(s.steps), "step"), s.elapsed, real.Round(time.Millisecond), s.schedule, s.events)
	if s.Skipped > 0 {
		fmt.Fprintf(&out, "sim: %s: %s skipped\n", test, source.Count(s.Skipped, "world"))
	}
	if s.Excused != nil {
		fmt.Fprintf(&out, "sim: %s: %v\n", test, s.Excused)
	}
	for _, line := range s.Services.Lines() {
		fmt.Fprintf(&out, "sim: %s: %s\n", test, line)
	}
	out.WriteString(s.clients(test))
	for _, line := range s.Requests.Lines() {
		fmt.Fprintf(&out, "sim: %s: %s\n", test, line)
	}
	if s.Worlds > 1 && len(s.strategies) > 0 {
		more := fmt.Sprintf("add -sim.runs=%d or run terrella fuzz", 10*seeds)
		if s.holding || seeds == 0 { // that flag would not give more of such worlds
			more = "run " + FuzzCommand(test)
		}
		fmt.Fprintf(&out, "sim: %s: a sample of schedules: %s; to try more, %s\n",
			test, source.ByFrequency(s.strategies), more)
	}
	if len(s.faults) > 0 {
		fmt.Fprintf(&out, "sim: %s: %s\n", test, tried(s.faults))
	}
	for _, line := range s.Covered.Summary("-sim.cover=-") {
		fmt.Fprintf(&out, "sim: %s: %s\n", test, line)
	}
	for _, name := range slices.Sorted(maps.Keys(s.recoveries)) {
		took := s.recoveries[name]
		slices.Sort(took)
		fmt.Fprintf(&out, "sim: %s: %s: true again %v after the storm (the median of %s), and %v at most\n",
			test, name, took[len(took)/2], source.Count(len(took), "check"), took[len(took)-1])
	}
	out.WriteString(cpuText(test, s.cpu, s.Worlds))
	return out.String()
}

// tried says which kinds of faults have struck, and which have not.
func tried(struck map[string]int) string {
	var none []string
	for _, k := range faults.Kinds() {
		usual := !k.Storm.OnRequest && !k.Storm.AtCalls && !k.Setting && k.Layer != faults.Point
		if struck[k.Name] == 0 && usual && !k.Layer.Apart() { // few worlds have such services
			none = append(none, k.Name)
		}
	}
	text := "faults: " + source.ByFrequency(struck)
	if len(none) > 0 {
		text += "; not tried: " + strings.Join(none, ", ")
	}
	return text
}

// HashLine returns a line of the file of -sim.hashes. It states no version, since such files are
// compared as they are, and several processes append to one.
func HashLine(test string, o *results.Outcome) string {
	return fmt.Sprintf("%s %s %d %d %#016x %#016x", test, options.FormatSeed(uint64(o.Seed)),
		o.Steps, o.Elapsed.Nanoseconds(), uint64(o.Schedule), uint64(o.Events))
}

// Progress says how many worlds have run so far. Each is how long one takes, or 0 if no estimate is wanted.
func Progress(test string, seeds, ran int, each time.Duration) string {
	if seeds == 0 {
		return fmt.Sprintf("sim: %s: the first worlds are running", test)
	}
	text := fmt.Sprintf("sim: %s: %d of %s have run so far", test, ran, source.Count(seeds, "world"))
	if ran < seeds && each > 0 {
		left := each * time.Duration(seeds-ran)
		text += fmt.Sprintf("; about %v left", left.Round(time.Second))
	}
	return text
}

// Slow says how far the virtual time of a world has come that is still running.
func Slow(test string, seed uint64, virtual, real time.Duration) string {
	return fmt.Sprintf("sim: %s: seed %s is still running, and has come to virtual %v in real %v",
		test, options.FormatSeed(seed), virtual.Round(time.Millisecond), real.Round(time.Second))
}
