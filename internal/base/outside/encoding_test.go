package outside

import (
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
)

const byteOrderMark = "\ufeff"

func inUTF16(order binary.AppendByteOrder, text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

// saved returns a text with "\n" as editors and shells save it.
func saved(text string) map[string]string {
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	return map[string]string{
		"as it is":           text,
		"CRLF":               windows,
		"CR":                 strings.ReplaceAll(text, "\n", "\r"),
		"mark":               byteOrderMark + windows,
		"UTF-16":             inUTF16(binary.LittleEndian, byteOrderMark+windows),
		"UTF-16, big-endian": inUTF16(binary.BigEndian, byteOrderMark+text),
	}
}

func TestTextIsTheSameHoweverItWasSaved(t *testing.T) {
	want := "größe 😀\n\n\t" + strings.Repeat("long ", 2000) + "\nmark\ufeff inside\nlast"
	for name, form := range saved(want) {
		if got, err := Text([]byte(form)); err != nil || string(got) != want {
			t.Errorf("%s: got %.40q, %v", name, got, err)
		}
	}
}

func TestTextReaderPassesErrorsOn(t *testing.T) {
	broken := errors.New("broken")
	for _, before := range []string{"", "ab", "a line\r\nand more"} {
		_, err := io.ReadAll(TextReader(io.MultiReader(strings.NewReader(before), iotest.ErrReader(broken))))
		if !errors.Is(err, broken) {
			t.Errorf("after %q: %v", before, err)
		}
	}
}
