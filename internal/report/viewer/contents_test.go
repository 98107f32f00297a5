package viewer

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/story"
)

func TestFaultsHaveTheNumbersOfTheirStory(t *testing.T) {
	numbered := &story.Story{Events: []story.Event{
		{Kind: story.Fault, First: 10, Link: 1}, {Kind: story.Log, First: 20, Link: 1},
		{Kind: story.Fault, First: 30, Link: 2},
	}}
	for _, c := range []struct {
		name   string
		faults []uint64
		told   *story.Story
		want   []int
	}{
		{"the story has no twin for one fault", []uint64{10, 20, 30}, numbered, []int{1, 0, 2}},
		{"the story numbers no fault", []uint64{10, 20, 30}, &story.Story{}, []int{1, 2, 3}},
		{"a single fault", []uint64{10}, nil, []int{0}},
	} {
		var chain []story.Event
		for _, first := range c.faults {
			chain = append(chain, story.Event{Kind: story.Fault, First: first})
		}
		highest := numberLinks(chain, c.told)
		var got []int
		for _, fault := range chain {
			got = append(got, fault.Link)
		}
		if !slices.Equal(got, c.want) || highest != slices.Max(c.want) {
			t.Errorf("%s: the numbers are %v, up to %d; want %v", c.name, got, highest, c.want)
		}
	}
}
