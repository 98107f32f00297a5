package search

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/search/pool"
)

// losing returns worlds that fail an unrelated check, and then lose as many values as a function says for their seed.
func losing(runs *int, count func(seed uint64) int) pool.Serial {
	return func(t pool.Task) *pool.Outcome {
		*runs++
		return worldsThat(func([]string) []string {
			messages := []string{"late again"}
			for i := range count(t.Seed) {
				messages = append(messages, fmt.Sprint("lost ", i))
			}
			return messages
		})(t)
	}
}

func TestCensusCountsTheValuesOfOneCheck(t *testing.T) {
	runs := 0
	worlds := losing(&runs, func(seed uint64) int { return int(seed % 3) })
	counts, met := TakeCensus(worlds, failing("lost"))
	if len(met) != 2 || met[0].Failure.Message != "late again" {
		t.Errorf("it has met %d checks; want the unrelated one, and its own", len(met))
	}
	if len(counts) != censusWorlds || !slices.Equal(counts[:4], []int{1, 2, 0, 1}) {
		t.Fatalf("the census is %v", counts)
	}
	if want := censusWorlds + 2; runs != want {
		t.Errorf("it took %d runs; want %d, which is one more for each check", runs, want)
	}
	grown := losing(&runs, func(seed uint64) int { return int(seed%3 + seed%2 + seed/63*5) })
	later, _ := TakeCensus(grown, failing("lost"))
	change := ChangeOf(counts, later)
	if want := (Change{More: 33, Example: 62, wouldLose: true}); change != want {
		t.Errorf("the change is %+v; want %+v", change, want)
	}
	stopped := pool.Serial(func(pool.Task) *pool.Outcome { return nil })
	if counts, _ := TakeCensus(stopped, failing("lost")); counts != nil {
		t.Errorf("a stopped pool gives %v", counts)
	}
}

func TestGrowthIsWhatChanceDoesNotExplain(t *testing.T) {
	for change, want := range map[Change]bool{
		{}: false, {More: 9}: false, {More: 10}: true, {Fewer: 30}: false,
		{More: 44, Fewer: 20}: false, {More: 45, Fewer: 19}: true,
	} {
		if change.IsGrowth() != want {
			t.Errorf("%+v is growth: %t", change, !want)
		}
	}
	const edits = 2000
	random, alarms := rand.New(rand.NewPCG(1, 2)), 0
	draw := func() (counts []int) {
		for range censusWorlds {
			counts = append(counts, random.IntN(6))
		}
		return counts
	}
	for range edits {
		if ChangeOf(draw(), draw()).IsGrowth() {
			alarms++
		}
	}
	if alarms > 5*significance*edits {
		t.Errorf("%d of %d edits that only redraw the worlds look like growth", alarms, edits)
	}
}

func TestOneGainIsGrowthIfTheKnownBugStrikesAsItDid(t *testing.T) {
	varied, rare := slices.Repeat([]int{0, 1, 2, 3}, censusWorlds/4), make([]int, censusWorlds)
	rare[9] = 1
	for name, c := range map[string]struct {
		was   []int
		gains map[int]int // by world
		want  bool
	}{
		"no change":                   {varied, nil, false},
		"one gain":                    {varied, map[int]int{60: 1}, true},
		"two gains beside a loss":     {varied, map[int]int{3: -1, 4: 1, 5: 1}, false},
		"a rare bug in another world": {rare, map[int]int{60: 1}, false},
	} {
		now := slices.Clone(c.was)
		for world, gain := range c.gains {
			now[world] += gain
		}
		if ChangeOf(c.was, now).IsGrowth() != c.want {
			t.Errorf("%s is growth: %t", name, !c.want)
		}
	}
}

func TestCensusCountsAFailureWithoutValuesOnce(t *testing.T) {
	worlds := pool.Serial(func(t pool.Task) *pool.Outcome {
		return worldsThat(func([]string) []string { return slices.Repeat([]string{"lost"}, int(t.Seed%3)) })(t)
	})
	if counts, _ := TakeCensus(worlds, failing("lost")); !slices.Equal(counts[:3], []int{1, 1, 0}) {
		t.Errorf("the census is %v", counts)
	}
}
