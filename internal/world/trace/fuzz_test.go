package trace

import (
	"bytes"
	"strings"
	"testing"
)

// JSON lines are refused or give a run that can be written and read again.
func FuzzLines(f *testing.F) {
	var b bytes.Buffer
	if err := sample().WriteLines(&b); err != nil {
		f.Fatal(err)
	}
	f.Add(b.Bytes())
	f.Fuzz(func(t *testing.T, data []byte) {
		if run, err := ReadOthers(bytes.NewReader(data)); err == nil {
			writtenAndRead(t, run)
		}
	})
}

func writtenAndRead(t *testing.T, run *Run) {
	t.Helper()
	var first, second bytes.Buffer
	if err := run.WritePacked(&first); err != nil {
		t.Fatalf("it can't be written again: %v", err)
	}
	again, err := ReadRun(bytes.NewReader(first.Bytes()))
	if err != nil {
		t.Fatalf("what was written can't be read: %v", err)
	}
	if err := again.WritePacked(&second); err != nil || !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Errorf("it is another run after it was written and read: %v", err)
	}
}

// What a small file unpacks to does not take memory that does not go with its size.
func TestSmallFilesStaySmall(t *testing.T) {
	run := &Run{Events: []Event{{Cause: None}}}
	for range 3 {
		run.Attachments = append(run.Attachments, Attachment{0, "k", make([]byte, 1<<20)})
	}
	var b bytes.Buffer
	if err := run.WritePacked(&b); err != nil {
		t.Fatal(err)
	}
	// As if 128 MiB were taken already: to write more would take long.
	if _, err := read(&b, 0); err == nil || !strings.Contains(err.Error(), "limit") {
		t.Errorf("%d bytes: %v", b.Len(), err)
	}
}
