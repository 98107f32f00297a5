package fleet

import (
	"cmp"
	"context"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/search/campaign"
)

// A machineReport is what a machine stores when it ends.
type machineReport struct {
	Records   uint64                 `json:"records"` // how many records of chunks it has created
	Sometimes []campaign.Observation `json:"sometimes"`
}

// Exchange implements [campaign.Shared]. The observations are complete when they cover as many records as the campaign
// has. Each machine writes before it reads, so one of two machines that end together sees the results of both.
func (f *Fleet) Exchange(ctx context.Context, own []campaign.Observation) ([]campaign.Observation, error) {
	data, err := encode(&machineReport{f.recorded.Load(), own})
	if err == nil {
		_, _, err = f.create(ctx, f.results, "observed."+f.instance, data)
	}
	if err != nil {
		return nil, err
	}
	var all machineReport
	err = f.values(ctx, f.latest, f.results, "observed.*", func(_ string, data []byte) error {
		var r machineReport
		err := decode(data, &r)
		for _, o := range r.Sometimes { // reports print these names in commands
			err = cmp.Or(err, outside.CheckPackage(o.Target.Package), outside.CheckTest(o.Target.Test))
		}
		if err == nil {
			all.Records += r.Records
			all.Sometimes = append(all.Sometimes, r.Sometimes...)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	// A night leaves too many records to list, so subtract the other keys: "campaign", and the keys of two parts.
	state, err := f.streamState(ctx, "KV_"+f.resultsBucket(), "$KV."+f.resultsBucket()+".*.*")
	if err != nil {
		return nil, err
	}
	if records := state.NumSubjects - 1 - uint64(len(state.Subjects)); all.Records < records {
		return nil, nil
	}
	return all.Sometimes, nil
}
