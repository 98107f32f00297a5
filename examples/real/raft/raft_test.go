// Package raft tests hashicorp/raft as it is used in production: with its TCP transport, raft-boltdb, and snapshots in files.
package raft

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"github.com/terrella-go/terrella/examples/real/internal/ledger"
	"github.com/terrella-go/terrella/sim"
)

var names = []string{"a", "b", "c"}

// TestRaft: what a leader has acknowledged is known to all servers after a storm.
func TestRaft(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		ledger.Ext4(w)
		l := ledger.New()
		var sets sync.Map // by name
		for _, name := range names {
			w.Node(name, func(ctx context.Context, n *sim.Node) error {
				s := &set{}
				sets.Store(name, s)
				r, err := start(name, s)
				if err != nil {
					return err
				}
				for ctx.Err() == nil {
					if r.State() == raft.Leader {
						key := l.Begin(name)
						if r.Apply([]byte(key), time.Second).Error() == nil {
							l.Acknowledge(key)
						}
					}
					time.Sleep(100 * time.Millisecond)
				}
				return r.Shutdown().Error()
			})
		}
		w.Inject(sim.Storm{})
		w.Run(time.Minute)
		w.Heal()
		acked := l.Acknowledged()
		for _, name := range names {
			w.Eventually(time.Minute, name+" has what was acknowledged", func() error {
				s, _ := sets.Load(name)
				return l.Compare(acked, s.(*set).list())
			})
		}
	})
}

// start starts a server whose log and snapshots are in the working directory.
func start(name string, s *set) (*raft.Raft, error) {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(name)
	config.Logger = hclog.NewNullLogger()
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = 5*time.Second, 64, 16
	store, err := raftboltdb.NewBoltStore("raft.db")
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(".", 2, config.Logger)
	if err != nil {
		return nil, err
	}
	addr, err := net.ResolveTCPAddr("tcp4", name+":7000")
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransportWithLogger(":7000", addr, 3, 5*time.Second, config.Logger)
	if err != nil {
		return nil, err
	}
	var servers []raft.Server
	for _, other := range names {
		servers = append(servers, raft.Server{ID: raft.ServerID(other), Address: raft.ServerAddress(other + ":7000")})
	}
	err = raft.BootstrapCluster(config, store, store, snapshots, transport, raft.Configuration{Servers: servers})
	if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return nil, fmt.Errorf("bootstrap: %w", err)
	}
	return raft.NewRaft(config, s, store, store, snapshots, transport)
}

// A set is the state machine: the keys that were applied.
type set struct {
	mu   sync.Mutex
	keys []string
}

func (s *set) list() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.keys)
}

func (s *set) Apply(l *raft.Log) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keys = append(s.keys, string(l.Data))
	return nil
}

func (s *set) Snapshot() (raft.FSMSnapshot, error) { return snapshot(s.list()), nil }

func (s *set) Restore(r io.ReadCloser) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keys = nil
	return errors.Join(json.NewDecoder(r).Decode(&s.keys), r.Close())
}

type snapshot []string

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (s snapshot) Release() {}
