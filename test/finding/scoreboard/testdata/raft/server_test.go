//go:build ignore

package raft

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"github.com/terrella-go/terrella/sim/workload"
)

var names = []string{"a", "b", "c"}

// A server is a replicated log, made of the parts that the library's users deploy.
type server struct {
	raft  *raft.Raft
	store *raftboltdb.BoltStore

	mu       sync.Mutex
	records  []workload.Record
	restores int             // of snapshots
	won      []time.Duration // elections
}

func address(name string) raft.ServerAddress { return raft.ServerAddress(name + ":7000") }

// start starts raft with its files in the working directory.
func (s *server) start(name string, tune func(*raft.Config)) (err error) {
	config := raft.DefaultConfig()
	config.LocalID, config.Logger, config.ShutdownOnRemove = raft.ServerID(name), hclog.NewNullLogger(), false
	config.CommitTimeout = 500 * time.Millisecond // idle worlds cost less
	tune(config)
	if s.store, err = raftboltdb.NewBoltStore("raft.db"); err != nil {
		return err
	}
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(".", 2, config.Logger)
	if err != nil {
		return err
	}
	dir, err := os.Open(".") // neither store makes its own name durable
	if err != nil {
		return err
	}
	if err := errors.Join(dir.Sync(), dir.Close()); err != nil {
		return err
	}
	logs, err := raft.NewLogCache(512, s.store)
	if err != nil {
		return err
	}
	own, err := net.ResolveTCPAddr("tcp4", string(address(name)))
	for ; err != nil; own, err = net.ResolveTCPAddr("tcp4", string(address(name))) {
		time.Sleep(time.Second)
	}
	transport, err := raft.NewTCPTransportWithLogger(":7000", own, 3, 5*time.Second, config.Logger)
	if err != nil {
		return err
	}
	var all raft.Configuration
	for _, other := range names {
		all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(other), Address: address(other)})
	}
	err = raft.BootstrapCluster(config, logs, s.store, snapshots, transport, all)
	if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return err
	}
	s.raft, err = raft.NewRaft(config, s, logs, s.store, snapshots, transport)
	return err
}

type request struct {
	Do, Value string
	From      int64
}

type answer struct {
	Records []workload.Record
	Refused bool // nothing was done
	Error   string
}

// serve answers clients until the context ends.
func (s *server) serve(ctx context.Context) error {
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { l.Close() })
	for {
		conn, err := l.Accept()
		if err != nil {
			return s.raft.Shutdown().Error()
		}
		go func() {
			defer conn.Close()
			in, out := json.NewDecoder(conn), json.NewEncoder(conn)
			for q := new(request); in.Decode(q) == nil && out.Encode(s.do(q)) == nil; {
			}
		}()
	}
}

func (s *server) do(q *request) answer {
	var f raft.IndexFuture
	switch id := raft.ServerID(q.Value); {
	case q.Do == "read":
		s.mu.Lock()
		defer s.mu.Unlock()
		i, _ := slices.BinarySearchFunc(s.records, q.From, func(r workload.Record, from int64) int {
			return cmp.Compare(r.Offset, from)
		})
		return answer{Records: s.records[i:]}
	case q.Do == "is demoted":
		return answer{Refused: !s.demoted(id)}
	case s.raft.State() != raft.Leader:
		return answer{Refused: true}
	case q.Do == "demote":
		f = s.raft.DemoteVoter(id, 0, time.Second)
	case q.Do == "promote":
		f = s.raft.AddVoter(id, address(q.Value), 0, time.Second)
	default:
		f = s.raft.Apply([]byte(q.Value), time.Second)
	}
	if err := f.Error(); err != nil {
		return answer{Error: err.Error()}
	}
	return answer{Records: []workload.Record{{Offset: int64(f.Index())}}}
}

// demoted reports whether this server knows that one has no vote.
func (s *server) demoted(id raft.ServerID) bool {
	return slices.ContainsFunc(s.raft.GetConfiguration().Configuration().Servers, func(one raft.Server) bool {
		return one.ID == id && one.Suffrage != raft.Voter
	})
}

func (s *server) Apply(l *raft.Log) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.records = append(s.records, workload.Record{Offset: int64(l.Index), Value: string(l.Data)})
	return nil
}

func (s *server) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return snapshot(s.records), nil
}

func (s *server) Restore(r io.ReadCloser) error {
	var records []workload.Record
	if err := json.NewDecoder(r).Decode(&records); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.records = records
	s.restores++
	return nil
}

type snapshot []workload.Record

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}
