//go:build unix

package processes

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
)

func FuzzProcargs(f *testing.F) {
	f.Add("test\x00-run\x00TestShop/two words\x00-tags\x00\x00-ldflags\x00-X a=b\x00-race", uint8(3))
	f.Add("\xff\xff\xff\xff/bin/go\x00go\x00", uint8(0))
	f.Fuzz(func(t *testing.T, line string, padding uint8) {
		if args, ok := parseProcargs([]byte(line)); ok != (len(args) > 0) {
			t.Errorf("%q gives %q and %t", line, args, ok)
		}
		want := strings.Split("go\x00"+line, "\x00")
		data := binary.LittleEndian.AppendUint32(nil, uint32(len(want)))
		data = append(data, "/my tools/go\x00"+strings.Repeat("\x00", int(padding%8))+"go\x00"+line...)
		if got, ok := parseProcargs(data); ok {
			t.Errorf("a truncated value gives %q", got)
		}
		if got, _ := parseProcargs(append(data, "\x00HOME=/home\x00"...)); !slices.Equal(got, want) {
			t.Errorf("the arguments are %q; want %q", got, want)
		}
	})
}
