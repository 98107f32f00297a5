package outside

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
	"unicode/utf8"
)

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
	forms := saved(want)
	forms["UTF-16 without a mark"] = inUTF16(binary.LittleEndian, want)
	forms["joined files"] = byteOrderMark + strings.Replace(want, "\nlast", "\r\n"+byteOrderMark+"last", 1)
	for name, form := range forms {
		if got, err := Text([]byte(form)); err != nil || string(got) != want {
			t.Errorf("%s: got %.40q, %v", name, got, err)
		}
		slow := TextReader(iotest.OneByteReader(strings.NewReader(form)))
		if err := iotest.TestReader(slow, []byte(want)); err != nil {
			t.Errorf("%s, byte by byte: %.200v", name, err)
		}
	}
}

func TestTextThatCannotBeDecodedIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"\xff\xfe\x00\x00a\x00\x00\x00": "UTF-32",
		"\xff\xfea\x00b":                "broken character",
		"\xff\xfe\x3d\xd8a\x00":         "broken character",
		"\xff\xfe\x3d\xd8":              "broken character",
	} {
		if _, err := Text([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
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

func FuzzText(f *testing.F) {
	for _, form := range saved("a\n\nö😀\n") {
		f.Add([]byte(form))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		text, err := Text(data)
		if err != nil {
			return
		}
		if bytes.ContainsRune(text, '\r') || bytes.HasPrefix(text, []byte(byteOrderMark)) {
			t.Fatalf("%q gives %q", data, text)
		}
		if !utf8.Valid(text) || bytes.ContainsRune(text, 0) {
			return
		}
		for name, form := range saved(string(text)) {
			if again, err := Text([]byte(form)); err != nil || !bytes.Equal(again, text) {
				t.Errorf("%q as %s gives %q, %v", text, name, again, err)
			}
		}
	})
}
