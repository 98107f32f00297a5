package journal

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func reopen(t *testing.T, dir, want string) *Journal {
	t.Helper()
	j, entries, err := Open(dir, true, [][]byte{[]byte("first")})
	if got := fmt.Sprintf("%s", entries); err != nil || got != want {
		t.Fatalf("the journal has %s, with the error %v; want %s", got, err, want)
	}
	t.Cleanup(func() { j.file.Close() })
	return j
}

func add(t *testing.T, j *Journal, entry string) {
	t.Helper()
	j.Add([]byte(entry))
	if err := j.Sync(); err != nil {
		t.Fatal(err)
	}
}

func TestEntriesFollowATornEnd(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "b")
	j := reopen(t, dir, "[first]")
	add(t, j, "second")
	add(t, j, "torn")
	info, _ := j.file.Stat()
	j.file.Truncate(info.Size() - 1)
	add(t, reopen(t, dir, "[first second]"), "third")
	reopen(t, dir, "[first second third]")
}

func TestNothingIsDurableAfterAnError(t *testing.T) {
	j := reopen(t, t.TempDir(), "[first]")
	good := j.file
	j.file, _ = os.Open(good.Name()) // it takes no writes
	for range 2 {
		if j.Add([]byte("lost")); j.Sync() == nil {
			t.Error("Sync succeeds")
		}
		if j.file != good {
			j.file.Close()
			j.file = good
		}
	}
}

// Whatever follows two entries, they are found. What is found is written in the same way again.
func FuzzParse(f *testing.F) {
	f.Add(make([]byte, 20))
	f.Add([]byte("\xff\xff\xff\xffsum."))
	f.Fuzz(func(t *testing.T, end []byte) {
		var j, again Journal
		j.Add([]byte("a"))
		j.Add([]byte("b"))
		file := slices.Concat(j.pending, end)
		entries, rest := parse(file)
		for _, entry := range entries {
			again.Add(entry)
		}
		if len(entries) < 2 || !bytes.Equal(again.pending, file[:len(file)-rest]) {
			t.Errorf("%q has %q and %d more bytes", file, entries, rest)
		}
	})
}
