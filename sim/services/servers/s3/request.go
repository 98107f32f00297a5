package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	maxKeyLength  = 1024
	maxBodyLength = 5 << 30 // of an object that comes in one request, and of a part
)

// A request is all that decides an answer. It is an entry of the journal too.
type request struct {
	operation   *operation
	time        time.Time // when it is carried out
	method      string
	host        string
	bucket, key string
	query       url.Values
	header      http.Header
	body        []byte
}

// reads reports whether the request can change nothing.
func (r *request) reads() bool { return r.method == http.MethodGet || r.method == http.MethodHead }

// read returns a request with its plain body and without what belongs to its signature, or the answer that refuses
// it. It makes all checks that don't depend on the store, so the journal repeats none of them. Now is when the
// request began, because a link that expires during a slow upload is still good for that upload.
func read(from *http.Request, now time.Time) (*request, *answer) {
	r := &request{method: from.Method, host: from.Host, query: from.URL.Query(), header: from.Header.Clone()}
	r.bucket, r.key, _ = strings.Cut(strings.TrimPrefix(from.URL.Path, "/"), "/")
	if from.ContentLength > maxBodyLength {
		return nil, entityTooLarge.saying("The body has %d bytes; the limit is 5 GiB", from.ContentLength)
	}
	// The body comes first, or a client that is still sending would see a broken connection instead of the error.
	var err error
	chunked := strings.HasPrefix(r.header.Get("X-Amz-Content-Sha256"), "STREAMING-")
	if r.body, err = io.ReadAll(from.Body); err == nil && chunked {
		r.body, err = unchunk(r.body, r.header)
	}
	if err != nil {
		return nil, incompleteBody.saying("%v", err)
	}
	if no := checkSignatureTime(r.query, r.header, now); no != nil {
		return nil, no
	}
	r.moveQueryToHeader()
	if no := r.findOperation(); no != nil {
		return nil, no
	}
	if r.method == http.MethodPut && r.key != "" && from.ContentLength < 0 && !chunked {
		return nil, missingContentLength.saying("%s needs the header Content-Length", r.operation.name)
	}
	if r.operation.name == "PostObject" {
		if no := r.readForm(now); no != nil {
			return nil, no
		}
	}
	for _, check := range []func() *answer{r.checkKey, r.checkFeatures, r.checkConditionHeaders, r.checkDigests} {
		if no := check(); no != nil {
			return nil, no
		}
	}
	for _, name := range signatureHeaders {
		r.header.Del(name)
	}
	return r, nil
}

// signatureHeaders say who has sent a request. The journal does not need them.
var signatureHeaders = strings.Fields(`Authorization User-Agent Policy Signature AWSAccessKeyId X-Amz-Algorithm
	X-Amz-Content-Sha256 X-Amz-Credential X-Amz-Date X-Amz-Expires X-Amz-Security-Token X-Amz-Signature
	X-Amz-SignedHeaders`)

// moveQueryToHeader takes the headers out of the query, where a presigned URL has them.
func (r *request) moveQueryToHeader() {
	for name, values := range r.query {
		header := http.CanonicalHeaderKey(name)
		// Amazon's clients put the checksum of an empty body into a link that is meant for any body.
		isSum := header == "X-Amz-Content-Sha256" || algorithmOfHeader(header) != nil
		if strings.HasPrefix(header, "X-Amz-") && !isSum {
			r.header[header] = values
		}
		if strings.HasPrefix(header, "X-") || name == "AWSAccessKeyId" || name == "Expires" || name == "Signature" {
			delete(r.query, name)
		}
	}
}

func (r *request) checkKey() *answer {
	switch {
	case len(r.key) > maxKeyLength:
		return keyTooLongError.saying("The key has %d bytes; the limit is %d", len(r.key), maxKeyLength)
	case !utf8.ValidString(r.key):
		return invalidURI.saying("The key is not in UTF-8")
	}
	return nil
}

// number returns a parameter of the query that must not be negative, or a default if it is absent.
func (r *request) number(name string, absent int) (int, *answer) {
	if r.query.Get(name) == "" {
		return absent, nil
	}
	n, err := strconv.ParseUint(r.query.Get(name), 10, 31)
	if err != nil {
		return 0, invalidArgument.saying("%s is %q; want a number from 0 to 2147483647", name, r.query.Get(name))
	}
	return int(n), nil
}

// location returns the URL of the request's object.
func (r *request) location() string {
	return (&url.URL{Scheme: "http", Host: r.host, Path: "/" + r.bucket + "/" + r.key}).String()
}

// encode returns the request as an entry of the journal, which is a line and the body. The line is in the form of a
// query, because JSON would change the bytes of a header that are not UTF-8.
func (r *request) encode() []byte {
	head := url.Values{
		"time": {r.time.UTC().Format(time.RFC3339Nano)}, "method": {r.method}, "host": {r.host},
		"bucket": {r.bucket}, "key": {r.key}, "query": {r.query.Encode()}, "header": {url.Values(r.header).Encode()},
	}
	return append([]byte(head.Encode()+"\n"), r.body...)
}

func decode(entry []byte) (*request, error) {
	line, body, _ := bytes.Cut(entry, []byte("\n"))
	head, headErr := url.ParseQuery(string(line))
	query, queryErr := url.ParseQuery(head.Get("query"))
	header, headerErr := url.ParseQuery(head.Get("header"))
	at, timeErr := time.Parse(time.RFC3339Nano, head.Get("time"))
	if err := errors.Join(headErr, queryErr, headerErr, timeErr); err != nil {
		return nil, err
	}
	r := &request{
		time: at, method: head.Get("method"), host: head.Get("host"), bucket: head.Get("bucket"),
		key: head.Get("key"), query: query, header: http.Header(header), body: body,
	}
	if no := r.findOperation(); no != nil {
		return nil, fmt.Errorf("it is no request of S3: %s", no.message)
	}
	return r, nil
}
