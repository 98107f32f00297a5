package talk

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

// Limits, in bytes.
const (
	mostLine   = 200
	mostValue  = 1 << 20
	mostBinary = 64 << 10
)

// Cut returns a text of at most so many bytes, and a mark if it was longer.
func Cut(text string, most int) string {
	if len(text) <= most {
		return text
	}
	for most > 0 && !utf8.RuneStart(text[most]) {
		most--
	}
	return text[:most] + "…"
}

// Line returns a text as one short line.
func Line(text string) string {
	return Cut(strings.Join(strings.Fields(Cut(text, 8*mostLine)), " "), mostLine)
}

// Count returns a number with its noun.
func Count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return strconv.Itoa(n) + " " + noun
}

// IsText reports whether people can read data as it is.
func IsText(data []byte) bool {
	for _, c := range string(data) {
		if c == utf8.RuneError || unicode.IsControl(c) && c != '\n' && c != '\r' && c != '\t' {
			return false
		}
	}
	return true
}

// Show returns data as text in which its strings can be searched: as it is, as protobuf, or else by its size
// and its readable parts.
func Show(data []byte) string {
	if IsText(data) {
		return string(data)
	}
	if text, ok := Protobuf(data); ok && strings.Contains(text, `"`) {
		return text
	}
	dotted := []byte(string(data[:min(len(data), mostBinary)]))
	for i, c := range dotted {
		if c < ' ' || c > '~' {
			dotted[i] = ' '
		}
	}
	return Count(len(data), "byte") + ": " + strings.Join(strings.Fields(string(dotted)), " ")
}

// Protobuf shows a message without its schema: `1:"order-18" 2:{1:3}`.
func Protobuf(data []byte) (text string, ok bool) { return protobuf(data, 0) }

const deepest = 16

func protobuf(data []byte, depth int) (string, bool) {
	var parts []string
	for len(data) > 0 {
		number, kind, n := protowire.ConsumeField(data)
		if n < 0 || depth > deepest || kind == protowire.StartGroupType {
			return "", false
		}
		_, _, tag := protowire.ConsumeTag(data)
		parts = append(parts, fmt.Sprint(number, ":", protobufValue(kind, data[tag:n], depth)))
		data = data[n:]
	}
	return strings.Join(parts, " "), true
}

func protobufValue(kind protowire.Type, data []byte, depth int) any {
	switch kind {
	case protowire.VarintType:
		v, _ := protowire.ConsumeVarint(data)
		return int64(v)
	case protowire.Fixed32Type:
		v, _ := protowire.ConsumeFixed32(data)
		return v
	case protowire.Fixed64Type:
		v, _ := protowire.ConsumeFixed64(data)
		return v
	}
	v, _ := protowire.ConsumeBytes(data)
	// A message that begins with a string in field 1 begins with a line feed.
	if !IsText(v) || len(v) > 0 && v[0] == '\n' {
		if text, ok := protobuf(v, depth+1); ok {
			return "{" + text + "}"
		}
	}
	if IsText(v) {
		return `"` + string(v) + `"`
	}
	return strconv.Quote(string(v))
}

// MostUnpacked returns to how much so many compressed bytes may unpack.
func MostUnpacked(size int) int { return min(1024*size, 64<<20) }

// Unpack reads what so many compressed bytes unpack to. After an error it returns what came before.
func Unpack(from io.Reader, size int) ([]byte, error) {
	return io.ReadAll(io.LimitReader(from, int64(MostUnpacked(size))))
}
