package fleet

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

type lease struct {
	chunk string // its name
	msg   jetstream.Msg
	stop  func() // asking for more time
}

// A state is how far the worlds of a target were put into the queue. It is kept beside the results.
type state struct {
	Target campaign.Target `json:"target"`
	Next   uint64          `json:"next"`
	// Filling are chunks below Next that may not be in the queue yet.
	Filling []campaign.Chunk `json:"filling,omitempty"`
}

type record struct {
	Owner   string `json:"owner"` // the lease of whoever created it
	First   uint64 `json:"first"`
	Stride  uint64 `json:"stride"`
	Answers uint64 `json:"answers"` // worlds that count
	Failed  uint64 `json:"failed"`  // of these
	Died    bool   `json:"died"`    // a worker died on the world after them
}

// idOf names a chunk. It is one of a kind: a world is first in one chunk for each number of deaths,
// because what follows from a chunk follows from its one record.
func idOf(c *campaign.Chunk) string {
	return fmt.Sprintf("%s.%d.%d", keyOf(c.Target), c.First, c.Deaths)
}

const (
	fillChunks = 4       // that are put into the queue at a time
	shareOf    = 16      // the last chunks are so many, or more
	mostWorlds = 1 << 20 // of a chunk
)

// check returns an error unless a chunk may be one of this campaign's, of a target.
func (f *Fleet) check(c *campaign.Chunk, t campaign.Target) error {
	limit := uint64(1 << 62) // far from where numbers begin again at 0
	if f.campaign.Runs > 0 {
		limit = f.campaign.Runs
	}
	if c.Target != t || c.Stride != 1 || c.Count-1 >= mostWorlds || c.First >= limit || c.Count > limit-c.First || c.Deaths < 0 || c.Deaths >= campaign.MaxDeaths {
		return errors.New("it is of another target, or of worlds that the campaign does not have")
	}
	return nil
}

func (f *Fleet) readChunk(data []byte, t campaign.Target) (*campaign.Chunk, error) {
	c := new(campaign.Chunk)
	if err := decode(data, c); err != nil {
		return nil, err
	}
	return c, f.check(c, t)
}

func readRecord(data []byte) (*record, error) {
	r := new(record)
	if err := decode(data, r); err != nil {
		return nil, err
	}
	if r.Answers > mostWorlds || r.Failed > r.Answers {
		return nil, errors.New("it counts more worlds than a chunk has")
	}
	return r, nil
}

// Lease implements [campaign.Queue].
func (f *Fleet) Lease(ctx context.Context, t campaign.Target, size uint64) (*campaign.Chunk, error) {
	for {
		msg, err := f.next(ctx, t)
		if err != nil {
			return nil, err
		}
		if msg == nil {
			more, err := f.fill(ctx, t, max(size, 1))
			if more && err == nil {
				continue
			}
			return nil, err
		}
		c, err := f.readChunk(msg.Data(), t)
		if newer(err) {
			_ = msg.Nak() // or when the lease is over
			return nil, fmt.Errorf("the queue of %s: %w", t, err)
		}
		if err != nil {
			f.note("a message in the queue of %s is no chunk, and is taken out: %v", t, err)
			_ = msg.Term() // if that does not come through, it is delivered again, and taken out then
			continue
		}
		found, err := f.settled(ctx, c, nil)
		switch {
		case err != nil:
			return nil, err
		case found == nil:
			f.hold(c, msg)
			return c, nil
		}
		// It was done by who did not come to take it out of the queue.
		if err := f.follow(ctx, c, found); err != nil {
			return nil, err
		}
		f.ack(ctx, msg)
	}
}

// next takes a message of a target out of the queue for the time of a lease, nil if there is none.
func (f *Fleet) next(ctx context.Context, t campaign.Target) (msg jetstream.Msg, err error) {
	key := keyOf(t)
	err = f.try(ctx, "taking a chunk", func(ctx context.Context) error {
		f.mu.Lock()
		consumer := f.consumers[key]
		f.mu.Unlock()
		if consumer == nil {
			var err error
			consumer, err = f.js.CreateOrUpdateConsumer(ctx, f.config.Name+"-work", jetstream.ConsumerConfig{Durable: key,
				FilterSubject: f.subject(key), AckPolicy: jetstream.AckExplicitPolicy, AckWait: f.config.Lease, MaxAckPending: 100_000})
			if err != nil {
				return err
			}
			f.mu.Lock()
			f.consumers[key] = consumer
			f.mu.Unlock()
		}
		batch, err := consumer.FetchNoWait(1)
		if err != nil {
			return err
		}
		select {
		case msg = <-batch.Messages(): // nil if there is none
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := batch.Error(); msg == nil && err != nil && !errors.Is(err, jetstream.ErrNoMessages) {
			return err
		}
		return nil
	})
	return msg, err
}

// fill puts worlds of a target into the queue. It returns false if there is nothing to be put in.
func (f *Fleet) fill(ctx context.Context, t campaign.Target, size uint64) (more bool, err error) {
	key := "target." + keyOf(t)
	data, revision, err := f.get(ctx, f.results, key)
	if err != nil {
		return false, err
	}
	s := state{Target: t}
	if data != nil {
		switch err := f.readState(data, &s); {
		case newer(err):
			return false, fmt.Errorf("the state of %s: %w", t, err)
		case err != nil:
			f.note("how far %s has come can't be read, and its worlds are put into the queue from the first on: those that were run are known: %v", t, err)
			s = state{Target: t}
		}
	}
	runs := f.campaign.Runs
	switch {
	case len(s.Filling) > 0: // by somebody who may be gone
		for i := range s.Filling {
			if err := f.publish(ctx, &s.Filling[i]); err != nil {
				return false, err
			}
		}
		s.Filling = nil
	case runs > 0 && s.Next >= runs:
		left, err := f.left(ctx, t)
		if left == 0 && err == nil {
			err = campaign.ErrDrained
		}
		return false, err
	default:
		size = min(size, mostWorlds)
		for range fillChunks {
			if runs > 0 {
				size = min(size, (runs-s.Next+shareOf-1)/shareOf)
			}
			if size == 0 {
				break
			}
			s.Filling = append(s.Filling, campaign.Chunk{Target: t, First: s.Next, Stride: 1, Count: size})
			s.Next += size
		}
	}
	if data, err = encode(&s); err != nil {
		return false, err
	}
	// Where another was faster nothing is written, and the next look shows what it wrote. A write
	// whose answer was lost looks like that too.
	err = f.try(ctx, "writing "+key, func(ctx context.Context) error {
		_, err := f.results.Update(ctx, key, data, revision)
		if changed(err) {
			return nil
		}
		return err
	})
	return true, err
}

// readState reads a target's state into s, which names the target.
func (f *Fleet) readState(data []byte, s *state) error {
	t := s.Target
	if err := decode(data, s); err != nil {
		return err
	}
	if s.Target != t {
		return errors.New("it is that of another target")
	}
	for i := range s.Filling {
		if err := f.check(&s.Filling[i], t); err != nil {
			return err
		}
	}
	return nil
}

// left returns how many chunks of a target are in the queue, leased ones among them.
func (f *Fleet) left(ctx context.Context, t campaign.Target) (n uint64, err error) {
	subject := f.subject(keyOf(t))
	work, err := f.streamState(ctx, f.config.Name+"-work", subject)
	return work.Subjects[subject], err
}

func (f *Fleet) publish(ctx context.Context, c *campaign.Chunk) error {
	data, err := encode(c)
	if err != nil {
		return err
	}
	return f.try(ctx, "putting a chunk into the queue", func(ctx context.Context) error {
		_, err := f.js.Publish(ctx, f.subject(keyOf(c.Target)), data, jetstream.WithMsgID(idOf(c)))
		return err
	})
}

// hold keeps a lease until it is settled.
func (f *Fleet) hold(c *campaign.Chunk, msg jetstream.Msg) {
	c.ID = f.leases.Add(1)
	stop := make(chan struct{})
	f.mu.Lock()
	f.held[c.ID] = &lease{idOf(c), msg, sync.OnceFunc(func() { close(stop) })}
	f.mu.Unlock()
	go func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(f.config.Lease / 4):
				_ = msg.InProgress() // if the server is away the lease may be lost; the record decides then
			}
		}
	}()
}

// Settle implements [campaign.Queue].
func (f *Fleet) Settle(ctx context.Context, c *campaign.Chunk, answers []worker.Answer, died bool) (bool, error) {
	f.mu.Lock()
	l := f.held[c.ID]
	if l == nil || l.chunk != idOf(c) { // leased from a process that died, with the same number
		f.mu.Unlock()
		return false, nil
	}
	delete(f.held, c.ID)
	f.mu.Unlock()
	defer l.stop()
	if len(answers) == 0 && !died {
		_ = l.msg.Nak() // or when the lease is over
		return true, nil
	}
	mine := record{Owner: fmt.Sprint(f.instance, ".", c.ID), First: c.First, Stride: c.Stride, Answers: uint64(len(answers)), Died: died}
	for i := range answers {
		if a := &answers[i]; a.Failure != nil || a.Divergence != "" {
			mine.Failed++
			if err := f.addFailure(ctx, c.Target, a); err != nil {
				return false, err
			}
		}
	}
	found, err := f.settled(ctx, c, &mine)
	if err != nil {
		return false, err
	}
	if found.Owner == mine.Owner {
		f.recorded.Add(1)
	}
	if err := f.follow(ctx, c, found); err != nil {
		return false, err
	}
	f.ack(ctx, l.msg)
	return found.Owner == mine.Owner, nil
}

// settled returns the record of a chunk, nil if there is none. Then mine is written, unless it is nil,
// and returned. What can't be read is no record, and is removed.
func (f *Fleet) settled(ctx context.Context, c *campaign.Chunk, mine *record) (*record, error) {
	key := "done." + idOf(c)
	var written []byte
	if mine != nil {
		var err error
		if written, err = encode(mine); err != nil {
			return nil, err
		}
	}
	for {
		data, revision, err := f.get(ctx, f.results, key)
		if err == nil && data == nil && mine != nil {
			data, revision, err = f.create(ctx, f.results, key, written)
		}
		if err != nil || data == nil {
			return nil, err
		}
		r, err := readRecord(data)
		if err == nil {
			return r, nil
		}
		if newer(err) {
			return nil, fmt.Errorf("the results of %s: %w", c.Target, err)
		}
		f.note("what became of worlds %d and after of %s can't be read, and they are run again: %v", c.First, c.Target, err)
		err = f.try(ctx, "removing "+key, func(ctx context.Context) error {
			err := f.results.Delete(ctx, key, jetstream.LastRevision(revision))
			if changed(err) {
				return nil
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
}

// changed reports whether a write came to nothing because another had written.
func changed(err error) bool { return hasCode(err, jetstream.JSErrCodeStreamWrongLastSequence) }

// note tells of something that others have left. Its words may be theirs.
func (f *Fleet) note(format string, args ...any) {
	f.config.Note(outside.Line(fmt.Sprintf(format, args...)))
}

// follow puts into the queue what a record leaves of its chunk.
func (f *Fleet) follow(ctx context.Context, c *campaign.Chunk, r *record) error {
	rest := c.After(min(r.Answers, c.Count))
	rest.ID = 0
	if r.Died && rest.Count > 0 {
		// The world that may be to blame goes alone, so that it takes nothing with it.
		suspect := rest
		suspect.Count, suspect.Deaths = 1, rest.Deaths+1
		if suspect.Deaths < campaign.MaxDeaths {
			if err := f.publish(ctx, &suspect); err != nil {
				return err
			}
		}
		rest = rest.After(1)
	}
	if rest.Count == 0 {
		return nil
	}
	return f.publish(ctx, &rest)
}

// ack takes a chunk out of the queue. If it does not come through the chunk is delivered again, and
// found to be done.
func (f *Fleet) ack(ctx context.Context, msg jetstream.Msg) {
	ctx, cancel := context.WithTimeout(ctx, f.config.CallTimeout)
	defer cancel()
	_ = msg.DoubleAck(ctx)
}
