package plan

import "testing"

func TestMissingProtectedFileKeepsItsName(t *testing.T) {
	f, dir := new(File), t.TempDir()
	usual := f.NameIn(dir)
	if got := f.NameIn(dir, usual); got == usual {
		t.Errorf("the failure takes the place of %s", usual)
	}
}
