package engine

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/runner/reuse"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
)

// This file notes what a world of workload.Serial has depended on, so that later runs of its test can reuse its
// outcome. It also keeps the references; see package reuse.

// memory is a program's part in that.
type memory struct {
	// open may be nil, and may return nil. It is given what has to be equal for any reuse.
	open  func(key any) *reuse.Cache
	cache *reuse.Cache
	// first is nil until a world has come to its requests.
	first *firstWorld
	// isStale says that the cache was wrong, and that the references still have what it has given.
	isStale bool
}

// firstWorld has the programs of that world which Terrella has built or pulled. They are no inputs, so only those that
// run in each run of the test can be compared.
type firstWorld struct {
	files  []machine.InstalledFile
	images []*control.Image
}

// watchBasis is called before a world begins, and end after it.
func (p *program) watchBasis(o *outcome) (end func()) {
	m, w := &p.memory, o.world
	if m.cache == nil && !o.asked.NotesBasis {
		return p.awaitFirstWorld(o)
	}
	forget, shared := kernel.MarkEntered(), p.SharedMemory()
	return func() {
		if shared.Changed() { // later worlds may use what this one has computed, so they depend on its functions too
			return
		}
		defer forget()
		read, isKnown := m.cache.NewInputs()
		isClosed := len(o.shared) == 0 && !o.result.Wrote && !o.result.Served && o.uncontrolled() == ""
		if isKnown && isClosed && !o.upToMachine() && !w.serial.readsSource && m.first.hasProgramsOf(w) {
			o.basis = &results.Basis{Functions: kernel.Entered(), Inputs: read, Transcript: w.serial.encodeTranscript()}
		}
	}
}

// awaitFirstWorld is watchBasis for a program without a cache. The first world that comes to its requests opens one.
//
// The functions of that world count for all later ones, since some run only once, as a migration in Go does. But the
// first world of existing tests is a whole test, and leaves nothing behind.
func (p *program) awaitFirstWorld(o *outcome) (end func()) {
	m, w := &p.memory, o.world
	if m.first != nil {
		return func() {}
	}
	forget := func() {}
	if p.config.suite != nil {
		forget = kernel.MarkEntered()
	}
	return func() {
		if forget(); !w.serial.begun {
			return
		}
		m.first = &firstWorld{w.real.files, w.containers.Images()}
		key := []any{w.real.installation(), p.references.start}
		if p.references.spec != nil {
			listed := p.references.spec.Workload
			listed.Deploy = nil // each case and script names its own
			key = append(key, listed)
		}
		if m.open != nil {
			m.cache = m.open(key)
		}
	}
}

// hasProgramsOf reports whether a world has run no other built or pulled program. The receiver may be nil.
func (first *firstWorld) hasProgramsOf(w *World) bool {
	if first == nil {
		return false
	}
	isNewFile := func(f machine.InstalledFile) bool {
		return !f.Library && !slices.Contains(first.files, f) && cache.Holds(f.Path)
	}
	isNewImage := func(image *control.Image) bool {
		isSame := func(known *control.Image) bool { return known.Digest == image.Digest }
		return !slices.ContainsFunc(first.images, isSame)
	}
	return !slices.ContainsFunc(w.real.files, isNewFile) && !slices.ContainsFunc(w.containers.Images(), isNewImage)
}

// A transcript has all that a world has learnt from its references.
type transcript struct {
	// Course is the digest of what it has been told at its beginning.
	Course    string
	Exchanges []exchange
}

type exchange struct {
	// Question is a serial.Question, and Answer a digest.
	Question json.RawMessage
	Answer   string
}

func (c serialControl) NoteAnswer(q serial.Question, answer any) {
	if t := c.w.serial.transcript; t != nil {
		kernel.Outside(func() {
			question, _ := json.Marshal(q) // if that fails, the question can't be asked again, and the world runs
			t.Exchanges = append(t.Exchanges, exchange{question, reuse.Digest(answer)})
		})
	}
}

// encodeTranscript returns nil unless the world has kept one.
func (s *serialWorld) encodeTranscript() json.RawMessage {
	if s.transcript == nil || s.scenario == nil {
		return nil
	}
	s.transcript.Course = s.course()
	data, _ := json.Marshal(s.transcript) // it is texts
	return data
}

func (s *serialWorld) course() string {
	return reuse.Digest(s.scenario.Course(), s.references.otherRequest(s.spec.Pair, nil))
}

// Confirms implements [runner.Program].
func (p *program) Confirms(c plan.Case, encoded []byte) bool {
	s := p.prepareSerial(c, how{})
	if s.standsIn || s.misfit != nil || s.scenario == nil {
		return false
	}
	var t transcript
	if json.Unmarshal(encoded, &t) != nil || t.Course != s.course() {
		return false
	}
	for _, e := range t.Exchanges {
		var q serial.Question
		var answer any
		if json.Unmarshal(e.Question, &q) != nil || p.consult(c, s.spec, answering(s.scenario, q, &answer)) != nil {
			return false
		}
		if reuse.Digest(answer) != e.Answer {
			return false
		}
	}
	return true
}

func (p *program) keyOfReference(script serial.Script, c plan.Case) string {
	return reuse.Digest(script, caseOfScript(&script, c), p.references.otherRequest(script.Pair, &script))
}

// recallOrRun returns the result of a script from an earlier run, or else runs it. The result is nil if that fails.
//
// A test may also depend on what no basis has, such as a key that it makes before its worlds. So the plainest reference
// of each write always runs, and has to give the very data that it gave before.
func (p *program) recallOrRun(script serial.Script, c plan.Case) *serial.Reference {
	key, kept := p.keyOfReference(script, c), new(serial.Reference)
	values := p.memory.cache.Find(key)
	isKept := len(values) > 0 && json.Unmarshal(values[0], kept) == nil
	if isKept && !script.IsPlainTrial() {
		return kept
	}
	found := p.resultOf(script, c)
	switch data := dataOf(found.Reference); {
	case isKept && !bytes.Equal(data, dataOf(kept)):
		p.memory.cache.Discard()
		p.memory.isStale = true
	case isKept, found.Reference == nil, found.Basis == nil:
	case !placeInSource.Match(data): // otherwise new worlds may name another line
		p.memory.cache.Put(key, *found.Basis, found.Reference)
	}
	return found.Reference
}

var placeInSource = regexp.MustCompile(`\.go:\d`)

// dataOf returns what a reference has seen of the program, which may be nil.
func dataOf(r *serial.Reference) []byte {
	if r == nil {
		return nil
	}
	data, _ := json.Marshal([]any{r.Changes, r.Responses, r.Explored}) // it is texts and numbers
	return data
}
