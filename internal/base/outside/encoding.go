package outside

import (
	"bytes"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// TextReader returns a text in UTF-8, without its byte order mark. A mark of UTF-16, which Windows PowerShell writes
// for ">", decides the encoding.
func TextReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Text is TextReader for a whole file, whose lines then all end in "\n".
func Text(data []byte) ([]byte, error) {
	text, err := io.ReadAll(TextReader(bytes.NewReader(data)))
	return bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n")), err
}
