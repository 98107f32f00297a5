package plan

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyTheSameFailureReplacesAFile(t *testing.T) {
	dir := t.TempDir()
	save := func(f *File, want string) {
		t.Helper()
		name := f.NameIn(dir)
		if got := filepath.Base(name); got != "stays-small-10-of-all-5eed"+want {
			t.Errorf("it is saved as %s; want the ending %s", got, want)
		}
		if err := f.WriteFile(name); err != nil {
			t.Fatal(err)
		}
	}
	first, minimized, other := sample(), sample(), sample()
	minimized.Original, minimized.Found.Schedule = &Original{Found: first.Found, Plan: first.Plan}, 9
	other.Found.Schedule = 3
	save(first, ".json")
	save(minimized, ".json")
	save(other, "-2.json")
	save(other, "-2.json")

	if err := os.WriteFile(filepath.Join(dir, first.FileName()), []byte(`{"schema": 99}`), 0o666); err != nil {
		t.Fatal(err)
	}
	save(first, "-3.json") // nobody knows what the file of a later release holds
}
