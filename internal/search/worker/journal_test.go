package worker

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

func TestJournal(t *testing.T) {
	name := filepath.Join(t.TempDir(), "journal")
	Leave(Note{Refused: "nobody listens"}) // without a journal nothing happens
	if _, err := ReadJournal(name); err == nil {
		t.Error("no error for a file that is not there")
	}
	t.Setenv(Journal, name)
	want := []Note{{Package: "example.com/p", Test: "TestX", Seed: 7}, {Refused: "no such flag"}}
	for _, n := range want {
		Leave(n)
	}
	if got, err := ReadJournal(name); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	f, err := os.OpenFile(name, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteString(`{"test":`); err != nil { // its process was killed
		t.Fatal(err)
	}
	if got, err := ReadJournal(name); err == nil || len(got) != 2 {
		t.Errorf("with half a line at its end: %d notes, %v", len(got), err)
	}
}
