package generated

import (
	"slices"
	"strings"
)

// A flaw is a bug that can be planted in a service. It does no harm while distinct requests arrive one at a time without
// faults. It can corrupt data with at most two faults and two requests, not counting the order or pick that they need.
type flaw struct {
	name string
	// needs has the conditions under which the flaw can corrupt data.
	needs []condition
	// properties has the properties of Serial that describe the corruption.
	properties []string
	// store replaces service.storeCorrectly for the subject. Workers and jobs check the name of the flaw instead.
	store func(*service, *write, input) (result, error)
}

func (f flaw) fits(d *design) bool {
	for _, holds := range f.needs {
		if !holds(d) {
			return false
		}
	}
	return true
}

// pattern returns the value for Config.Expect.
func (f flaw) pattern() string { return "^(" + strings.Join(f.properties, "|") + "): " }

// The names of the flaws of workers and jobs.
const (
	ackBeforeWork        = "ack before the work"
	cursorSkipsBatch     = "cursor skips the rest of a batch"
	endlessLease         = "lease never ends"
	repeatedReceipt      = "consumer is not idempotent"
	missingChargeKey     = "charge has no idempotency key"
	swallowedChargeError = "error of a charge is swallowed"
	takeoverChangesKey   = "takeover of a lease changes the key"
	takeoverAcksFirst    = "takeover of a lease acks before the work"
	jobMarksFirst        = "job marks a row before its work"
	jobMarksLast         = "job marks a row after its work"
)

var (
	lost       = []string{"lost effect"}
	duplicated = []string{"duplicated effect"}
	partial    = []string{"partial effect"}
	// A client's retry may complete a request that is half done.
	halfDone = []string{"partial effect", "unfinished request"}
	// Two equal requests that both succeed can't be told from one request that has its effect twice.
	doubleSpend = []string{"no serial order", "duplicated effect"}
)

var flaws = []flaw{
	{
		name:       "update in a second transaction",
		needs:      []condition{neverRefuses},
		properties: halfDone,
		store:      (*service).updateSeparately,
	},
	{
		name:       "checked update in a second transaction",
		needs:      []condition{not(neverRefuses)},
		properties: slices.Concat(halfDone, doubleSpend),
		store:      (*service).updateSeparately,
	},
	{
		name:       "outbox in a second transaction",
		needs:      []condition{(*design).hasQueue},
		properties: halfDone,
		store:      (*service).enqueueSeparately,
	},
	{
		name:       "error is swallowed",
		needs:      []condition{omitsID, not(retries)},
		properties: lost,
		store:      (*service).swallowError,
	},
	{
		name:       "error is reported as a refusal",
		needs:      []condition{refusesByStatus, not(retries)},
		properties: []string{"refused but applied"},
		store:      (*service).refuseAfterError,
	},
	{
		name:       "response before the write",
		needs:      []condition{omitsID, neverRefuses, hasOneWrite},
		properties: lost,
		store:      (*service).respondBeforeWrite,
	},
	{
		name:       "retry is not idempotent",
		needs:      []condition{retries, neverRefuses, not(hasClientKeys)},
		properties: duplicated,
		store:      (*service).retryWithoutKey,
	},
	{
		name:       "client's idempotency key is ignored",
		needs:      []condition{hasClientKeys, neverRefuses},
		properties: duplicated,
		store:      (*service).ignoreClientKey,
	},
	{
		name:       "lost update",
		needs:      []condition{neverRefuses},
		properties: []string{"no serial order"},
		store:      (*service).readThenWrite,
	},
	{
		name:       "check-then-act",
		needs:      []condition{not(neverRefuses)},
		properties: doubleSpend,
		store:      (*service).checkThenAct,
	},
	{
		name:       "date is extended twice",
		needs:      []condition{renews, retries, not(hasClientKeys)},
		properties: duplicated,
		store:      (*service).updateOnEachAttempt,
	},
	{
		name:       "date is not extended",
		needs:      []condition{renews},
		properties: halfDone,
		store:      (*service).updateSeparately,
	},
	{name: ackBeforeWork, needs: []condition{(*design).hasQueue}, properties: partial},
	{name: cursorSkipsBatch, needs: []condition{hasCursor, neverRefuses}, properties: partial},
	{name: endlessLease, needs: []condition{hasLeases}, properties: partial},
	{name: repeatedReceipt, needs: []condition{deliversOnceWithoutFaults}, properties: duplicated},
	{name: missingChargeKey, needs: []condition{charges, deliversOnceWithoutFaults}, properties: duplicated},
	{name: swallowedChargeError, needs: []condition{charges}, properties: partial},
	{name: takeoverChangesKey, needs: []condition{charges, hasLeases}, properties: duplicated},
	{name: takeoverAcksFirst, needs: []condition{hasLeases}, properties: partial},
	{name: jobMarksFirst, needs: []condition{(*design).hasJob}, properties: partial},
	{name: jobMarksLast, needs: []condition{(*design).hasJob}, properties: duplicated},
}

// flawsOfStructure leave the same values in the data and in the responses, but in the wrong places. Only the seeds from
// firstVariedSeed on have them.
var flawsOfStructure = []flaw{
	{
		name:       "retry swaps the quantities of two lines",
		needs:      []condition{retries, hasLines},
		properties: []string{"no serial order", "partial effect"},
		store:      (*service).swapLinesOnRetry,
	},
	{
		name:       "client gets the id of another client's record",
		needs:      []condition{hasNotes, neverRefuses, not(omitsID)},
		properties: []string{"no serial order"},
		store:      (*service).respondWithLatest,
	},
}

type condition func(*design) bool

func not(holds condition) condition { return func(d *design) bool { return !holds(d) } }

func neverRefuses(d *design) bool    { return d.subject.allowed == nil }
func renews(d *design) bool          { return d.subject == renewal }
func hasOneWrite(d *design) bool     { return len(d.writes) == 1 }
func hasClientKeys(d *design) bool   { return d.clientKeys }
func retries(d *design) bool         { return d.retries }
func hasLines(d *design) bool        { return d.hasLines }
func hasNotes(d *design) bool        { return d.notes }
func omitsID(d *design) bool         { return d.omitsID }
func refusesByStatus(d *design) bool { return d.errors.usesStatus() }
func hasLeases(d *design) bool       { return d.queue.kind == leaseQueue }
func hasCursor(d *design) bool       { return d.queue.kind == cursorQueue }
func charges(d *design) bool         { return d.queue.charges }

// deliversOnceWithoutFaults is false for two replicas that share a cursor, since both may read the same batch.
func deliversOnceWithoutFaults(d *design) bool { return hasLeases(d) || d.queue.replicas == 1 }
