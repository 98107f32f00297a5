package main

import (
	"cmp"
	"crypto/md5"
	"encoding/base64"
	"encoding/hex"
	"encoding/xml"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	maxParts    = 10_000
	minPartSize = 5 << 20 // of each part but the last
)

// An upload is an object that is being sent in parts.
type upload struct {
	id, key   string
	initiated time.Time
	header    http.Header // of the object
	algorithm *algorithm  // of its checksum, or nil
	sumType   string
	parts     map[int]*object // by their numbers
}

// createMultipartUpload checks conditions as MinIO does: they must hold now, and are forgotten afterwards.
func (s *store) createMultipartUpload(b *bucket, r *request) *answer {
	header, badHeader := objectHeader(r.header)
	algorithm, badAlgorithm := askedAlgorithm(r.header)
	if no := cmp.Or(badHeader, badAlgorithm, b.checkWrite(r.key, r.header)); no != nil {
		return no
	}
	sumType := r.header.Get(checksumType)
	if sumType != "" && (algorithm == nil || !slices.Contains(algorithm.types, sumType)) {
		return invalidRequest.saying("The checksum type %s does not go with the algorithm %q",
			sumType, r.header.Get(checksumAlgorithm))
	}
	s.uploads++
	u := &upload{
		id:  fmt.Sprintf("%08d", s.uploads), // listings need IDs that sort as the uploads began
		key: r.key, initiated: r.time, header: header, algorithm: algorithm, parts: make(map[int]*object),
	}
	b.uploads[u.id] = u
	a := xmlAnswer("InitiateMultipartUploadResult", struct{ Bucket, Key, UploadId string }{r.bucket, r.key, u.id})
	if algorithm != nil {
		u.sumType = cmp.Or(sumType, algorithm.types[0])
		a.header.Set(checksumAlgorithm, algorithm.name)
		a.header.Set(checksumType, u.sumType)
	}
	return a
}

func (b *bucket) findUpload(r *request) (*upload, *answer) {
	id := r.query.Get("uploadId")
	if u := b.uploads[id]; u != nil && u.key == r.key {
		return u, nil
	}
	return nil, noSuchUpload.saying("The key %s has no upload %q. It may have been completed or aborted", r.key, id)
}

func (r *request) partNumber() (int, *answer) {
	n, err := strconv.Atoi(r.query.Get("partNumber"))
	if err != nil || n < 1 || n > maxParts {
		return 0, invalidArgument.saying("partNumber is %q; want 1 to %d", r.query.Get("partNumber"), maxParts)
	}
	return n, nil
}

func (*store) uploadPart(b *bucket, r *request) *answer {
	n, badNumber := r.partNumber()
	u, badUpload := b.findUpload(r)
	if no := cmp.Or(badNumber, badUpload); no != nil {
		return no
	}
	sum := r.checksum()
	if sum.algorithm == nil && u.sumType == fullObject {
		sum = u.algorithm.of(r.body)
	}
	if u.algorithm != nil && sum.algorithm != u.algorithm {
		return invalidRequest.saying("The upload began with the checksum %s, so each part needs one", u.algorithm.name)
	}
	p := newObject(r.body, nil, sum, r.time)
	u.parts[n] = p
	a := newAnswer(http.StatusOK)
	a.header.Set("ETag", p.etag)
	sum.addTo(a.header)
	return a
}

func (*store) abortMultipartUpload(b *bucket, r *request) *answer {
	u, no := b.findUpload(r)
	if no != nil {
		return no
	}
	delete(b.uploads, u.id)
	return newAnswer(http.StatusNoContent)
}

// A listedPart is an element of the body of CompleteMultipartUpload.
type listedPart struct {
	PartNumber int
	ETag       string
	Others     []struct {
		XMLName xml.Name
		Value   string `xml:",chardata"`
	} `xml:",any"`
}

// checksum returns the value that the list has for an algorithm, or "".
func (p listedPart) checksum(a *algorithm) string {
	for _, e := range p.Others {
		if a != nil && e.XMLName.Local == "Checksum"+a.name {
			return e.Value
		}
	}
	return ""
}

func parsePartList(body []byte) ([]listedPart, *answer) {
	var list struct{ Part []listedPart }
	switch {
	case len(body) > 0 && xml.Unmarshal(body, &list) != nil:
		return nil, malformedXML.saying("The body is no CompleteMultipartUpload")
	case len(list.Part) == 0:
		return nil, invalidRequest.saying("An upload needs at least one part")
	}
	for i, p := range list.Part[1:] {
		if before := list.Part[i].PartNumber; p.PartNumber <= before {
			return nil, invalidPartOrder.saying("Part %d follows part %d; they must ascend", p.PartNumber, before)
		}
	}
	return list.Part, nil
}

// completeMultipartUpload leaves the upload as it is if it refuses, so that the client can try again.
func (*store) completeMultipartUpload(b *bucket, r *request) *answer {
	list, badList := parsePartList(r.body)
	u, badUpload := b.findUpload(r)
	if no := cmp.Or(badList, badUpload, b.checkWrite(r.key, r.header)); no != nil {
		return no
	}
	parts, no := u.choose(list)
	if no != nil {
		return no
	}
	o := u.join(parts)
	if no := o.checkExpected(r); no != nil {
		return no
	}
	b.objects[r.key] = o
	delete(b.uploads, u.id)
	return xmlAnswer("CompleteMultipartUploadResult", struct {
		Location, Bucket, Key, ETag string
		Checksum                    checksum
		ChecksumType                string `xml:",omitempty"`
	}{r.location(), r.bucket, r.key, o.etag, o.checksum, o.checksum.kind()})
}

// choose returns the parts that a list names.
func (u *upload) choose(list []listedPart) (parts []*object, no *answer) {
	for i, listed := range list {
		n, p := listed.PartNumber, u.parts[listed.PartNumber]
		if p == nil || !sameETag(listed.ETag, p.etag) {
			return nil, invalidPart.saying("The upload has no part %d with the ETag %s", n, listed.ETag)
		}
		switch sum := listed.checksum(p.checksum.algorithm); {
		case sum != "" && sum != p.checksum.value:
			return nil, invalidPart.saying("The upload has no part %d with the checksum %s", n, sum)
		case u.sumType == composite && sum == "":
			return nil, invalidRequest.saying("The list lacks the checksum %s of part %d", u.algorithm.name, n)
		case u.sumType == composite && n != i+1:
			return nil, invalidPartOrder.saying("Part %d is missing, but parts with checksums must have no gaps", i+1)
		}
		parts = append(parts, p)
	}
	for i, p := range parts[:len(parts)-1] {
		if len(p.data) < minPartSize {
			return nil, entityTooSmall.saying("Part %d has %d bytes, but each part before the last needs %d",
				list[i].PartNumber, len(p.data), minPartSize)
		}
	}
	return parts, nil
}

// join returns the object that consists of some parts. Its ETag is the MD5 of their MD5s, with their number. As in
// S3, its time is when the upload began.
func (u *upload) join(parts []*object) *object {
	o := &object{modified: u.initiated.Truncate(time.Second), header: u.header}
	var pieces [][]byte
	var digests, sums []byte
	for _, p := range parts {
		// The server has made or checked both texts, so they can be decoded.
		digests, _ = hex.AppendDecode(digests, []byte(strings.Trim(p.etag, `"`)))
		sums, _ = base64.StdEncoding.AppendDecode(sums, []byte(p.checksum.value))
		pieces, o.parts = append(pieces, p.data), append(o.parts, len(p.data))
	}
	o.data, o.etag = slices.Concat(pieces...), fmt.Sprintf(`"%x-%d"`, md5.Sum(digests), len(parts))
	if u.sumType == composite {
		o.checksum = u.algorithm.of(sums)
		o.checksum.value += "-" + strconv.Itoa(len(parts))
	} else {
		o.checksum = u.algorithm.of(o.data)
	}
	return o
}

// checkExpected refuses an object that is not what the request that completes its upload says.
func (o *object) checkExpected(r *request) *answer {
	size, kind, want := r.header.Get("X-Amz-Mp-Object-Size"), r.header.Get(checksumType), r.checksum()
	got := o.checksum
	if got.algorithm == nil && kind != composite && want.kind() == fullObject {
		got = want.algorithm.of(o.data)
	}
	bare, _, _ := strings.Cut(got.value, "-") // clients may leave the number of parts out
	switch {
	case size != "" && size != strconv.Itoa(len(o.data)):
		return invalidRequest.saying("The parts have %d bytes, but X-Amz-Mp-Object-Size is %s", len(o.data), size)
	case got.algorithm == nil:
	case kind != "" && kind != got.kind():
		return badDigest.saying("The upload began with the checksum type %s, and ends with %s", got.kind(), kind)
	case want.algorithm != nil && want != got && want != (checksum{got.algorithm, bare}):
		return badDigest.saying("The parts do not match the checksum %s of the object", want.algorithm.name)
	}
	return nil
}
