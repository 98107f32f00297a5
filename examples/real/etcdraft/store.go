package etcdraft

import (
	"errors"
	"io/fs"
	"math"
	"os"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// A store keeps raft's log, term and vote in one file, which it replaces at each change. The file
// holds a raftpb.Message, because that has the fields.
type store struct{ *raft.MemoryStorage }

func openStore() (*store, error) {
	// The process before may have ended between its rename and its sync.
	if err := syncFile("."); err != nil {
		return nil, err
	}
	data, err := os.ReadFile("state")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var saved raftpb.Message
	if err := saved.Unmarshal(data); err != nil {
		return nil, err
	}
	s := &store{raft.NewMemoryStorage()}
	members := raftpb.SnapshotMetadata{Index: 1, Term: 1, ConfState: raftpb.ConfState{Voters: []uint64{1, 2, 3}}}
	return s, errors.Join(
		s.ApplySnapshot(raftpb.Snapshot{Metadata: members}),
		s.Append(saved.Entries),
		s.SetHardState(raftpb.HardState{Term: max(saved.Term, 1), Vote: saved.Vote, Commit: 1}),
	)
}

func (s *store) save(ready raft.Ready) error {
	if !ready.MustSync {
		return nil
	}
	// These calls of a MemoryStorage return an error only for an empty or compacted log.
	_ = s.Append(ready.Entries)
	if !raft.IsEmptyHardState(ready.HardState) {
		_ = s.SetHardState(ready.HardState)
	}
	hard, _, _ := s.InitialState()
	last, _ := s.LastIndex()
	entries, _ := s.Entries(2, last+1, math.MaxUint64)

	data, err := (&raftpb.Message{Term: hard.Term, Vote: hard.Vote, Entries: entries}).Marshal()
	if err != nil {
		return err
	}
	if err := errors.Join(os.WriteFile("next", data, 0o600), syncFile("next")); err != nil {
		return err
	}
	return errors.Join(os.Rename("next", "state"), syncFile("."))
}

func syncFile(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
