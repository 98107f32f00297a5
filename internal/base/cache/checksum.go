package cache

import (
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"sync"
)

// Checksum returns a text that tells whether data has been damaged or built anew. It is no defence against a forger,
// whom only the cache's permissions keep out.
//
// Each build checks about 100 MB in this way. On a processor without instructions for SHA-256, that hash would take
// over half a second. The two CRCs have instructions nearly everywhere, and give 64 bits together.
func Checksum(r io.Reader) (string, error) {
	buffer := buffers.Get().(*[bufferSize]byte)
	defer buffers.Put(buffer)
	ieee, castagnoli := crc32.NewIEEE(), crc32.New(crc32.MakeTable(crc32.Castagnoli))
	plain := struct{ io.Reader }{r} // a file's own WriteTo would allocate another buffer
	size, err := io.CopyBuffer(io.MultiWriter(ieee, castagnoli), plain, buffer[:])
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%08x%08x-%d", ieee.Sum32(), castagnoli.Sum32(), size), nil
}

const bufferSize = 128 << 10

var buffers = sync.Pool{New: func() any { return new([bufferSize]byte) }}

// FileChecksum returns the [Checksum] of a file.
func FileChecksum(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	return Checksum(f)
}
