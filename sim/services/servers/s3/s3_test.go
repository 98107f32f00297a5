package main

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// Each request goes to a new server, which has only the journal of the last.
func TestRequests(t *testing.T) {
	const chunked = "X-Amz-Content-Sha256=STREAMING-UNSIGNED-PAYLOAD-TRAILER Content-Encoding=aws-chunked"
	const md5 = "5d41402abc4b2a76b9719d911017c592" // of "hello"
	const parts = "<c><Part><PartNumber>1</PartNumber><ETag>" + md5 + "</ETag></Part></c>"
	dir := t.TempDir()
	for _, c := range []struct {
		request, body string // a request has a method, a path and headers
		status        int
		has, lacks    string
	}{
		{"GET /minio/health/live", "", 200, "", ""},
		{"PUT /box/a", "", 404, "NoSuchBucket", ""},
		{"PUT /box", "", 200, "", ""},
		{"PUT /box", "", 409, "BucketAlreadyOwnedByYou", ""},
		{"GET /box?uploads", "", 200, "", ""},
		{"PUT /box/a X-Amz-Meta-Old=1", "old", 200, "", ""},
		{"PUT /box/a " + chunked, "5\r\nhello\r\n0\r\nx-amz-checksum-crc32:NhCmhg==\r\n\r\n", 200, "", ""},
		{"PUT /box/a " + chunked, "5\r\nwrong\r\n0\r\nx-amz-checksum-crc32:NhCmhg==\r\n\r\n", 400, "BadDigest", ""},
		{"PUT /box/a " + chunked, "5\r\nhel", 400, "IncompleteBody", ""},
		{"PUT /box/a?tagging", "<Tagging/>", 501, "NotImplemented", ""},
		{"PUT /box/a If-None-Match=*", "second", 412, "", ""},
		{"GET /box/a X-Amz-Checksum-Mode=ENABLED", "", 200, "NhCmhg==", "Meta-Old"},
		{"GET /box/a", "", 200, "hello", "aws-chunked"},
		{"GET /box/a X-Amz-Checksum-Mode=ENABLED Range=bytes=1-3", "", 206, "ell", "NhCmhg=="},
		{"GET /box/a If-Match=other", "", 412, "", ""},
		{"PUT /box/d/1 X-Amz-Copy-Source=/box/a", "", 200, "", ""},
		{"PUT /box/d/2 Cache-Control=no-store", "", 200, "", ""},
		{"HEAD /box/d/2", "", 200, "Cache-Control:[no-store]", keptPrefix},
		{"GET /box?delimiter=/&marker=a", "", 200, "<Prefix>d/</Prefix>", "<Key>"},
		{"GET /box?delimiter=/&marker=d/", "", 200, "", "<Prefix>d/</Prefix>"},
		{"GET /box?prefix=d/&max-keys=1", "", 200, "<IsTruncated>true", "d/2"},
		{"POST /box/m?uploads", "", 200, "<UploadId>1<", ""},
		{"PUT /box/m?uploadId=1&partNumber=1", "hello", 200, md5, ""},
		{"POST /box/m?uploadId=1", parts, 200, md5, ""},
		{"GET /box/m", "", 200, md5, ""},
		{"PUT /box?policy", "{}", 204, "", ""},
		{"GET /box?policy", "", 200, "{}", ""},
		{"DELETE /box", "", 409, "BucketNotEmpty", ""},
		{"DELETE /box/a", "", 204, "", ""},
		{"GET /box/a", "", 404, "NoSuchKey", ""},
		{"GET /box/d/1", "", 200, "hello", ""},
	} {
		s, err := open(dir, false, nil)
		if err != nil {
			t.Fatal(err)
		}
		words, w := strings.Fields(c.request), httptest.NewRecorder()
		r := httptest.NewRequest(words[0], words[1], strings.NewReader(c.body))
		for _, header := range words[2:] {
			name, value, _ := strings.Cut(header, "=")
			r.Header.Set(name, value)
		}
		s.ServeHTTP(w, r)
		got := fmt.Sprint(w.Header(), w.Body)
		if w.Code != c.status || !strings.Contains(got, c.has) || c.lacks != "" && strings.Contains(got, c.lacks) {
			t.Errorf("%s: got %d %s; want %d with %q and without %q", c.request, w.Code, got, c.status, c.has, c.lacks)
		}
	}
}

func FuzzUnchunk(f *testing.F) {
	f.Add([]byte("5;chunk-signature=0\r\nhello\r\n0\r\na:b\r\n\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		unchunk(data, make(http.Header))
		got, err := unchunk(fmt.Appendf(nil, "1\r\n-\r\n%x\r\n%s\r\n0\r\n\r\n", len(data), data), make(http.Header))
		if err != nil || !bytes.Equal(got[1:], data) {
			t.Errorf("%q comes back as %q, with the error %v", data, got, err)
		}
	})
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte("{}\nbody\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		decode(data)
		if r, err := decode((&request{Path: "/a\n", body: data}).encode()); err != nil || !bytes.Equal(r.body, data) {
			t.Errorf("%q does not come back: %v", data, err)
		}
	})
}
