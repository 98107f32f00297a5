package fleet

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nuid"
)

// Objects have the layout of NATS's object store, so that the nats command reads them: parts under
// one subject, and then an entry that describes them. Each part is written and read by a call of
// its own, which is repeated if a server fails. The client's own methods have one time-out for a
// whole object, and its list waits for ever if the last entry can't be read.

// errUnusable says that the server has answered, and that an object is damaged or too large.
var errUnusable = errors.New("can't be fetched")

// partSize returns how many bytes go into one message. It leaves room for headers.
func (f *Fleet) partSize() int { return int(max(min(f.conn.MaxPayload()/2, 128<<10), 1)) }

func entrySubject(bucket, name string) string {
	return "$O." + bucket + ".M." + base64.URLEncoding.EncodeToString([]byte(name))
}

func partsSubject(bucket, id string) string { return "$O." + bucket + ".C." + id }

func digest(data []byte) string {
	sum := sha256.New()
	sum.Write(data)
	return jetstream.GetObjectDigestValue(sum)
}

// entry returns the entry of an object, or nil if there is none that can be read.
func (f *Fleet) entry(ctx context.Context, bucket, name string) (*jetstream.ObjectInfo, error) {
	m, err := f.read(ctx, "OBJ_"+bucket, query{Last: entrySubject(bucket, name)})
	entry := new(jetstream.ObjectInfo)
	if err != nil || m == nil || json.Unmarshal(m.Data, entry) != nil || entry.Deleted {
		return nil, err
	}
	return entry, nil
}

// putObject stores data under a name. The object appears whole or not at all.
func (f *Fleet) putObject(ctx context.Context, bucket, name string, data []byte) error {
	if name == "" {
		return errors.New("a file to be shared has no name")
	}
	entry := jetstream.ObjectInfo{
		ObjectMeta: jetstream.ObjectMeta{Name: name}, Bucket: bucket, NUID: nuid.Next(),
		Size: uint64(len(data)), Digest: digest(data),
	}
	old, err := f.entry(ctx, bucket, name)
	if err != nil || old != nil && old.Digest == entry.Digest {
		return err
	}
	publish := func(m *nats.Msg) error {
		id := jetstream.WithMsgID(fmt.Sprint(entry.NUID, ".", entry.Chunks)) // a repeated call stores nothing
		return f.try(ctx, "storing "+name, func(ctx context.Context) error {
			_, err := f.js.PublishMsg(ctx, m, id)
			return err
		})
	}
	for part := range slices.Chunk(data, f.partSize()) {
		if err := publish(&nats.Msg{Subject: partsSubject(bucket, entry.NUID), Data: part}); err != nil {
			return err
		}
		entry.Chunks++
	}
	m := nats.NewMsg(entrySubject(bucket, name))
	m.Header.Set(jetstream.MsgRollup, jetstream.MsgRollupSubject)
	if m.Data, err = json.Marshal(&entry); err != nil {
		return err
	}
	return publish(m)
}

// objects returns the entries of an object store. One that does not exist has none.
func (f *Fleet) objects(ctx context.Context, bucket string) (all []*jetstream.ObjectInfo, err error) {
	err = f.latest(ctx, "OBJ_"+bucket, "$O."+bucket+".M.>", func(m *message) error {
		entry := new(jetstream.ObjectInfo)
		if json.Unmarshal(m.Data, entry) != nil {
			f.note("%s of %s can't be read, and is passed over", m.Subject, bucket)
		} else if !entry.Deleted {
			all = append(all, entry)
		}
		return nil
	})
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, nil
	}
	return all, err
}

// object returns the data of an object that has at most limit bytes.
func (f *Fleet) object(ctx context.Context, bucket string, entry *jetstream.ObjectInfo, limit uint64) ([]byte, error) {
	if entry.Size > limit {
		return nil, fmt.Errorf("%q %w: it has %d bytes; the limit is %d", entry.Name, errUnusable, entry.Size, limit)
	}
	var data []byte
	for from := uint64(1); uint64(len(data)) < entry.Size; {
		m, err := f.read(ctx, "OBJ_"+bucket, query{Next: partsSubject(bucket, entry.NUID), From: from})
		if err != nil {
			return nil, err
		}
		if m == nil {
			break
		}
		data, from = append(data, m.Data...), m.Sequence+1
	}
	if digest(data) != entry.Digest {
		return nil, fmt.Errorf("%q %w: the server does not have it whole", entry.Name, errUnusable)
	}
	return data, nil
}
