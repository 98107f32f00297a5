package plan

import (
	"bytes"
	"testing"
)

// A failure file is refused, or is the same when it is written and read again.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"schema":1,"test":"TestX","property":"p","found":{"step":1,"time":"1s","schedule_hash":"0x1","event_hash":"0x2"},"site":{},"plan":{"seed":"0x7","faults":["crash a at 1s for 1s"],"operations":[{"client":"c","n":0,"at":"1s","draws":[{"label":"l","value":{"a":1}}]}]},"versions":{"go":"go1.26.8","random":"r"}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := Decode(data)
		if err != nil {
			return
		}
		first, err := file.Encode()
		if err != nil {
			t.Fatalf("it can't be written again: %v", err)
		}
		again, err := Decode(first)
		if err != nil {
			t.Fatalf("what was written can't be read: %v\n%s", err, first)
		}
		if second, err := again.Encode(); err != nil || !bytes.Equal(first, second) {
			t.Errorf("%v\n%s\n%s", err, first, second)
		}
	})
}
