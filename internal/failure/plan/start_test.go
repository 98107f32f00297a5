package plan

import (
	"testing"
	"time"
)

func TestFilesKeepTheirStart(t *testing.T) {
	earlier, chosen := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2031, 5, 6, 7, 0, 0, 0, time.UTC)
	for _, c := range []struct{ ofCase, ofFile time.Time }{
		{time.Time{}, DefaultStart}, // the file says so, in case the default moves on
		{earlier, time.Time{}},      // the files of earlier releases have no start
		{chosen, chosen},
	} {
		stored := PlanOf(Case{Seed: 1, Start: c.ofCase})
		read, err := stored.Case()
		if err != nil || !stored.Start.Equal(c.ofFile) || !read.Start.Equal(c.ofCase) {
			t.Errorf("the start %v is stored as %v, and read as %v: %v", c.ofCase, stored.Start, read.Start, err)
		}
	}
}
