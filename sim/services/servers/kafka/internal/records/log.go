package records

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A Log has the batches of one replica, from offset 0. All that a broker knows of producers and transactions follows
// from these batches, so it is still right after the log was cut back.
type Log []*Batch

// A Transaction is one that has written to a log.
type Transaction struct {
	Producer int64
	Epoch    int16
	First    int64 // the offset of its first record
}

// End returns the offset of the next record.
func (l Log) End() int64 {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].End()
}

// Below returns the batches that end at an offset or before. Appending to them leaves the log as it is.
func (l Log) Below(offset int64) Log { return slices.Clip(l[:l.index(offset)]) }

// From returns the batch that has an offset, and the later ones.
func (l Log) From(offset int64) []*Batch { return l[l.index(offset):] }

func (l Log) index(offset int64) int {
	return sort.Search(len(l), func(i int) bool { return l[i].End() > offset })
}

// Has reports whether a batch is in the log.
func (l Log) Has(b *Batch) bool {
	i := l.index(b.FirstOffset)
	return i < len(l) && l[i] == b
}

// Common returns the offset from which two logs of a partition differ.
func (l Log) Common(other Log) int64 {
	return l[:sort.Search(min(len(l), len(other)), func(i int) bool { return l[i] != other[i] })].End()
}

// EndAt returns where the log ended when a batch with some number was appended.
func (l Log) EndAt(number uint64) int64 {
	return l[:sort.Search(len(l), func(i int) bool { return l[i].Number > number })].End()
}

// Append gives a batch its offsets, and returns the log with it.
func (l Log) Append(b *Batch, leaderEpoch int32) Log {
	b.FirstOffset, b.PartitionLeaderEpoch, b.appended, b.open = l.End(), leaderEpoch, time.Now(), l.Open()
	i := slices.IndexFunc(b.open, func(t Transaction) bool { return t.Producer == b.ProducerID })
	switch {
	case b.isMarker() && i >= 0:
		if b.records()[0].Key[3] == 0 {
			b.aborts = &b.open[i]
		}
		b.open = slices.Concat(b.open[:i], b.open[i+1:])
	case b.IsTransactional() && !b.isMarker() && i < 0:
		b.open = append(slices.Clip(b.open), Transaction{b.ProducerID, b.ProducerEpoch, b.FirstOffset})
	}
	return append(l, b)
}

// Open returns the transactions that have no marker yet, the oldest first.
func (l Log) Open() []Transaction {
	if len(l) == 0 {
		return nil
	}
	return l[len(l)-1].open
}

// Stable returns the offset below which all transactions have ended: the last stable offset of KIP-98.
func (l Log) Stable() int64 {
	if open := l.Open(); len(open) > 0 {
		return open[0].First
	}
	return l.End()
}

// Aborted returns the aborted transactions that may have records between two offsets.
func (l Log) Aborted(from, to int64) (all []Transaction) {
	for _, b := range l.From(from) {
		if b.aborts != nil && b.aborts.First < to {
			all = append(all, *b.aborts)
		}
	}
	return all
}

// rememberedBatches is how many batches of a producer a broker recognizes (ProducerStateEntry.java).
const rememberedBatches = 5

// Check looks at the sequence numbers of a new batch, as ProducerAppendInfo.java does. It returns the earlier copy of a
// batch that is sent again.
func (l Log) Check(b *Batch) (earlier *Batch, err *kerr.Error) {
	if b.ProducerID < 0 {
		return nil, nil
	}
	var latest *Batch // a marker may have raised the epoch
	var recent []*Batch
	for i := len(l) - 1; i >= 0 && len(recent) < rememberedBatches; i-- {
		if l[i].ProducerID != b.ProducerID {
			continue
		}
		if latest == nil {
			latest = l[i]
		}
		if l[i].ProducerEpoch != b.ProducerEpoch {
			break
		}
		if !l[i].isMarker() {
			recent = append(recent, l[i])
		}
	}
	for _, old := range recent {
		if old.FirstSequence == b.FirstSequence && old.LastOffsetDelta == b.LastOffsetDelta {
			return old, nil
		}
	}
	isOwn := func(t Transaction) bool { return t.Producer == b.ProducerID }
	switch {
	case latest == nil: // an unknown producer may begin anywhere (KIP-360)
		return nil, nil
	case b.ProducerEpoch < latest.ProducerEpoch:
		return nil, kerr.InvalidProducerEpoch
	case recent == nil && b.FirstSequence != 0, recent != nil && b.FirstSequence != recent[0].nextSequence():
		return nil, kerr.OutOfOrderSequenceNumber
	case !b.IsTransactional() && slices.ContainsFunc(l.Open(), isOwn):
		return nil, kerr.InvalidTxnState
	}
	return nil, nil
}

// Forgets reports whether a producer had expired at some time, since it had written nothing for so long before. A
// broker then takes any batch of it, even a retry (ProducerStateManager.java). Times are in milliseconds.
func (l Log) Forgets(producer, at, after int64) bool {
	if producer < 0 || slices.ContainsFunc(l.Open(), func(t Transaction) bool { return t.Producer == producer }) {
		return false
	}
	for _, b := range slices.Backward(l) {
		if b.ProducerID == producer {
			return b.appended.UnixMilli() < at && at-b.MaxTimestamp >= after
		}
	}
	return false
}

func (b *Batch) nextSequence() int32 {
	return (b.FirstSequence + b.LastOffsetDelta + 1) & math.MaxInt32
}

// EndOfEpoch returns the last leader epoch of the log that is not above the given one, and where that ends (KIP-279).
func (l Log) EndOfEpoch(epoch int32) (int32, int64) {
	n := sort.Search(len(l), func(i int) bool { return l[i].PartitionLeaderEpoch > epoch })
	if n > 0 {
		epoch = l[n-1].PartitionLeaderEpoch
	}
	return epoch, l[:n].End()
}

// FindTime returns the first record from an offset on whose timestamp is at least the given one. Its offset is -1 if
// there is none.
func (l Log) FindTime(from, timestamp int64) (offset, found int64) {
	for _, b := range l.From(from) {
		if b.MaxTimestamp < timestamp {
			continue
		}
		for _, r := range b.records() {
			if offset := b.FirstOffset + int64(r.OffsetDelta); offset >= from && b.timeOf(r) >= timestamp {
				return offset, b.timeOf(r)
			}
		}
	}
	return -1, -1
}

// Size returns how many bytes the log has from an offset on.
func (l Log) Size(from int64) int64 { return sizeOf(l.From(from)) }

// Producers describes those with an ID that have written to the log.
func (l Log) Producers() (all []kmsg.DescribeProducersResponseTopicPartitionActiveProducer) {
	seen := map[int64]bool{-1: true}
	for _, b := range slices.Backward(l) {
		if seen[b.ProducerID] || b.isMarker() {
			continue
		}
		p := kmsg.DescribeProducersResponseTopicPartitionActiveProducer{
			ProducerID: b.ProducerID, ProducerEpoch: int32(b.ProducerEpoch), LastSequence: b.nextSequence() - 1,
			LastTimestamp: b.MaxTimestamp, CurrentTxnStartOffset: -1,
		}
		for _, t := range l.Open() {
			if t.Producer == b.ProducerID {
				p.CurrentTxnStartOffset = t.First
			}
		}
		seen[b.ProducerID], all = true, append(all, p)
	}
	return all
}
