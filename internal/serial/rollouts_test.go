package serial

import (
	"fmt"
	"slices"
	"testing"
)

func TestStagesAtWhichReleasesRace(t *testing.T) {
	api, worker, job := DeployedNode{Service: "api"}, DeployedNode{Service: "worker"}, DeployedNode{IsJob: true}
	same := func(n DeployedNode) DeployedNode {
		n.IsSame = true
		return n
	}
	for _, test := range []struct {
		name    string
		nodes   []DeployedNode
		servers int
		want    []string // how many nodes are upgraded, and the release that gets the first request
	}{
		{"one replica", []DeployedNode{api}, 1, nil},
		{"three replicas", []DeployedNode{api, api, api}, 1, []string{"1old", "1new"}},
		{"two addresses", []DeployedNode{{}, {}}, 2, []string{"1old", "1new"}},
		{"a worker", []DeployedNode{api, worker}, 1, []string{"1"}},
		{"only the worker changes", []DeployedNode{same(api), same(api), worker}, 1, nil},
		{"only the API changes", []DeployedNode{api, api, same(worker)}, 1, []string{"1old", "1new"}},
		{"two migrations", []DeployedNode{job, job, api}, 2, []string{"2"}},
		{"only a migration", []DeployedNode{job, same(api)}, 1, nil},
		{"no new migration", []DeployedNode{same(job), api}, 1, nil},
	} {
		var got []string
		for _, r := range (&Deploy{Nodes: test.nodes, Servers: test.servers}).racingRollouts() {
			got = append(got, fmt.Sprint(r.Upgraded, r.Server))
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: the stages are %q; want %q", test.name, got, test.want)
		}
	}
}
