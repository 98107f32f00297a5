//go:build amd64 || arm64

package snapshot

import (
	"encoding/binary"
	"io"
)

// A kind says what a message is.
type kind uint32

const (
	request kind = iota
	reply
	alive   // the copy needs more time
	tooLate // a snapshot has ended, and the request has to be sent again
	call    // a branch waits for the test, which responds with a reply
)

type header struct {
	Kind kind
	Size uint32
}

func send(to io.Writer, k kind, data []byte) error {
	message, _ := binary.Append(nil, binary.NativeEndian, header{k, uint32(len(data))}) // it has a fixed size
	_, err := to.Write(append(message, data...))
	return err
}

// receive reads no more than one message, since the next may be for another process.
func receive(from io.Reader) (kind, []byte, error) {
	var h header
	if err := binary.Read(from, binary.NativeEndian, &h); err != nil {
		return 0, nil, err
	}
	data := make([]byte, h.Size)
	_, err := io.ReadFull(from, data)
	return h.Kind, data, err
}
