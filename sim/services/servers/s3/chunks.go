package main

import (
	"bytes"
	"errors"
	"net/http"
	"strconv"
	"strings"
)

var errChunks = errors.New("the chunks of the body are malformed")

// unchunk returns the data of a body in the encoding aws-chunked. It adds the trailers to the header.
func unchunk(body []byte, header http.Header) ([]byte, error) {
	data := make([]byte, 0, len(body))
	for {
		line, rest, _ := bytes.Cut(body, []byte("\r\n"))
		digits, _, _ := strings.Cut(string(line), ";")
		size, err := strconv.ParseUint(digits, 16, 31)
		if err != nil || int(size) > len(rest) {
			return nil, errChunks
		}
		data, body = append(data, rest[:size]...), bytes.TrimPrefix(rest[size:], []byte("\r\n"))
		if size == 0 {
			break
		}
	}
	if want := header.Get("X-Amz-Decoded-Content-Length"); want != "" && want != strconv.Itoa(len(data)) {
		return nil, errChunks
	}
	for line := range strings.Lines(string(body)) {
		if name, value, ok := strings.Cut(line, ":"); ok {
			header.Set(name, strings.TrimSpace(value))
		}
	}
	encodings := strings.Join(header.Values("Content-Encoding"), ",")
	header.Del("Content-Encoding")
	if others := strings.Trim(strings.Replace(encodings, "aws-chunked", "", 1), ", "); others != "" {
		header.Set("Content-Encoding", others)
	}
	return data, nil
}
