package main

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"testing"
	"time"
)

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
	f.Add([]byte("time=2030-01-01T00:00:00Z&method=PUT&bucket=box\nbody\xff\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		decode(data)
		key, header := "k"+string(data), http.Header{"A": {string(data)}}
		r, err := decode((&request{method: "PUT", bucket: "box", key: key, header: header, body: data}).encode())
		if err != nil || !bytes.Equal(r.body, data) || r.key != key || r.header.Get("A") != string(data) {
			t.Errorf("%q does not come back: %v", data, err)
		}
	})
}

func FuzzParseRange(f *testing.F) {
	f.Add("bytes=1-9223372036854775807", uint16(5))
	f.Add("bytes=-3", uint16(0))
	f.Fuzz(func(t *testing.T, text string, size uint16) {
		if r, ok := parseRange(text); ok {
			if s, ok := r.within(int(size)); ok && (s.start < 0 || s.start > s.end || s.end > int(size)) {
				t.Errorf("%q of %d bytes is %v", text, size, s)
			}
		}
	})
}

func FuzzParseSource(f *testing.F) {
	f.Add("/box/a%20b?versionId=null")
	f.Fuzz(func(t *testing.T, text string) {
		parseSource(text)
		bucket, key, no := parseSource("box/k" + url.PathEscape(text))
		if no != nil || bucket != "box" || key != "k"+text {
			t.Errorf("%q comes back as %q in %q", text, key, bucket)
		}
	})
}

func FuzzConditions(f *testing.F) {
	f.Add(`W/"a", "b"`, past)
	f.Fuzz(func(t *testing.T, tags, date string) {
		parseDate(date)
		if !hasETag(tags+`, "`+hello+`"`, `"`+hello+`"`, false) {
			t.Errorf("the ETag after %q is not found", tags)
		}
	})
}

func FuzzParsePolicy(f *testing.F) {
	f.Add([]byte(`{"expiration": "2030-01-01T00:00:00Z",
		"conditions": [{"a": "\$"}, ["content-length-range", 1, 2],]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		if p, err := parsePolicy(base64.StdEncoding.EncodeToString(text)); err == nil {
			if p.check(make(http.Header), 0, p.expiration.Add(time.Second)) == nil {
				t.Errorf("%q does not expire", text)
			}
		}
	})
}

func FuzzParseForm(f *testing.F) {
	seed := form(`["starts-with", "$key", ""]`, "key=${filename}")
	body, _ := io.ReadAll(seed.Body)
	f.Add(seed.Header.Get("Content-Type"), body)
	f.Fuzz(func(t *testing.T, contentType string, body []byte) {
		if _, file, no := parseForm(contentType, body); no == nil && !bytes.Contains(body, file) {
			t.Errorf("the file %q is not in the form %q", file, body)
		}
	})
}

func FuzzXMLBodies(f *testing.F) {
	f.Add([]byte("<c>" + partElement(1, hello) + "<Object><Key>a</Key></Object></c>"))
	f.Fuzz(func(t *testing.T, body []byte) {
		if d, no := parseDeletion(body); no == nil && len(d.Object) == 0 {
			t.Errorf("%q deletes nothing", body)
		}
		if list, no := parsePartList(body); no == nil && len(list) == 0 {
			t.Errorf("%q lists no part", body)
		}
	})
}

// A request that is read from the journal must have the answer that it had when it came.
func FuzzRequests(f *testing.F) {
	for _, line := range []string{
		"GET /box?list-type=2&delimiter=/&continuation-token=YWZ0ZXI6YQ==", "GET /box?uploads&key-marker=a",
		"GET /box/a?partNumber=1&AWSAccessKeyId=a&Signature=0&Expires=2000000000", "PUT /box/b", "DELETE /box/a",
		"PUT /box/a?uploadId=00000001&partNumber=2", "POST /box/a?uploadId=00000001", "GET /box/a?X-Amz-Expires=1",
	} {
		for _, header := range []string{"X-Amz-Copy-Source: box/a", "If-Match: *"} {
			f.Add(line+" HTTP/1.1\r\n"+header+"\r\n\r\n", []byte("<c>"+partElement(1, hello)+"</c>"))
		}
	}
	apply := func(t *testing.T, r *request) *answer {
		s := &store{buckets: make(map[string]*bucket)}
		for _, before := range []*request{
			{method: "PUT"}, {method: "PUT", key: "a", body: []byte("hello")},
			{method: "POST", key: "a", query: url.Values{"uploads": {""}}},
			{method: "PUT", key: "a", query: url.Values{"uploadId": {"00000001"}, "partNumber": {"1"}},
				body: []byte("hello")},
		} {
			if before.bucket = "box"; before.findOperation() != nil || s.apply(before).status != http.StatusOK {
				t.Fatalf("%v is refused", before)
			}
		}
		return s.apply(r)
	}
	f.Fuzz(func(t *testing.T, head string, body []byte) {
		from, err := http.ReadRequest(bufio.NewReader(bytes.NewBufferString(head)))
		if err != nil {
			return
		}
		from.Body = io.NopCloser(bytes.NewReader(body))
		r, no := read(from, signedAt)
		if no != nil {
			return
		}
		again, err := decode(r.encode())
		if err != nil {
			t.Fatal(err)
		}
		if first, second := apply(t, r), apply(t, again); fmt.Sprint(first) != fmt.Sprint(second) {
			t.Errorf("the answer is %v, and from the journal %v", first, second)
		}
	})
}
