package results

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/plan"
)

// Anomalies is a list that == can compare, because users of package fleet may compare failures that way. Two lists are
// equal if they were decoded from the same JSON, as those of all answers are.
type Anomalies struct{ list *[]plan.Anomaly }

// AnomaliesOf wraps a list, which must not change afterwards.
func AnomaliesOf(list []plan.Anomaly) Anomalies {
	if len(list) == 0 {
		return Anomalies{}
	}
	return Anomalies{&list}
}

// List returns a copy of the list, or nil if it is empty.
func (a Anomalies) List() []plan.Anomaly {
	if a.IsZero() {
		return nil
	}
	return slices.Clone(*a.list)
}

// IsZero reports whether the list is empty.
func (a Anomalies) IsZero() bool { return a.list == nil }

// Equal compares the contents of two lists. Without it, go-cmp would refuse to compare failures.
func (a Anomalies) Equal(b Anomalies) bool { return reflect.DeepEqual(a.list, b.list) }

func (a Anomalies) String() string { return fmt.Sprint(a.List()) }

func (a Anomalies) MarshalJSON() ([]byte, error) { return json.Marshal(a.list) }

// decoded has the Anomalies for each JSON text that this process has read.
var decoded sync.Map

func (a *Anomalies) UnmarshalJSON(text []byte) error {
	var list []plan.Anomaly
	if err := json.Unmarshal(text, &list); err != nil {
		return err
	}
	first, _ := decoded.LoadOrStore(string(text), AnomaliesOf(list))
	*a = first.(Anomalies)
	return nil
}
