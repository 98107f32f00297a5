package fleet

import (
	"encoding/json"
	"testing"

	"github.com/terrella-go/terrella/internal/search/campaign"
)

// A message or record of a peer is refused, or is of worlds that the campaign has.
func FuzzMessages(f *testing.F) {
	for _, v := range []any{campaign.Chunk{Target: target, First: 3, Stride: 1, Count: 4}, record{Stride: 1, Answers: 4, Failed: 1}, state{Target: target, Next: 8, Filling: []campaign.Chunk{{Target: target, Stride: 1, Count: 4}}}} {
		data, err := json.Marshal(v)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, runs := range []uint64{0, 40} {
			fleet := &Fleet{campaign: Campaign{Runs: runs}}
			within := func(c *campaign.Chunk) {
				if c.Target != target || c.Count == 0 || c.Count > mostWorlds || c.First+c.Count < c.First || runs > 0 && c.First+c.Count > runs {
					t.Errorf("%+v is taken as a chunk of %d worlds", c, runs)
				}
			}
			c, err := fleet.readChunk(data, target)
			if err == nil {
				within(c)
				for n := range min(c.Count, 100) {
					if rest := c.After(n); rest.Count > 0 {
						within(&rest)
					}
				}
			}
			s := state{Target: target}
			if fleet.readState(data, &s) == nil {
				for i := range s.Filling {
					within(&s.Filling[i])
				}
			}
			if r, err := readRecord(data); err == nil && (r.Failed > r.Answers || r.Answers > mostWorlds) {
				t.Errorf("%+v is taken as a record", r)
			}
		}
	})
}
