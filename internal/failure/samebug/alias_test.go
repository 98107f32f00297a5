package samebug

import (
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

func TestKnownAnomalyMayUseAliases(t *testing.T) {
	const first, second = "POST /graphql", "POST /graphql #2"
	const tag, note = "POST /graphql (addTag)", "POST /graphql (addNote)"
	ofNote := plan.Anomaly{Request: note, Aliases: map[string]string{second: note}}
	race := plan.Anomaly{Request: note, With: tag, Aliases: map[string]string{first: tag, second: note}}
	for _, row := range []struct {
		found, known plan.Anomaly
		isCovered    bool
	}{
		{ofNote, plan.Anomaly{Request: note}, true},
		{ofNote, plan.Anomaly{Request: second}, true},
		{ofNote, plan.Anomaly{Request: first}, false},
		{ofNote, plan.Anomaly{Request: tag}, false},
		{race, plan.Anomaly{Request: first, With: second}, true},
		{race, plan.Anomaly{Request: second, With: second}, false},
	} {
		left := Subtract([]plan.Anomaly{row.found}, []plan.Anomaly{row.known})
		if (left == nil) != row.isCovered {
			t.Errorf("after %+v, %+v is left of %+v", row.known, left, row.found)
		}
	}
}
