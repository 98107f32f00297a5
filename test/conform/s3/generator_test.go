package s3

import (
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/xml"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// allKeys has keys that share prefixes, that sort differently with and without their slashes, and that need escapes.
var allKeys = []string{
	"a", "a.1", "b", "d-1", "d/1", "d/2", "d/e/1", "d/e/2", "d/f-g/1", "d0", "e/x-y", "e/x-z", "z/z/z",
	"sp ace", "pl+us", "per%20cent", "q?&=#", "<&>", "ü/日本", "a/b", "d//1", "empty/",
}

// generate makes the calls of a sequence. It begins with a bucket and some objects, and ends by reading all of them.
func (s *sequence) generate() {
	for _, i := range s.Perm(len(allKeys))[:5+s.IntN(8)] {
		if !avoided(newCall("PutObject", http.MethodPut, "", allKeys[i])) {
			s.keys = append(s.keys, allKeys[i])
		}
	}
	if s.chance(25) { // large parts take most of the time
		s.large = 3
	}
	s.do(newCall("CreateBucket", http.MethodPut, s.buckets[0], ""))
	for _, key := range s.keys[1:] {
		c := newCall("PutObject", http.MethodPut, s.buckets[0], key)
		c.body = s.bytes(s.IntN(100))
		s.do(c)
	}
	var draws []func()
	for _, d := range []struct {
		weight int
		draw   func()
	}{
		{4, s.useBucket}, {12, s.put}, {18, s.get}, {10, s.copy}, {3, s.delete}, {2, s.deleteMany}, {12, s.list},
		{5, s.useLink}, {4, s.postForm}, {1, s.restartFake},
		{3, s.beginUpload}, {6, s.uploadPart}, {3, s.copyPart}, {5, s.completeUpload}, {1, s.abortUpload},
		{2, s.listParts}, {2, s.listUploads}, {2, s.uploadWhole},
	} {
		for range d.weight {
			draws = append(draws, d.draw)
		}
	}
	for range sequenceLength {
		pick(s, draws...)()
	}
	s.restartFake()
	for _, bucket := range s.buckets {
		s.do(newCall("ListObjects", http.MethodGet, bucket, ""))
	}
	for _, key := range s.keys {
		s.do(s.at("GetObject", http.MethodGet, s.buckets[0], key))
	}
}

// restartFake leaves the fake with nothing but its journal.
func (s *sequence) restartFake() {
	if s.differences == nil {
		s.history = append(s.history, "The fake is killed, and starts again.")
		s.fake.restart()
	}
}

func pick[T any](s *sequence, among ...T) T { return among[s.IntN(len(among))] }

func (s *sequence) chance(percent int) bool { return s.IntN(100) < percent }
func (s *sequence) key() string             { return pick(s, s.keys...) }

func (s *sequence) bucket() string {
	if s.chance(8) {
		return s.buckets[1]
	}
	return s.buckets[0]
}

// maybe sets a value in some percent of the calls.
func (s *sequence) maybe(percent int, in map[string]string, name string, values ...string) {
	if s.chance(percent) {
		in[name] = pick(s, values...)
	}
}

func (s *sequence) bytes(size int) []byte {
	var seed [32]byte
	binary.BigEndian.PutUint64(seed[:], s.Uint64())
	data := make([]byte, size)
	rand.NewChaCha8(seed).Read(data)
	return data
}

func newCall(operation, method, bucket, key string) *call {
	return &call{
		operation: operation, method: method, bucket: bucket, key: key,
		query: make(map[string]string), header: make(map[string]string),
	}
}

// An object is what the generator knows of one.
type object struct {
	etag string
	size int
	head answer
}

func (o *object) inParts() bool { return o != nil && strings.Contains(o.etag, "-") }

// peek asks the fake for an object, so that the generator needs no model of its own. It returns nil if there is none.
func (s *sequence) peek(bucket, key string) *object {
	c := newCall("HeadObject", http.MethodHead, bucket, key)
	c.header["x-amz-checksum-mode"] = "ENABLED"
	a := s.fake.send(c, nil)
	if !a.succeeded() {
		return nil
	}
	size, _ := strconv.Atoi(a["content-length"])
	return &object{a["etag"], size, a}
}

// at returns a call about an object.
func (s *sequence) at(operation, method, bucket, key string) *call {
	c := newCall(operation, method, bucket, key)
	c.target = s.peek(bucket, key)
	return c
}

func (s *sequence) useBucket() {
	bucket := pick(s, s.buckets...)
	location := newCall("GetBucketLocation", http.MethodGet, bucket, "")
	location.query["location"] = ""
	s.do(pick(s,
		newCall("CreateBucket", http.MethodPut, bucket, ""),
		newCall("CreateBucket", http.MethodPut, s.buckets[1], ""),
		newCall("CreateBucket", http.MethodPut, pick(s, "ab", "Upper", "a_b", "a..b", "10.0.0.1", "end-"), ""),
		newCall("HeadBucket", http.MethodHead, bucket, ""),
		newCall("ListBuckets", http.MethodGet, "", ""),
		location))
	if s.chance(30) {
		c := newCall("DeleteBucket", http.MethodDelete, bucket, "")
		for _, u := range s.uploads {
			if u.bucket == bucket && u.open {
				c.upload = u
			}
		}
		s.do(c)
	}
}

const (
	otherETag = `"0123456789abcdef0123456789abcdef"`
	past      = "Mon, 01 Jan 2001 00:00:00 GMT"
	future    = "Fri, 01 Jan 2100 00:00:00 GMT"
)

// etag returns a value for a condition on an object's ETag.
func (s *sequence) etag(o *object) string {
	if o == nil {
		return pick(s, otherETag, "*")
	}
	return pick(s, o.etag, o.etag, o.etag, strings.Trim(o.etag, `"`), otherETag, otherETag, "*", otherETag+", "+o.etag)
}

// addReadConditions gives a call conditions on the object that it reads, in headers whose names have a prefix.
func (s *sequence) addReadConditions(c *call, prefix, bucket, key string, o *object) {
	if !s.chance(50) {
		return
	}
	times := []string{past, future, "yesterday"}
	if o != nil && s.do(s.at("HeadObject", http.MethodHead, bucket, key)).succeeded() {
		times = append(times, lastModified)
	}
	s.maybe(35, c.header, prefix+"if-match", s.etag(o))
	s.maybe(35, c.header, prefix+"if-none-match", s.etag(o))
	s.maybe(35, c.header, prefix+"if-modified-since", times...)
	s.maybe(35, c.header, prefix+"if-unmodified-since", times...)
}

func (s *sequence) addWriteConditions(c *call) {
	s.maybe(15, c.header, "if-match", s.etag(c.target))
	s.maybe(15, c.header, "if-none-match", "*", "*", "*", s.etag(c.target))
	s.maybe(1, c.header, "if-unmodified-since", past)
}

func (s *sequence) addMetadata(c *call) {
	s.maybe(50, c.header, "content-type", "text/plain", "application/json; charset=utf-8")
	s.maybe(30, c.header, "x-amz-meta-color", "red", "dark blue")
	s.maybe(20, c.header, "x-amz-meta-with_underscore", "1", "a,b")
	s.maybe(2, c.header, "x-amz-meta-long", strings.Repeat("x", 1900), strings.Repeat("x", 2100))
	s.maybe(10, c.header, "cache-control", "no-store", "max-age=60")
	s.maybe(10, c.header, "content-disposition", `attachment; filename="a.txt"`)
	s.maybe(10, c.header, "content-encoding", "gzip")
	s.maybe(10, c.header, "content-language", "de")
	s.maybe(5, c.header, "expires", future)
	s.maybe(5, c.header, "x-amz-tagging", "a=1", "a=1&b=2")
	s.maybe(5, c.header, "x-amz-storage-class", "STANDARD", "REDUCED_REDUNDANCY", "NO_SUCH_CLASS")
}

var inBase64 = base64.StdEncoding.EncodeToString

func md5Of(data []byte) string {
	sum := md5.Sum(data)
	return inBase64(sum[:])
}

func crc32Of(data []byte) string {
	return inBase64(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(data)))
}

// addDigest protects a call's body, in some calls with the digest of another body.
func (s *sequence) addDigest(c *call) {
	data := c.body
	if c.damaged = s.chance(15); c.damaged {
		data = []byte("another body")
	}
	switch sum := sha256.Sum256(data); s.IntN(4) {
	case 0:
		c.header["content-md5"] = md5Of(data)
	case 1:
		c.header["x-amz-content-sha256"] = fmt.Sprintf("%x", sum)
	case 2:
		c.header["x-amz-checksum-crc32"] = crc32Of(data)
	case 3:
		c.header["x-amz-checksum-sha256"] = inBase64(sum[:])
	}
}

func (s *sequence) put() {
	c := s.at("PutObject", http.MethodPut, s.bucket(), s.key())
	if s.chance(1) {
		c.key, c.target = strings.Repeat("long/", 205)+"key", nil
	}
	c.body = s.bytes(pick(s, 0, 1, s.IntN(100), s.IntN(100), s.IntN(50_000)))
	s.addMetadata(c)
	s.addWriteConditions(c)
	if s.chance(40) {
		s.addDigest(c)
	}
	s.do(c)
}

// byteRange returns a range whose ends are often near those of an object.
func (s *sequence) byteRange(o *object) string {
	size := 10
	if o != nil {
		size = o.size
	}
	position := func() int { return pick(s, 0, 1, s.IntN(size+1), s.IntN(size+1), max(size-1, 0), size, size+7) }
	a, b := position(), position()
	return pick(s,
		fmt.Sprintf("bytes=%d-%d", min(a, b), max(a, b)), fmt.Sprintf("bytes=%d-%d", min(a, b), max(a, b)),
		fmt.Sprintf("bytes=%d-%d", a, b), fmt.Sprintf("bytes=%d-", a), fmt.Sprintf("bytes=-%d", a),
		pick(s, "bytes=0-0,2-3", "lines=1-2", "bytes=x-y", "bytes=-"))
}

func (s *sequence) get() {
	c := s.at("GetObject", http.MethodGet, s.bucket(), s.key())
	if s.chance(30) {
		c.operation, c.method = "HeadObject", http.MethodHead
	}
	s.addReadConditions(c, "", c.bucket, c.key, c.target)
	s.maybe(40, c.header, "range", s.byteRange(c.target))
	if c.target.inParts() {
		c.gaps = s.hadGaps[c.bucket+"/"+c.key]
		s.maybe(40, c.query, "partNumber", "1", "2", "3")
	}
	s.maybe(4, c.query, "partNumber", "1", "2")
	s.maybe(50, c.header, "x-amz-checksum-mode", "ENABLED")
	s.maybe(5, c.query, "response-content-type", "image/png")
	s.maybe(5, c.query, "response-content-disposition", "inline")
	s.do(c)
}

// addSource makes a call a copy.
func (s *sequence) addSource(c *call) {
	bucket, key := s.bucket(), s.key()
	c.source, c.ontoItself = s.peek(bucket, key), bucket == c.bucket && key == c.key
	c.header["x-amz-copy-source"] = pick(s, "/", "") + bucket + "/" + escapePath(key)
	s.addReadConditions(c, "x-amz-copy-source-", bucket, key, c.source)
}

func (s *sequence) copy() {
	c := s.at("CopyObject", http.MethodPut, s.bucket(), s.key())
	s.addSource(c)
	s.maybe(50, c.header, "x-amz-metadata-directive", "COPY", "REPLACE", "REPLACE")
	s.maybe(2, c.header, "x-amz-metadata-directive", "MERGE")
	s.maybe(10, c.header, "x-amz-tagging-directive", "COPY", "REPLACE")
	if s.chance(50) {
		s.addMetadata(c)
	}
	if s.chance(30) {
		s.addWriteConditions(c)
	}
	s.do(c)
}

func (s *sequence) delete() {
	c := s.at("DeleteObject", http.MethodDelete, s.bucket(), s.key())
	s.maybe(20, c.header, "if-match", s.etag(c.target))
	s.do(c)
}

func (s *sequence) deleteMany() {
	c := newCall("DeleteObjects", http.MethodPost, s.bucket(), "")
	var body strings.Builder
	fmt.Fprintf(&body, "<Delete><Quiet>%t</Quiet>", s.chance(30))
	for _, i := range s.Perm(len(s.keys))[:min(s.IntN(4), len(s.keys))] {
		body.WriteString("<Object><Key>")
		xml.EscapeText(&body, []byte(s.keys[i]))
		body.WriteString("</Key></Object>")
	}
	c.query["delete"], c.body = "", []byte(body.String()+"</Delete>")
	s.maybe(90, c.header, "content-md5", md5Of(c.body))
	s.do(c)
}

// partOfKey returns the beginning of a key, or all of it.
func (s *sequence) partOfKey() string {
	letters := []rune(s.key())
	return string(letters[:1+s.IntN(len(letters))])
}

// list reads all pages of a listing, as a client would.
func (s *sequence) list() {
	c, marker := newCall("ListObjects", http.MethodGet, s.bucket(), ""), "marker"
	if s.chance(60) {
		c.operation, c.query["list-type"], marker = "ListObjectsV2", "2", "start-after"
	}
	s.maybe(40, c.query, "prefix", s.partOfKey(), s.partOfKey(), "d/", "none")
	s.maybe(55, c.query, "delimiter", "/", "/", "/", "-", "e/")
	s.maybe(60, c.query, "max-keys", "1", "1", "2", "2", "3", "5", "1000", pick(s, "0", "-1", "many", "5000"))
	s.maybe(25, c.query, marker, s.key(), s.partOfKey())
	s.maybe(30, c.query, "encoding-type", "url")
	for a := s.do(c); a["IsTruncated"] == "true"; a = s.do(c) {
		if c.operation == "ListObjectsV2" {
			c.query["continuation-token"] = lastToken
		} else if c.query[marker] = a["NextMarker"]; a["NextMarker"] == "" {
			size, _ := strconv.Atoi(a["MaxKeys"])
			c.query[marker] = a[fmt.Sprintf("Contents.%d.Key", size-1)]
		}
	}
}

// useLink makes a call whose signature may be too old or too new. No time is within minutes of a limit, so the
// speed of the machine can't change an answer.
func (s *sequence) useLink() {
	const day = 24 * time.Hour
	c := s.at("GetObject", http.MethodGet, s.bucket(), s.key())
	if s.chance(40) {
		c.operation, c.method, c.body = "PutObject", http.MethodPut, s.bytes(s.IntN(100))
	}
	c.signing = pick(s, linkV4, linkV4, linkV2, inHeader)
	c.age = pick(s, 0, 0, 10*time.Minute, -10*time.Minute, 20*time.Minute, -20*time.Minute, 2*time.Hour, 8*day)
	c.lifetime = pick(s, 5*time.Minute, time.Hour, time.Hour, 7*day, 7*day+time.Second)
	s.do(c)
}

// postForm uploads as a browser does, with a policy that has one flaw at most.
func (s *sequence) postForm() {
	c := s.at("PostObject", http.MethodPost, s.bucket(), s.key())
	c.signing, c.lifetime, c.body = inForm, time.Hour, s.bytes(1+s.IntN(100))
	c.header["key"] = c.key
	size := len(c.body)
	c.rules = []any{
		map[string]string{"bucket": c.bucket},
		pick(s, []string{"eq", "$key", c.key}, []string{"starts-with", "$key", string([]rune(c.key)[:1])}),
		[]any{"content-length-range", pick(s, 0, size), pick(s, size, 1000)},
	}
	for _, field := range [][2]string{
		{"content-type", "image/png"}, {"x-amz-meta-color", "green"}, {"success_action_status", pick(s, "200", "201")},
	} {
		if s.chance(40) {
			c.header[field[0]] = field[1]
			c.rules = append(c.rules, []string{"eq", "$" + field[0], field[1]})
		}
	}
	flaw := s.IntN(12)
	c.flawedForm = flaw >= 1 && flaw <= 5
	switch flaw {
	case 0:
		c.age = 2 * time.Hour
	case 1:
		c.rules[1] = []string{pick(s, "eq", "starts-with"), "$key", "other"}
	case 2:
		c.rules[2] = []any{"content-length-range", size + 1, 1000}
	case 3:
		c.rules[2] = []any{"content-length-range", 0, size - 1}
	case 4:
		c.header["x-amz-meta-unnamed"] = "1"
	case 5:
		c.rules[0] = map[string]string{"bucket": "other"}
	}
	s.do(c)
}
