package results

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/plan"
)

func TestDecodedFailuresCanBeCompared(t *testing.T) {
	sent := func(requests ...string) (received Failure) {
		t.Helper()
		var list []plan.Anomaly
		for _, request := range requests {
			list = append(list, plan.Anomaly{Kind: NoSerialOrder, Request: request})
		}
		f := Failure{Property: NoSerialOrder, Anomalies: AnomaliesOf(list)}
		text, err := json.Marshal(f)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(text, &received); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(f, received); diff != "" {
			t.Errorf("%s has changed on its way:\n%s", text, diff)
		}
		return received
	}
	order, again := sent("order"), sent("order")
	if order != again {
		t.Error("the same failure differs from itself")
	}
	if order == sent("cancel") || order == sent("order", "cancel") || order == sent() {
		t.Error("failures with different anomalies are equal")
	}
}

func TestAnomaliesAreStoredAsAPlainList(t *testing.T) {
	const stored = `[{"kind":"partial effect","request":"order"}]`
	for _, want := range []string{"", stored} {
		var f Failure
		if want != "" {
			f.Anomalies = AnomaliesOf([]plan.Anomaly{{Kind: "partial effect", Request: "order"}})
		}
		text, err := json.Marshal(f)
		if err != nil {
			t.Fatal(err)
		}
		var got struct{ Anomalies json.RawMessage }
		if err := json.Unmarshal(text, &got); err != nil || string(got.Anomalies) != want {
			t.Errorf("the anomalies are %s, %v; want %q", got.Anomalies, err, want)
		}
	}
}
