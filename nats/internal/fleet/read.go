package fleet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// All reads go to the leader of a stream, one message for each call. The client's own methods can
// miss data without an error: Get asks any replica, even one that lags, and Keys returns a part of
// the keys when its time is over.

// A message is one that a stream holds.
type message struct {
	Subject  string `json:"subject"`
	Sequence uint64 `json:"seq"`
	Header   []byte `json:"hdrs"`
	Data     []byte `json:"data"`
}

// A query asks for the last message of a subject, or for the first from a sequence number on.
type query struct {
	Last string `json:"last_by_subj,omitempty"`
	Next string `json:"next_by_subj,omitempty"` // may have wildcards
	From uint64 `json:"seq,omitempty"`
}

// read returns a message of a stream, or nil if there is no such message.
func (f *Fleet) read(ctx context.Context, stream string, q query) (m *message, err error) {
	request, err := json.Marshal(q)
	if err != nil {
		return nil, err
	}
	err = f.try(ctx, "reading "+q.Last+q.Next, func(ctx context.Context) error {
		answer, err := f.conn.RequestWithContext(ctx, jetstream.DefaultAPIPrefix+"STREAM.MSG.GET."+stream, request)
		if err != nil {
			return err
		}
		var r struct {
			Message *message            `json:"message"`
			Error   *jetstream.APIError `json:"error"`
		}
		switch err := json.Unmarshal(answer.Data, &r); {
		case err != nil:
			return err
		case r.Error != nil && r.Error.ErrorCode != jetstream.JSErrCodeMessageNotFound:
			return r.Error
		case r.Error == nil && r.Message == nil:
			return errors.New("the answer has neither a message nor an error")
		}
		m = r.Message
		return nil
	})
	return m, err
}

// streamState returns the state of a stream, with the subjects that match a filter if there is one.
func (f *Fleet) streamState(ctx context.Context, name, filter string) (state jetstream.StreamState, err error) {
	err = f.try(ctx, "looking at the stream "+name, func(ctx context.Context) error {
		stream, err := f.js.Stream(ctx, name)
		if err != nil {
			return err
		}
		info := stream.CachedInfo()
		if filter != "" {
			if info, err = stream.Info(ctx, jetstream.WithSubjectFilter(filter)); err != nil {
				return err
			}
		}
		if info.Cluster != nil && info.Cluster.Leader == "" {
			return errNoLeader
		}
		state = info.State
		return nil
	})
	return state, err
}

// scan calls do for each matching message that a stream has now, in order. It is for subjects that
// are written once: it misses a message that is replaced meanwhile.
func (f *Fleet) scan(ctx context.Context, stream, filter string, do func(*message) error) error {
	state, err := f.streamState(ctx, stream, "")
	if err != nil {
		return err
	}
	for from := uint64(1); from <= state.LastSeq; {
		m, err := f.read(ctx, stream, query{Next: filter, From: from})
		if err != nil || m == nil {
			return err
		}
		if err := do(m); err != nil {
			return err
		}
		from = m.Sequence + 1
	}
	return nil
}

// latest calls do for the last message of each matching subject. It is for few subjects.
func (f *Fleet) latest(ctx context.Context, stream, filter string, do func(*message) error) error {
	state, err := f.streamState(ctx, stream, filter)
	if err != nil {
		return err
	}
	for _, subject := range slices.Sorted(maps.Keys(state.Subjects)) {
		m, err := f.read(ctx, stream, query{Last: subject})
		if err == nil && m != nil {
			err = do(m)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// deleted reports whether a message of a bucket says that its key was removed.
func (m *message) deleted() bool {
	header, err := nats.DecodeHeadersMsg(m.Header)
	return err == nil && header.Get("KV-Operation")+header.Get(jetstream.MarkerReasonHeader) != ""
}

// get returns what a key holds, nil if there is none, and the revision that an update has to name.
func (f *Fleet) get(ctx context.Context, kv jetstream.KeyValue, key string) (value []byte, revision uint64, err error) {
	m, err := f.read(ctx, "KV_"+kv.Bucket(), query{Last: "$KV." + kv.Bucket() + "." + key})
	switch {
	case err != nil || m == nil:
		return nil, 0, err
	case m.deleted():
		return nil, m.Sequence, nil
	}
	return append([]byte{}, m.Data...), m.Sequence, nil // an empty value is not nil
}

// A lister is scan or latest.
type lister func(ctx context.Context, stream, filter string, do func(*message) error) error

// values calls do for each key of a bucket that matches a filter. If do returns an error the key is
// skipped with a note, unless the value is from a newer release.
func (f *Fleet) values(
	ctx context.Context, list lister, kv jetstream.KeyValue, filter string, do func(key string, value []byte) error,
) error {
	prefix := "$KV." + kv.Bucket() + "."
	return list(ctx, "KV_"+kv.Bucket(), prefix+filter, func(m *message) error {
		if m.deleted() {
			return nil
		}
		key := strings.TrimPrefix(m.Subject, prefix)
		switch err := do(key, m.Data); {
		case newer(err):
			return fmt.Errorf("%s: %w", kv.Bucket(), err)
		case err != nil:
			f.note("%s of %s can't be read, and is passed over: %v", key, kv.Bucket(), err)
		}
		return nil
	})
}
