package fleet

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/campaign"
	"github.com/terrella-go/terrella/internal/plan"
)

// A seen is a world that came to new code or to new states.
type seen struct {
	Target campaign.Target `json:"target"`
	Plan   plan.Plan       `json:"plan"`
	Steps  uint64          `json:"steps"`
	New    []uint64        `json:"new"`
}

// Give adds a world that Take has returned to this campaign's corpus.
//
// Deprecated: Campaigns share no corpus any more. [Fleet.Share] shares failure files.
func (f *Fleet) Give(ctx context.Context, s seen) error {
	data, err := encode(&s)
	if err != nil {
		return err
	}
	if err := f.ensureObjectStore(ctx, f.corpusBucket()); err != nil {
		return err
	}
	sum := sha256.Sum256(data)
	name := fmt.Sprintf("%s%s/%x", corpusWorlds, keyOf(s.Target), sum[:8])
	f.taken.Store(name, true)
	return f.putObject(ctx, f.corpusBucket(), name, data)
}

// Take returns the worlds of the corpus that this connection has neither given nor taken before.
//
// Deprecated: Campaigns share no corpus any more. [Fleet.Fetch] fetches failure files.
func (f *Fleet) Take(ctx context.Context) ([]seen, error) {
	entries, err := f.objects(ctx, f.corpusBucket())
	if err != nil {
		return nil, err
	}
	var worlds []seen
	for _, entry := range entries {
		if _, known := f.taken.Load(entry.Name); known || !strings.HasPrefix(entry.Name, corpusWorlds) {
			continue
		}
		data, err := f.object(ctx, f.corpusBucket(), entry, plan.MaxFile)
		if err != nil {
			return worlds, err
		}
		var s seen
		if err := decode(data, &s); err != nil {
			return worlds, fmt.Errorf("%q can't be read: %w", entry.Name, err)
		}
		f.taken.Store(entry.Name, true)
		worlds = append(worlds, s)
	}
	return worlds, nil
}
