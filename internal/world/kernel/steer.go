package kernel

// steer and touch are declared again, field by field, in package runtime.
type steer struct {
	script []uint32
	asleep []uint32
	ran    []uint32
	could  []touch
	did    []touch
	spent  bool
	full   bool
	lost   bool
	fair   bool
}

type touch struct {
	step   uint32
	who    uint32
	how    uint32
	origin uint32
	what   uintptr
}

// announced is touch.origin for what the scheduling point at the beginning of a step has told.
const announced = 1

// The ways of touch.how.
const (
	read   = 1 + iota // commutes with itself
	change            // with nothing
	take              // a mutex is locked
	give              // and unlocked
	count             // the counter of a wait group changes: commutes with itself
	await             // it is waited for
	begets            // a goroutine, whose number is what, is made or may go on
	cases             // a select statement has as many cases that are ready as what says
	stops             // the group what is killed or frozen
)

// anywhere is touch.what for a value whose address is unknown.
const anywhere = 1

// caseShift is where an entry of a script has which of the ready cases of a select statement is taken.
const caseShift = 20

// lightly is set for a goroutine that is asleep, and that anything wakes.
const lightly = 1 << 31

// A Schedule says who runs in a world's first steps, each of which begins at a scheduling point and
// ends at the next.
type Schedule struct {
	// Script has the numbers of goroutines, and above them the choices of select statements.
	Script []uint32

	asleep []uint32
	fair   bool
	served bool
	run    *steer
}

// Room for one run of a program that is small enough.
const (
	MaxSteered = 1 << 12 // steps
	maxTouched = 1 << 15
)

func (s *Schedule) prepare() *steer {
	if s.run == nil {
		s.run = &steer{ran: make([]uint32, 0, MaxSteered), could: make([]touch, 0, maxTouched), did: make([]touch, 0, maxTouched)}
	}
	r := s.run
	*r = steer{script: s.Script, asleep: append(r.asleep[:0], s.asleep...), ran: r.ran[:0], could: r.could[:0], did: r.did[:0], fair: s.fair}
	return r
}

// Complete reports whether the world has come to its end, and was not left as one that is known.
func (s *Schedule) Complete() bool { return !s.run.spent && !s.run.full }
