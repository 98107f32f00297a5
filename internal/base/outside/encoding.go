package outside

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

// Text returns a text file as the readers expect it, however an editor or a shell has saved it: in
// UTF-8 without byte order marks, and with "\n" for each "\r\n" and "\r". The lines keep their numbers.
func Text(data []byte) ([]byte, error) { return io.ReadAll(TextReader(bytes.NewReader(data))) }

// TextReader is Text for a stream.
func TextReader(r io.Reader) io.Reader { return &textReader{from: bufio.NewReader(r)} }

const byteOrderMark = "\ufeff"

type textReader struct {
	from    *bufio.Reader
	began   bool
	afterCR bool // a "\n" now belongs to the line end before it
	inLine  bool
}

func (t *textReader) Read(p []byte) (int, error) {
	if !t.began {
		t.began = true
		if err := t.decode(); err != nil {
			t.from = bufio.NewReader(failing{err})
		}
	}
	n := 0
	// It waits for the first byte only, so that a pipe is read as it is written.
	for n < len(p) && (n == 0 || t.from.Buffered() > 0) {
		next, err := t.from.Peek(1)
		if err != nil {
			return n, err
		}
		switch c := next[0]; {
		case c == '\r' || c == '\n':
			if c == '\r' || !t.afterCR {
				p[n] = '\n'
				n++
			}
			t.afterCR, t.inLine = c == '\r', false
			_, _ = t.from.Discard(1)
		case c == byteOrderMark[0] && !t.inLine && t.skipMark():
			// Files that were joined have one at the start of each.
			t.afterCR = false
		default:
			line, _ := t.from.Peek(min(t.from.Buffered(), len(p)-n))
			for _, end := range []byte{'\n', '\r'} {
				if i := bytes.IndexByte(line, end); i >= 0 {
					line = line[:i]
				}
			}
			n += copy(p[n:], line)
			t.afterCR, t.inLine = false, true
			_, _ = t.from.Discard(len(line))
		}
	}
	return n, nil
}

func (t *textReader) skipMark() bool {
	if next, _ := t.from.Peek(len(byteOrderMark)); string(next) != byteOrderMark {
		return false
	}
	_, _ = t.from.Discard(len(byteOrderMark))
	return true
}

// decode tells the encoding by the first bytes. Windows PowerShell writes UTF-16 for ">".
func (t *textReader) decode() error {
	head, err := t.from.Peek(4)
	if err != nil && err != io.EOF {
		t.from = bufio.NewReader(io.MultiReader(bytes.NewReader(bytes.Clone(head)), failing{err}))
		return nil
	}
	begins := func(mark string) bool { return bytes.HasPrefix(head, []byte(mark)) }
	ascii := func(high, low int) bool {
		return len(head) == 4 && head[high]|head[high+2] == 0 && head[low] != 0 && head[low+2] != 0
	}
	switch {
	case begins("\xff\xfe\x00\x00"), begins("\x00\x00\xfe\xff"):
		return errors.New("the text is in UTF-32; save it as UTF-8")
	case begins("\xff\xfe"), ascii(1, 0):
		t.from = bufio.NewReader(&utf16Reader{from: t.from, order: binary.LittleEndian})
	case begins("\xfe\xff"), ascii(0, 1):
		t.from = bufio.NewReader(&utf16Reader{from: t.from, order: binary.BigEndian})
	}
	return nil
}

type failing struct{ err error }

func (f failing) Read([]byte) (int, error) { return 0, f.err }

// A utf16Reader turns UTF-16 into UTF-8.
type utf16Reader struct {
	from    *bufio.Reader
	order   binary.ByteOrder
	decoded []byte
	err     error
}

var errUTF16 = errors.New("the text begins as UTF-16, but has a broken character; save it as UTF-8")

func (u *utf16Reader) Read(p []byte) (int, error) {
	for u.err == nil && len(u.decoded) < len(p) && (len(u.decoded) == 0 || u.from.Buffered() > 0) {
		var c rune
		if c, u.err = u.next(); u.err == nil {
			u.decoded = utf8.AppendRune(u.decoded, c)
		}
	}
	if len(u.decoded) == 0 {
		return 0, u.err
	}
	n := copy(p, u.decoded)
	u.decoded = u.decoded[:copy(u.decoded, u.decoded[n:])]
	return n, nil
}

func (u *utf16Reader) next() (rune, error) {
	first, err := u.unit()
	if err != nil || !utf16.IsSurrogate(first) {
		return first, err
	}
	second, err := u.unit()
	if err != nil && err != io.EOF {
		return 0, err
	}
	if c := utf16.DecodeRune(first, second); c != utf8.RuneError {
		return c, nil
	}
	return 0, errUTF16
}

func (u *utf16Reader) unit() (rune, error) {
	var pair [2]byte
	_, err := io.ReadFull(u.from, pair[:])
	if err == io.ErrUnexpectedEOF {
		err = errUTF16
	}
	return rune(u.order.Uint16(pair[:])), err
}
