package outside

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
)

// JSONValues calls each with the values of a text, and the lines on which they begin. The text may
// have one value on each line, values that spread over lines, or an array of values, as jq -s writes
// it. An error of each is returned as it is. Other errors name the line; that of a value which is cut
// off wraps io.ErrUnexpectedEOF. The bytes of a value are valid only during the call.
func JSONValues(r io.Reader, each func(line int, value []byte) error) error {
	lines := &lineCounter{from: TextReader(r), line: 1}
	decoder := json.NewDecoder(lines)
	var value json.RawMessage
	for array := 0; ; { // the line of the array that is open
		more := decoder.More()
		next, offset := peek(decoder)
		line := lines.at(offset)
		if next == 0 && lines.hasEnded && array != 0 {
			return cutOff{array, "array"}
		}
		if !more || array == 0 && next == '[' {
			switch token, err := decoder.Token(); {
			case err == io.EOF:
				return nil
			case err != nil:
				return fmt.Errorf("line %d: %w", line, err)
			case token == json.Delim('['):
				array = line
			default:
				array = 0
			}
			continue
		}
		switch err := decoder.Decode(&value); {
		case err == io.EOF, errors.Is(err, io.ErrUnexpectedEOF):
			return cutOff{line, "value"}
		case err != nil:
			return fmt.Errorf("line %d: %w", line, err)
		}
		if err := each(lines.at(decoder.InputOffset()-int64(len(value))), value); err != nil {
			return err
		}
	}
}

// peek returns the byte that follows the white space and commas in a decoder's buffer, and its offset. The byte is
// zero if there is none.
func peek(decoder *json.Decoder) (next byte, offset int64) {
	rest, one := decoder.Buffered(), make([]byte, 1)
	for offset = decoder.InputOffset(); ; offset++ {
		if n, _ := rest.Read(one); n == 0 {
			return 0, offset
		}
		if !strings.Contains(" \t\r\n,", string(one)) {
			return one[0], offset
		}
	}
}

type cutOff struct {
	line int
	what string
}

func (c cutOff) Error() string { return fmt.Sprintf("line %d: the %s is cut off", c.line, c.what) }
func (c cutOff) Unwrap() error { return io.ErrUnexpectedEOF }

// A lineCounter tells the line of an offset in what was read through it.
type lineCounter struct {
	from io.Reader
	read int64
	ends []int64 // of the lines from line on
	line int

	hasEnded bool
}

func (l *lineCounter) Read(p []byte) (int, error) {
	n, err := l.from.Read(p)
	for i := 0; ; i++ {
		next := bytes.IndexByte(p[i:n], '\n')
		if next < 0 {
			break
		}
		i += next
		l.ends = append(l.ends, l.read+int64(i))
	}
	l.read += int64(n)
	l.hasEnded = err == io.EOF
	return n, err
}

// at must be given offsets that do not go down.
func (l *lineCounter) at(offset int64) int {
	for len(l.ends) > 0 && l.ends[0] < offset {
		l.ends, l.line = l.ends[1:], l.line+1
	}
	return l.line
}

// ErrNewer is wrapped by the error of CheckVersion.
var ErrNewer = errors.New("upgrade Terrella to read it")

// CheckVersion returns an error if a file has a newer version of its format than this release reads.
// The format is named as in "failure file".
func CheckVersion(format string, version, newest int) error {
	if version <= newest {
		return nil
	}
	return fmt.Errorf("this %s has version %d, and this Terrella reads up to version %d: %w",
		format, version, newest, ErrNewer)
}
