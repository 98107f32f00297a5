package s3

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

const minPartSize = 5 << 20

// An upload is what the generator knows of one.
type upload struct {
	id          string // a name for the ID that each server has chosen
	bucket, key string
	open        bool
	checksums   bool // its parts need CRC32s
	parts       map[int]part
}

type part struct{ etag, crc32 string }

func (u *upload) call(operation, method string) *call {
	c := newCall(operation, method, u.bucket, u.key)
	c.query["uploadId"], c.upload = u.id, u
	return c
}

func (s *sequence) beginUpload() { s.newUpload() }

// newUpload returns an upload that is not open if the servers have refused it.
func (s *sequence) newUpload() *upload {
	c := s.at("CreateMultipartUpload", http.MethodPost, s.bucket(), s.key())
	u := &upload{
		id: fmt.Sprintf("<upload %d>", len(s.uploads)), bucket: c.bucket, key: c.key, checksums: s.chance(20),
		parts: make(map[int]part),
	}
	c.query["uploads"], c.upload = "", u
	if u.checksums {
		c.header["x-amz-checksum-algorithm"] = "CRC32"
	}
	s.addMetadata(c)
	if s.chance(40) {
		s.addWriteConditions(c)
	}
	u.open = s.do(c).succeeded()
	s.uploads = append(s.uploads, u)
	return u
}

// someUpload returns an upload that is open in most draws. In others it has ended, or belongs to another key.
func (s *sequence) someUpload() *upload {
	open := slices.DeleteFunc(slices.Clone(s.uploads), func(u *upload) bool { return !u.open })
	switch {
	case len(s.uploads) > 0 && s.chance(10):
		return pick(s, s.uploads...)
	case len(open) == 0:
		return s.newUpload()
	case s.chance(3):
		other := *pick(s, open...)
		other.key, other.open = "other", false
		return &other
	}
	return pick(s, open...)
}

func (s *sequence) partNumber() int {
	if s.chance(8) {
		return pick(s, 0, 7, 10_000, 10_001)
	}
	return 1 + s.IntN(3)
}

func (s *sequence) uploadPart() { s.sendPart(s.someUpload(), s.partNumber(), s.chance(20)) }

func (s *sequence) sendPart(u *upload, number int, large bool) {
	c, size := u.call("UploadPart", http.MethodPut), pick(s, 0, 1+s.IntN(100), 1+s.IntN(100), 1+s.IntN(100))
	if large && s.large > 0 {
		size = minPartSize + pick(s, -1, 0, 0, 0, 1)
		s.large--
	}
	c.query["partNumber"], c.body = strconv.Itoa(number), s.bytes(size)
	if u.checksums {
		s.maybe(95, c.header, "x-amz-checksum-crc32", crc32Of(c.body))
	} else if s.chance(20) {
		s.addDigest(c)
	}
	if a := s.do(c); a.succeeded() {
		u.parts[number] = part{a["etag"], a["x-amz-checksum-crc32"]}
	}
}

func (s *sequence) copyPart() {
	u, number := s.someUpload(), s.partNumber()
	c := u.call("UploadPartCopy", http.MethodPut)
	c.query["partNumber"] = strconv.Itoa(number)
	s.addSource(c)
	s.maybe(50, c.header, "x-amz-copy-source-range", s.byteRange(c.source))
	if a := s.do(c); a.succeeded() {
		u.parts[number] = part{a["ETag"], a["ChecksumCRC32"]}
	}
}

// uploadWhole makes the calls of an upload one after the other, so that enough objects have several parts.
func (s *sequence) uploadWhole() {
	u, count := s.newUpload(), 1
	if s.large > 0 {
		count = 2 + s.IntN(2)
	}
	for _, i := range s.Perm(count) {
		s.sendPart(u, i+1, i+1 < count)
	}
	s.complete(u)
}

func (s *sequence) completeUpload() {
	u := s.someUpload()
	if len(u.parts) == 0 && s.chance(80) {
		s.sendPart(u, 1, false)
	}
	s.complete(u)
}

// complete sends a list of parts that has one flaw at most.
func (s *sequence) complete(u *upload) {
	c, parts := u.call("CompleteMultipartUpload", http.MethodPost), maps.Clone(u.parts)
	c.target, c.listed = s.peek(u.bucket, u.key), slices.Sorted(maps.Keys(parts))
	if len(c.listed) > 0 {
		switch n := pick(s, c.listed...); s.IntN(16) {
		case 0, 1, 2:
			c.listed = []int{n}
		case 3:
			slices.Reverse(c.listed)
		case 4:
			c.listed = []int{n, n}
		case 5:
			c.listed, parts[9] = []int{9}, parts[n]
		case 6:
			c.listed, parts[n] = []int{n}, part{otherETag, parts[n].crc32}
		}
	}
	body := "<CompleteMultipartUpload>"
	for _, n := range c.listed {
		body += fmt.Sprintf("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag>", n, parts[n].etag)
		if u.checksums {
			body += "<ChecksumCRC32>" + parts[n].crc32 + "</ChecksumCRC32>"
		}
		body += "</Part>"
	}
	c.body = []byte(body + "</CompleteMultipartUpload>")
	if s.chance(50) {
		s.addWriteConditions(c)
	}
	if s.do(c).succeeded() {
		u.open, s.hadGaps[u.bucket+"/"+u.key] = false, slices.Max(c.listed) > len(c.listed)
	}
}

func (s *sequence) abortUpload() {
	if u := s.someUpload(); s.do(u.call("AbortMultipartUpload", http.MethodDelete)).succeeded() {
		u.open = false
	}
}

func (s *sequence) listParts() {
	c := s.someUpload().call("ListParts", http.MethodGet)
	s.maybe(40, c.query, "max-parts", "1", "2")
	s.maybe(30, c.query, "part-number-marker", "0", "1", "2")
	s.do(c)
}

func (s *sequence) listUploads() {
	u := s.someUpload()
	c := newCall("ListMultipartUploads", http.MethodGet, u.bucket, "")
	c.query["uploads"] = ""
	s.maybe(85, c.query, "prefix", u.key, u.key, u.key, s.partOfKey())
	c.wholeKey = slices.Contains(s.keys, c.query["prefix"]) && !slices.ContainsFunc(s.keys, func(key string) bool {
		return key != c.query["prefix"] && strings.HasPrefix(key, c.query["prefix"])
	})
	s.do(c)
}
