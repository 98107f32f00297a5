package main

import (
	"bytes"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"hash"
	"hash/crc32"
	"hash/crc64"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A request is all that decides an answer. It is an entry of the journal too.
type request struct {
	Time       time.Time
	Method     string
	Host, Path string // the path is escaped
	Query      url.Values
	Header     http.Header
	body       []byte
}

func (r *request) encode() []byte {
	head, _ := json.Marshal(r) // only a year above 9999 fails
	return slices.Concat(head, []byte("\n"), r.body)
}

func decode(entry []byte) (*request, error) {
	head, body, _ := bytes.Cut(entry, []byte("\n"))
	r := &request{body: body}
	return r, json.Unmarshal(head, r)
}

// target returns the bucket and the key that the path names.
func (r *request) target() (bucket, key string) {
	path, _ := url.PathUnescape(r.Path)
	bucket, key, _ = strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return bucket, key
}

// completes reports whether the request finishes a multipart upload.
func (r *request) completes() bool {
	return r.Method == http.MethodPost && r.Query.Get("uploadId") != ""
}

// read returns a request with its plain body, and without what belongs to its signature.
func read(from *http.Request) (*request, *refusal) {
	r := &request{Method: from.Method, Host: from.Host, Path: from.URL.EscapedPath(), Query: from.URL.Query()}
	r.Header = from.Header
	var err error
	if r.body, err = io.ReadAll(from.Body); err == nil {
		if strings.HasPrefix(r.Header.Get("X-Amz-Content-Sha256"), "STREAMING-") {
			r.body, err = unchunk(r.body, r.Header)
		}
	}
	if err != nil {
		return nil, &refusal{http.StatusBadRequest, "IncompleteBody", err.Error()}
	}
	// A presigned URL has headers in its query.
	for name, values := range r.Query {
		if name := http.CanonicalHeaderKey(name); strings.HasPrefix(name, "X-Amz-Meta-") {
			r.Header[name] = values
		}
		if strings.HasPrefix(strings.ToLower(name), "x-") {
			delete(r.Query, name)
		}
	}
	// The checksum of a finished multipart upload is not that of the request's body.
	if !r.completes() {
		for _, c := range checksums {
			if want := r.Header.Get(c.header); want != "" && want != c.of(r.body) {
				return nil, &refusal{http.StatusBadRequest, "BadDigest", "The body does not match " + c.header}
			}
		}
	}
	for _, name := range []string{"Authorization", "User-Agent", "X-Amz-Content-Sha256", "X-Amz-Date"} {
		r.Header.Del(name)
	}
	return r, nil
}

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

// A checksum is a header that protects a body.
type checksum struct {
	header string
	hash   func() hash.Hash
}

var checksums = []checksum{
	{"X-Amz-Checksum-Crc32", func() hash.Hash { return crc32.NewIEEE() }},
	{"X-Amz-Checksum-Crc32c", func() hash.Hash { return crc32.New(crc32.MakeTable(crc32.Castagnoli)) }},
	{"X-Amz-Checksum-Crc64nvme", func() hash.Hash { return crc64.New(crc64.MakeTable(0x9a6c9329ac4bc9b5)) }},
	{"X-Amz-Checksum-Sha1", sha1.New},
	{"X-Amz-Checksum-Sha256", sha256.New},
}

func (c checksum) of(data []byte) string {
	h := c.hash()
	h.Write(data)
	return base64.StdEncoding.EncodeToString(h.Sum(nil))
}
