package cache

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"testing"
	"testing/iotest"
)

func TestChecksumNoticesDamage(t *testing.T) {
	data := make([]byte, 2*bufferSize+7)
	versions := map[string][]byte{"whole": data, "cut short": data[:len(data)-1], "empty": nil}
	for _, at := range []int{0, bufferSize - 1, bufferSize, len(data) - 1} {
		flipped := bytes.Clone(data)
		flipped[at] ^= 1
		versions[fmt.Sprint("flipped at ", at)] = flipped
	}
	names := make(map[string]string)
	for name, data := range versions {
		sum, err := Checksum(bytes.NewReader(data))
		if err != nil {
			t.Fatal(err)
		}
		if other, ok := names[sum]; ok {
			t.Errorf("%q and %q have the same checksum", name, other)
		}
		names[sum] = name
		if again, _ := Checksum(iotest.HalfReader(bytes.NewReader(data))); again != sum {
			t.Errorf("%q has the checksum %s, but %s when it is read in other pieces", name, sum, again)
		}
	}
}

func TestUnreadableDataHasNoChecksum(t *testing.T) {
	if sum, err := Checksum(iotest.ErrReader(io.ErrClosedPipe)); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %q, %v; want the reader's error", sum, err)
	}
}
