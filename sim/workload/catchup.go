package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
)

const (
	// openEnded is the length of a watch that stays open until it has been judged. It has a deadline all the same,
	// because some functions heed only that.
	openEnded = 24 * time.Hour
	// tcpTimeout is how long TCP on Linux keeps sending to a peer that is gone, rounded up (see tcp_retries2 in
	// tcp(7)). A correct watch can be silent for so long before it gets an error.
	tcpTimeout = 16 * time.Minute
)

// A replay is a client that watches the whole history after healing, and resumes after errors.
type replay struct {
	server string
	// The run's lock guards these.
	client int
	from   int64       // where its latest watch began
	errs   errorCounts // of the watches that have ended without getting beyond from
}

// resume checks that deletes work, and that watches catch up with one last put.
func (w *watching[C]) resume() {
	var target int64
	put := func(c *client[C]) (err error) {
		target, err = w.change(c, finalKey, w.r.newValue())
		return err
	}
	remove := func(c *client[C]) error {
		if err := put(c); err != nil {
			return err
		}
		revision, err := w.change(c, finalKey, "")
		if err == nil && revision == 0 {
			return errors.New("a delete does not find a key that was just put")
		}
		return err
	}
	if (w.Delete == nil || w.r.insist(kindOfCall("delete", &w.h), remove)) &&
		w.r.insist(kindOfCall("put", &w.h), put) {
		w.catchUp(target)
		w.readEverywhere()
	}
	w.judge()
}

// catchUp waits until each open watch has delivered a revision, and so has a replay through each server. A slow watch
// may take as long as it likes: catchUp gives up only when none of them makes progress any more.
func (w *watching[C]) catchUp(target int64) {
	r := w.r
	ctx, cancel := context.WithCancel(r.over)
	defer w.closeStreams()
	defer cancel()
	var replays []*replay
	for _, server := range r.Servers {
		p := &replay{server: server, client: -1, from: 1}
		replays = append(replays, p)
		r.newClient(server, func(_ context.Context, c *client[C]) { w.replay(ctx, c, p, target) })
	}
	reached, since := make(map[int]int64), r.w.Elapsed()
	for pause := firstPause; ; pause = min(2*pause, longestPause/4) {
		time.Sleep(pause)
		streams, unfinished := w.behind(replays, target)
		if len(streams)+len(unfinished) == 0 {
			return
		}
		advance := func(client int, next int64) {
			if next > reached[client] {
				reached[client], since = next, r.w.Elapsed()
			}
		}
		for _, s := range streams {
			advance(s.client, s.next)
		}
		for _, p := range unfinished {
			advance(p.client, p.from)
		}
		now := r.w.Elapsed()
		silent := slices.IndexFunc(streams, func(s stream) bool { return now-s.began >= r.Recovery/2 })
		switch {
		case silent >= 0 && now-since >= r.Recovery+tcpTimeout:
			w.fallsSilent(streams[silent], target, r.Recovery+tcpTimeout)
			return
		case silent < 0 && len(unfinished) > 0 && now-since >= r.Recovery:
			p := unfinished[0]
			r.verdict.notLive(noRecovery, fmt.Sprintf("%s after the faults ended, watches through %s are still "+
				"stuck at revision %d of %d; %v", source.Minutes(r.Recovery), p.server, p.from-1, target, p.errs))
			return
		}
	}
}

var errEndsEarly = errors.New("the watch ends early without an error")

// replay watches from the oldest revision that the server has, up to the target.
func (w *watching[C]) replay(ctx context.Context, c *client[C], p *replay, target int64) {
	c.timeout = 5 * w.r.Timeout
	from, errs := int64(1), errorCounts(nil)
	for pause := afterError; ; {
		w.r.mu.Lock()
		p.client, p.from, p.errs = c.id, from, slices.Clone(errs)
		w.r.mu.Unlock()
		if from > target || !sleep(ctx, pause) {
			return
		}
		next, err := w.watch(c, from, openEnded, 0, target)
		if oldest := Compacted(0); errors.As(err, &oldest) {
			next = max(next, int64(oldest))
		}
		if pause = min(2*pause, longestPause); next > from {
			from, pause, errs = next, afterError, nil
		} else {
			errs.add(c.server, cmp.Or(err, errEndsEarly).Error())
		}
	}
}

// behind returns copies of the open streams and of the replays that have not reached the target. It ends the
// watches that have.
func (w *watching[C]) behind(replays []*replay, target int64) (streams []stream, unfinished []replay) {
	w.r.mu.Lock()
	defer w.r.mu.Unlock()
	arrived := make(map[int]bool) // by client
	for _, s := range w.streams {
		if s.next > target {
			arrived[s.client] = true
			s.cancel()
		} else if s.open() {
			streams = append(streams, *s)
		}
	}
	for _, p := range replays {
		if p.from <= target && !arrived[p.client] {
			unfinished = append(unfinished, *p)
		}
	}
	return streams, unfinished
}

// fallsSilent notes that a watch has neither caught up nor ended.
func (w *watching[C]) fallsSilent(s stream, target int64, waited time.Duration) {
	var suspects []int
	for _, op := range w.h.Operations() {
		if op.Client == s.client && op.Pending || op.In.kind == "put" && op.Out.revision == target {
			suspects = append(suspects, op.ID)
		}
	}
	w.r.verdict.of(&w.h).add("watch falls silent", suspects, "%v, called at %v, is still open, but has delivered "+
		"nothing beyond revision %d for %s after the faults ended, although revision %d exists (if its server has "+
		"lost power, the client may lack keep-alive probes)",
		s.in, s.began.Round(time.Millisecond), s.next-1, source.Minutes(waited), target)
}

// closeStreams ends the watches that are still open.
func (w *watching[C]) closeStreams() {
	w.r.mu.Lock()
	defer w.r.mu.Unlock()
	for _, s := range w.streams {
		s.cancel()
	}
}
