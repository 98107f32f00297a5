package generated

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// A design describes a correct service.
type design struct {
	writes     []*write
	subject    *write // the write that the job follows, and that a flaw of a handler affects
	clientKeys bool   // requests have an Idempotency-Key
	notes      bool   // requests have a $value that is stored
	retries    bool   // handlers retry their transactions
	omitsID    bool   // the response to the subject has no id
	errors     errorFormat

	ids      idFormat
	idOffset int64 // is added to counters
	times    timeFormat
	start    time.Time
	samples  sampleKind

	variations
	login loginDesign

	queue queueDesign
	job   jobDesign

	heartbeatPeriod time.Duration // 0 for no heartbeats
	logsHeartbeats  bool
	cleanupPeriod   time.Duration // 0 for no cleanup job
}

// randomOffset is the idOffset of counters that begin at another number in each world, as sequences in SQL do under Serial.
const randomOffset = -1

// A sampleKind says which of the initial rows have other values in each world.
type sampleKind string

const (
	fixedSamples sampleKind = "fixed samples"
	othersRandom sampleKind = "random unrelated samples"
	allRandom    sampleKind = "random samples"
)

type queueKind string

const (
	noQueue     queueKind = ""
	leaseQueue  queueKind = "leases"
	cursorQueue queueKind = "a cursor"
)

type queueDesign struct {
	kind     queueKind
	replicas int
	period   time.Duration
	lease    time.Duration
	charges  bool // workers call the outside API
}

type jobDesign struct {
	period     time.Duration // 0 for no job
	dueAfter   time.Duration
	onTheClock bool
}

func (d *design) hasQueue() bool { return d.queue.kind != noQueue }

func (d *design) hasJob() bool { return d.job.period > 0 }

// isAffordable allows a node that polls each second only in a small service. With two requests and an outbox as well,
// such a service took 3 million steps, and most others take fewer than 200,000.
func (d *design) isAffordable() bool {
	if d.queue.period != time.Second && d.job.period != time.Second {
		return true
	}
	pollers := d.queue.replicas
	if d.hasJob() {
		pollers++
	}
	return pollers == 1 && len(d.writes) == 1
}

// generate returns the design and the flaw of a seed. Consecutive seeds go through all flaws.
func generate(seed uint64) (*design, flaw) {
	isVaried, choices := seed >= firstVariedSeed, flaws
	if isVaried {
		choices = slices.Concat(flaws, flawsOfStructure)
	}
	f := choices[seed%uint64(len(choices))]
	random := rand.New(rand.NewPCG(seed, 0))
	for {
		d := drawDesign(random)
		if isVaried {
			d.vary(random)
		}
		if !f.fits(d) || !d.isAffordable() {
			continue
		}
		if isVaried {
			d.login = drawLogin(random) // any login fits any flaw
		}
		return d, f
	}
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func drawDesign(random *rand.Rand) *design {
	d := &design{
		writes:     oneOf(random, writeLists...),
		clientKeys: oneOf(random, false, true),
		notes:      oneOf(random, false, true),
		retries:    oneOf(random, false, true),
		errors:     oneOf(random, status503, status500, errorList, okField),

		ids:      oneOf(random, randomText, uuids, counters),
		idOffset: oneOf[int64](random, 0, randomOffset, 1<<40),
		times:    oneOf(random, rfc3339, unixSeconds, unixMillis, dates),
		start:    oneOf(random, time.Time{}, time.Date(2026, time.March, 14, 22, 41, 7, 0, time.UTC)),
		samples:  oneOf(random, fixedSamples, othersRandom, allRandom),

		heartbeatPeriod: oneOf(random, 0, 0, 0, 0, 30*time.Second, 10*time.Minute),
		logsHeartbeats:  oneOf(random, false, true),
		cleanupPeriod:   oneOf(random, 0, 0, 0, 0, 5*time.Minute, day),
	}
	d.subject = oneOf(random, d.writes...)
	idIsNeeded := d.subject == order && slices.Contains(d.writes, refund)
	d.omitsID = !idIsNeeded && oneOf(random, false, false, true)
	if oneOf(random, false, false, true) {
		d.queue = queueDesign{
			kind:     oneOf(random, leaseQueue, cursorQueue),
			replicas: oneOf(random, 1, 2),
			period:   oneOf(random, time.Second, 10*time.Second, 30*time.Second, time.Minute, 5*time.Minute),
			lease:    oneOf(random, 10*time.Second, time.Minute, 5*time.Minute, time.Hour),
			charges:  oneOf(random, false, true),
		}
	}
	if oneOf(random, false, false, true) {
		d.job = jobDesign{
			period:     oneOf(random, time.Second, time.Minute, 15*time.Minute, time.Hour, day),
			dueAfter:   oneOf(random, 0, 0, 3*day, 14*day),
			onTheClock: oneOf(random, false, true),
		}
	}
	return d
}

// String describes the design in one line. An asterisk marks the subject.
func (d *design) String() string {
	var parts []string
	addIf := func(condition bool, format string, args ...any) {
		if condition {
			parts = append(parts, fmt.Sprintf(format, args...))
		}
	}
	for _, w := range d.writes {
		addIf(w == d.subject, "%s*", w.table)
		addIf(w != d.subject, "%s", w.table)
	}
	addIf(d.clientKeys, "idempotency keys")
	addIf(d.notes, "notes")
	addIf(d.retries, "retries")
	addIf(d.omitsID, "no id in the response")
	parts = append(parts, string(d.errors), string(d.ids))
	if d.ids == counters {
		addIf(d.idOffset == randomOffset, "random offset")
		addIf(d.idOffset != randomOffset, "offset of %d", d.idOffset)
	}
	parts = append(parts, string(d.times), string(d.samples))
	addIf(d.layout != flatLists, "%s", d.layout)
	addIf(d.response != idInField, "%s", d.response)
	addIf(d.hasLines, "lines")
	addIf(d.login.carrier != noLogin, "%v", d.login)
	addIf(!d.start.IsZero(), "start in %d", d.start.Year())
	addIf(d.hasQueue(), "outbox with %s polled every %v by %d", d.queue.kind, d.queue.period, d.queue.replicas)
	addIf(d.queue.kind == leaseQueue, "lease of %v", d.queue.lease)
	addIf(d.queue.charges, "charges")
	addIf(d.chargesByPath, "ids in their paths")
	addIf(d.hasJob(), "job every %v for rows due after %v", d.job.period, d.job.dueAfter)
	addIf(d.job.onTheClock, "on the clock")
	addIf(d.heartbeatPeriod > 0, "heartbeat every %v", d.heartbeatPeriod)
	addIf(d.heartbeatPeriod > 0 && d.logsHeartbeats, "in a log")
	addIf(d.cleanupPeriod > 0, "cleanup every %v", d.cleanupPeriod)
	return strings.Join(parts, ", ")
}
