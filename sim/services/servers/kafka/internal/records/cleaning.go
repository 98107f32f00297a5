package records

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A Retention has the settings of a topic that say which records go. Times are in milliseconds, and -1 is no limit.
type Retention struct {
	Delete, Compact           bool // cleanup.policy
	Time, Bytes               int64
	SegmentTime, SegmentBytes int64
}

// Clean removes what the settings allow from a log that starts at an offset, and returns the new start. Like Kafka it
// works on whole segments. If it is eager, it deletes as if each batch had a segment of its own.
func (l Log) Clean(start int64, r Retention, eager bool) int64 {
	batches := l.From(start)
	segments := r.split(batches)
	if r.Compact && len(segments) > 1 {
		compact(slices.Concat(segments[:len(segments)-1]...))
	}
	if eager {
		segments = slices.Collect(slices.Chunk(batches, 1))
	}
	left := sizeOf(batches)
	for _, segment := range segments {
		left -= sizeOf(segment)
		old := r.Time >= 0 && !slices.ContainsFunc(segment, func(b *Batch) bool { return b.age(eager) <= r.Time })
		if !r.Delete || !old && (r.Bytes < 0 || left < r.Bytes) {
			break
		}
		start = segment[len(segment)-1].End()
	}
	return start
}

// age returns that of a batch in milliseconds. Kafka goes by the producer's timestamp, if there is one. A strict
// age is never more than the time that the batch has been in the log.
func (b *Batch) age(strict bool) int64 {
	kept := time.Since(b.appended).Milliseconds()
	if stamped := time.Now().UnixMilli() - b.MaxTimestamp; b.MaxTimestamp > 0 && (!strict || stamped < kept) {
		return stamped
	}
	return kept
}

// split returns the segments of some batches (LogSegment.shouldRoll).
func (r Retention) split(batches []*Batch) (segments [][]*Batch) {
	first, size := 0, int64(0)
	for i, b := range batches {
		size += int64(b.Size())
		if i > first && (size > r.SegmentBytes || b.MaxTimestamp-batches[first].MaxTimestamp > r.SegmentTime) {
			segments, first, size = append(segments, batches[first:i]), i, int64(b.Size())
		}
	}
	if first < len(batches) {
		segments = append(segments, batches[first:])
	}
	return segments
}

func sizeOf(batches []*Batch) (sum int64) {
	for _, b := range batches {
		sum += int64(b.Size())
	}
	return sum
}

// compact keeps the last record of each key. It leaves transactions alone.
func compact(batches []*Batch) {
	seen := make(map[string]bool)
	for _, b := range slices.Backward(batches) {
		if b.IsTransactional() {
			continue
		}
		var kept []kmsg.Record
		all := b.records()
		for _, r := range slices.Backward(all) {
			if !seen[string(r.Key)] {
				seen[string(r.Key)], kept = true, append(kept, r)
			}
		}
		if slices.Reverse(kept); len(kept) < len(all) {
			b.setRecords(kept)
		}
	}
}
