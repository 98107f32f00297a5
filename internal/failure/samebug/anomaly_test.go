package samebug

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// anomaly reads a text such as "partial effect|a|b|error|orders orders.id". A name with a dot is that of a column.
// A final "?" stands for Interrupted, and "+" for SeveralFaults.
func anomaly(text string) plan.Anomaly {
	parts := strings.Split(strings.TrimRight(text, "?+"), "|")
	a := plan.Anomaly{Kind: parts[0], Request: parts[1], With: parts[2], Client: plan.ClientView(parts[3])}
	a.Interrupted, a.SeveralFaults = strings.HasSuffix(text, "?"), strings.HasSuffix(text, "+")
	for _, where := range strings.Fields(parts[4]) {
		how := plan.Missing
		if strings.Contains(where, ".") {
			how = plan.Column
		}
		a = a.Adding(plan.Difference{How: how, Where: where})
	}
	return a
}

func anomalies(texts ...string) (all []plan.Anomaly) {
	for _, text := range texts {
		all = append(all, anomaly(text))
	}
	return all
}

func TestWhatAKnownAnomalyCovers(t *testing.T) {
	known := anomalies("partial effect|a||error|x y", "no serial order|a|b|accepted|x.n",
		"unfinished request|c||error|z", "duplicated effect|d||accepted|x")
	for text, want := range map[string]bool{
		"partial effect|a||error|y":         true,
		"unfinished request|a||error|x":     true,
		"no serial order|a|b|accepted|x.n":  true,
		"no serial order|a|b|accepted|x.n?": true,
		"partial effect|a|b|error|x?":       true,
		"no serial order|0|a|error|x?":      true,
		"duplicated effect|d||error|x+":     true,
		"duplicated effect|a|b|error|x.n?":  true,
		"duplicated effect|a|d|error|x?":    true,

		"partial effect|a||error|y z":      false,
		"partial effect|a||error|x.n":      false,
		"partial effect|a||accepted|x":     false,
		"partial effect|b||error|x":        false,
		"duplicated effect|a||error|x":     false,
		"partial effect|c||error|z":        false,
		"partial effect|a|b|error|x":       false,
		"duplicated effect|a|b|error|x?":   false,
		"no serial order|a|b|accepted|x.m": false,
		"no serial order|a|a|accepted|x.n": false,
		"no serial order|a||accepted|x.n":  false,
		"duplicated effect|d||error|x":     false,
		"duplicated effect|d||error|y+":    false,
		"partial effect|a||accepted|x+":    false,
		"no recovery|a|||":                 false,
	} {
		if got := Subtract(anomalies(text), known) == nil; got != want {
			t.Errorf("%s is covered: %v; want %v", text, got, want)
		}
	}
}

func TestOneSequenceOfWritesIsOneFinding(t *testing.T) {
	all := anomalies(
		"partial effect|a||error|x y z", "unfinished request|a||error|y z", "partial effect|a||error|z",
		"partial effect|a||error|x.state", "partial effect|a|b|error|y z?",
		"partial effect|a||error|w", "lost effect|a||accepted|x y z", "partial effect|a|b|error|v z?",
		"partial effect|a||error|u w+", "duplicated effect|d||accepted|x", "duplicated effect|d||error|x+",
	)
	want := anomalies("lost effect|a||accepted|x y z", "duplicated effect|d||accepted|x", "partial effect|a||error|u w",
		"partial effect|a||error|x x.state y z", "partial effect|a|b|error|v")
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		if got := Findings(all); !reflect.DeepEqual(got, want) || Subtract(all, got) != nil {
			t.Fatalf("the findings of %v are\n%v; want\n%v", all, got, want)
		}
	}
}
