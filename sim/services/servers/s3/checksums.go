package main

import (
	"bytes"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"encoding/xml"
	"fmt"
	"hash"
	"hash/crc32"
	"hash/crc64"
	"net/http"
	"slices"
	"strings"
)

const (
	checksumPrefix    = "X-Amz-Checksum-"
	checksumAlgorithm = checksumPrefix + "Algorithm"
	checksumType      = checksumPrefix + "Type"

	// The checksum of an object in parts is either that of the parts' checksums, or that of all its bytes.
	composite  = "COMPOSITE"
	fullObject = "FULL_OBJECT"
)

// An algorithm makes checksums that protect a body.
type algorithm struct {
	name  string
	types []string // those that an upload in parts can have; the first is the default
	hash  func() hash.Hash
}

var bothTypes = []string{composite, fullObject}

var algorithms = []*algorithm{
	{"CRC32", bothTypes, func() hash.Hash { return crc32.NewIEEE() }},
	{"CRC32C", bothTypes, func() hash.Hash { return crc32.New(crc32.MakeTable(crc32.Castagnoli)) }},
	{"CRC64NVME", []string{fullObject}, func() hash.Hash { return crc64.New(crc64.MakeTable(0x9a6c9329ac4bc9b5)) }},
	{"MD5", []string{composite}, md5.New},
	{"SHA1", []string{composite}, sha1.New},
	{"SHA256", []string{composite}, sha256.New},
	{"SHA512", []string{composite}, sha512.New},
}

func algorithmOfHeader(header string) *algorithm {
	name, ok := strings.CutPrefix(header, checksumPrefix)
	i := slices.IndexFunc(algorithms, func(a *algorithm) bool { return strings.EqualFold(a.name, name) })
	if !ok || i < 0 {
		return nil
	}
	return algorithms[i]
}

// askedAlgorithm returns the algorithm that a copy or an upload in parts is to have, or nil if it names none.
func askedAlgorithm(header http.Header) (*algorithm, *answer) {
	name := header.Get(checksumAlgorithm)
	switch a := algorithmOfHeader(checksumPrefix + name); {
	case a != nil || name == "":
		return a, nil
	case strings.HasPrefix(strings.ToUpper(name), "XXHASH"):
		return nil, notImplemented.saying("This server lacks the checksum %s", name)
	}
	return nil, invalidRequest.saying("%s is %q, which is no algorithm of S3", checksumAlgorithm, name)
}

// of returns the checksum of some data. Without an algorithm there is none.
func (a *algorithm) of(data []byte) checksum {
	if a == nil {
		return checksum{}
	}
	h := a.hash()
	h.Write(data)
	return checksum{a, base64.StdEncoding.EncodeToString(h.Sum(nil))}
}

// A checksum is in base64. A composite one ends in a hyphen and the number of parts. The zero value is none.
type checksum struct {
	algorithm *algorithm
	value     string
}

// checksumsIn returns the checksums that a request has in its header.
func checksumsIn(header http.Header) (all []checksum) {
	for _, a := range algorithms {
		if value := header.Get(checksumPrefix + a.name); value != "" {
			all = append(all, checksum{a, value})
		}
	}
	return all
}

// checksum returns the one that the request has, if it has one.
func (r *request) checksum() checksum { return append(checksumsIn(r.header), checksum{})[0] }

// kind returns the type of the checksum of an object, or "" if there is none.
func (c checksum) kind() string {
	switch {
	case c.algorithm == nil:
		return ""
	case strings.Contains(c.value, "-"):
		return composite
	}
	return fullObject
}

func (c checksum) addTo(header http.Header) {
	if c.algorithm != nil {
		header.Set(checksumPrefix+c.algorithm.name, c.value)
	}
}

// MarshalXML writes an element that is named after the algorithm, such as ChecksumCRC32.
func (c checksum) MarshalXML(e *xml.Encoder, _ xml.StartElement) error {
	if c.algorithm == nil {
		return nil
	}
	return e.EncodeElement(c.value, xml.StartElement{Name: xml.Name{Local: "Checksum" + c.algorithm.name}})
}

func etagOf(data []byte) string { return fmt.Sprintf(`"%x"`, md5.Sum(data)) }

// checkDigests refuses a request whose body is not what its headers say.
func (r *request) checkDigests() *answer {
	if want, err := hex.DecodeString(r.header.Get("X-Amz-Content-Sha256")); err == nil && len(want) > 0 {
		if got := sha256.Sum256(r.body); !bytes.Equal(got[:], want) {
			return xAmzContentSHA256Mismatch.saying("The body does not match X-Amz-Content-Sha256")
		}
	}
	contentMD5, sums := r.header.Get("Content-Md5"), checksumsIn(r.header)
	if contentMD5 != "" {
		want, err := base64.StdEncoding.DecodeString(contentMD5)
		if err != nil || len(want) != md5.Size {
			return invalidDigest.saying("Content-MD5 is %q; want 16 bytes in base64", contentMD5)
		}
		if got := md5.Sum(r.body); !bytes.Equal(got[:], want) {
			return badDigest.saying("The body does not match Content-MD5")
		}
	}
	switch name := r.operation.name; {
	case len(sums) > 1:
		return invalidRequest.saying("The request has %d checksums; want one", len(sums))
	case len(sums) == 0 && contentMD5 == "" && name == "DeleteObjects":
		return invalidRequest.saying("DeleteObjects needs Content-MD5 or a checksum")
	case len(sums) == 0, name == "CompleteMultipartUpload": // its checksum is that of the object
	case sums[0].algorithm.of(r.body) != sums[0]:
		return badDigest.saying("The body does not match its checksum %s", sums[0].algorithm.name)
	}
	return nil
}
