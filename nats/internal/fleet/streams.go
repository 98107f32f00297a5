package fleet

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// replicas is how many servers of a cluster hold each stream. Three survive the loss of one.
const replicas = 3

// Error codes of JetStream that the client has no names for (nats-server, server/errors.json).
const (
	codeNoLeader      jetstream.ErrorCode = 10008
	codeSameMessageID jetstream.ErrorCode = 10158 // a message with this ID is being replicated
	codeSameSubject   jetstream.ErrorCode = 10164 // a write to this key is being replicated
)

// errNoLeader says that a replica has answered for its stream. What it says may be out of date.
var errNoLeader = errors.New("the stream has no leader")

// hasCode reports whether an error is JetStream's, with this code.
func hasCode(err error, code jetstream.ErrorCode) bool {
	var api *jetstream.APIError
	return errors.As(err, &api) && api.ErrorCode == code
}

// refused reports whether JetStream has considered a request, and said no.
func refused(err error) bool {
	return errors.As(err, new(*jetstream.APIError)) && !hasCode(err, codeNoLeader) && !noJetStream(err)
}

func noJetStream(err error) bool {
	return errors.Is(err, jetstream.ErrJetStreamNotEnabled) ||
		errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount)
}

// requireJetStream returns an error if the server has no JetStream. A cluster looks like that for a
// moment while it starts, so the answer counts only if it stays the same.
func (f *Fleet) requireJetStream(ctx context.Context, server string) error {
	var since time.Time
	var missing error
	err := f.try(ctx, "asking for JetStream", func(ctx context.Context) error {
		_, err := f.js.AccountInfo(ctx)
		switch {
		case !noJetStream(err):
			since = time.Time{}
		case since.IsZero():
			since = time.Now()
		case time.Since(since) >= min(f.config.CallTimeout, f.config.Patience/2):
			missing, err = err, nil
		}
		return err
	})
	if missing != nil {
		return fmt.Errorf("%s has no JetStream for this account: start the server with -js, and give the account "+
			"`jetstream: enabled` if it has accounts (%w)", server, missing)
	}
	return err
}

// The names of a campaign's buckets.
func (f *Fleet) resultsBucket() string  { return f.config.Name + "-results" }
func (f *Fleet) findingsBucket() string { return f.config.Name + "-findings" }
func (f *Fleet) filesBucket() string    { return f.config.Name + "-files" }

// corpusBucket is the object store in which release aeab153 has its files and its corpus.
func (f *Fleet) corpusBucket() string { return f.config.Name + "-corpus" }

// createStreams creates the stream and the buckets that the campaign lacks.
func (f *Fleet) createStreams(ctx context.Context) error {
	work := f.config.Name + "-work"
	err := f.ensure(ctx, work, func(ctx context.Context, replicas int) error {
		// JetStream itself drops messages that are published twice within this time; later ones are
		// found to be done when they are leased.
		_, err := f.js.CreateStream(ctx, jetstream.StreamConfig{Name: work, Subjects: []string{f.subject("*")},
			Retention: jetstream.WorkQueuePolicy, Duplicates: 10 * time.Minute, Replicas: replicas})
		return err
	})
	if err != nil {
		return err
	}
	for _, bucket := range []string{f.resultsBucket(), f.findingsBucket()} {
		err := f.ensure(ctx, "KV_"+bucket, func(ctx context.Context, replicas int) error {
			_, err := f.js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: bucket, Replicas: replicas})
			return err
		})
		if err != nil {
			return err
		}
	}
	if err := f.ensureObjectStore(ctx, f.filesBucket()); err != nil {
		return err
	}
	return f.ensure(ctx, "OBJ_"+f.corpusBucket(), nil)
}

func (f *Fleet) ensureObjectStore(ctx context.Context, bucket string) error {
	return f.ensure(ctx, "OBJ_"+bucket, func(ctx context.Context, replicas int) error {
		_, err := f.js.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: bucket, Replicas: replicas})
		return err
	})
}

// ensure creates a stream if it is missing and create is not nil. On a cluster it raises the
// stream's replicas to three. It changes nothing else, so what an operator has set stays.
func (f *Fleet) ensure(ctx context.Context, name string, create func(ctx context.Context, replicas int) error) error {
	return f.try(ctx, "opening the stream "+name, func(ctx context.Context) error {
		stream, err := f.js.Stream(ctx, name)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			if create == nil {
				return nil
			}
			if err = create(ctx, replicas); refused(err) && !errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
				err = create(ctx, 1) // a single server, a small cluster, or a limit of the account
			}
			if err == nil || errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) { // another machine was faster
				stream, err = f.js.Stream(ctx, name)
			}
			if errors.Is(err, jetstream.ErrStreamNotFound) {
				return errors.New("the cluster is still creating it")
			}
		}
		if err != nil {
			return err
		}
		info := stream.CachedInfo()
		if info.Cluster != nil && info.Cluster.Leader == "" {
			return errNoLeader
		}
		if info.Cluster == nil || info.Cluster.Name == "" || info.Config.Replicas >= replicas {
			return nil
		}
		raised := info.Config
		raised.Replicas = replicas
		if _, err = f.js.UpdateStream(ctx, raised); refused(err) {
			f.note("the stream %s is on fewer than %d servers, so the loss of one can stop the campaign: %v",
				name, replicas, err)
			return nil
		}
		return err
	})
}

// openBuckets opens the buckets of a campaign. The error is ErrBucketNotFound if there is none.
func (f *Fleet) openBuckets(ctx context.Context) error {
	return f.try(ctx, "opening the buckets", func(ctx context.Context) (err error) {
		if f.results, err = f.js.KeyValue(ctx, f.resultsBucket()); err == nil {
			f.findings, err = f.js.KeyValue(ctx, f.findingsBucket())
		}
		return err
	})
}
