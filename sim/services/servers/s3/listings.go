package main

import (
	"cmp"
	"encoding/base64"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// maxPage is how many entries a listing has at most, and how many objects one request can delete.
const maxPage = 1000

type owner struct{ ID, DisplayName string }

// theOwner owns all buckets and objects, whatever the credentials are.
var theOwner = &owner{strings.Repeat("0", 64), "terrella"}

type commonPrefix struct{ Prefix string }

// A page is one answer of a listing that groups keys by a delimiter. Its exported fields are in that answer.
type page struct {
	Prefix         string
	Delimiter      string `xml:",omitempty"`
	EncodingType   string `xml:",omitempty"`
	IsTruncated    bool
	CommonPrefixes []commonPrefix

	prefix, delimiter string // as they were before they were encoded
	limit, count      int
	last              string // the key or common prefix that was added last
}

// newPage returns an empty page. The request has its size in the parameter with the name.
func newPage(r *request, name string) (*page, *answer) {
	limit, no := r.number(name, maxPage)
	p := &page{
		EncodingType: r.query.Get("encoding-type"), prefix: r.query.Get("prefix"), delimiter: r.query.Get("delimiter"),
		limit: min(limit, maxPage),
	}
	if p.EncodingType != "" && p.EncodingType != "url" {
		return nil, invalidArgument.saying("encoding-type is %q; want url", p.EncodingType)
	}
	p.Prefix, p.Delimiter = p.encode(p.prefix), p.encode(p.delimiter)
	return p, no
}

func (p *page) encode(key string) string {
	if p.EncodingType == "" {
		return key
	}
	return strings.ReplaceAll(url.QueryEscape(key), "%2F", "/")
}

// add offers the page the next key after a marker. It reports whether the key gets an entry of its own, and so is
// neither left out nor part of a common prefix.
func (p *page) add(key, marker string) bool {
	rest, ok := strings.CutPrefix(key, p.prefix)
	if !ok {
		return false
	}
	directory, _, common := strings.Cut(rest, p.delimiter)
	if common = common && p.delimiter != ""; common {
		// A common prefix is listed only if it comes after the marker itself.
		if key = p.prefix + directory + p.delimiter; key <= marker || key == p.last {
			return false
		}
	}
	if p.count == p.limit {
		p.IsTruncated = p.limit > 0
		return false
	}
	if p.last, p.count = key, p.count+1; common {
		p.CommonPrefixes = append(p.CommonPrefixes, commonPrefix{p.encode(key)})
	}
	return !common
}

type listedObject struct {
	Key, LastModified, ETag string
	Size                    int
	StorageClass            string
	Owner                   *owner
}

// addObjects fills a page with the objects after a marker.
func (p *page) addObjects(b *bucket, marker string, shown *owner) (list []listedObject) {
	for _, key := range slices.Sorted(maps.Keys(b.objects)) {
		if o := b.objects[key]; key > marker && p.add(key, marker) {
			list = append(list,
				listedObject{p.encode(key), xmlTime(o.modified), o.etag, len(o.data), classOf(o.header), shown})
		}
	}
	return list
}

func (*store) listObjects(b *bucket, r *request) *answer {
	p, no := newPage(r, "max-keys")
	if no != nil {
		return no
	}
	marker, next := r.query.Get("marker"), ""
	list := p.addObjects(b, marker, theOwner)
	if p.IsTruncated && p.delimiter != "" { // without a delimiter, clients go on from the last key
		next = p.encode(p.last)
	}
	return xmlAnswer("ListBucketResult", struct {
		Name, Marker string
		NextMarker   string `xml:",omitempty"`
		MaxKeys      int
		*page
		Contents []listedObject
	}{r.bucket, p.encode(marker), next, p.limit, p, list})
}

// afterToken returns the key after which a listing goes on, which is the given one if it has no token.
func afterToken(r *request, key string) (string, *answer) {
	if !r.query.Has("continuation-token") {
		return key, nil
	}
	last, err := base64.URLEncoding.DecodeString(r.query.Get("continuation-token"))
	if key, ok := strings.CutPrefix(string(last), tokenStart); ok && err == nil {
		return key, nil
	}
	return "", invalidArgument.saying("The continuation-token is none that this server has given out")
}

// tokenStart tells a token from other texts that happen to be valid base64, such as many keys.
const tokenStart = "after:"

// token returns the token of the next page, or "" if this is the last.
func (p *page) token() string {
	if !p.IsTruncated {
		return ""
	}
	return base64.URLEncoding.EncodeToString([]byte(tokenStart + p.last))
}

func (*store) listObjectsV2(b *bucket, r *request) *answer {
	p, badPage := newPage(r, "max-keys")
	marker, badToken := afterToken(r, r.query.Get("start-after"))
	if no := cmp.Or(badPage, badToken); no != nil {
		return no
	}
	var shown *owner
	if r.query.Get("fetch-owner") == "true" {
		shown = theOwner
	}
	list := p.addObjects(b, marker, shown)
	return xmlAnswer("ListBucketResult", struct {
		Name                                                 string
		StartAfter, ContinuationToken, NextContinuationToken string `xml:",omitempty"`
		KeyCount, MaxKeys                                    int
		*page
		Contents []listedObject
	}{
		r.bucket, p.encode(r.query.Get("start-after")), r.query.Get("continuation-token"), p.token(),
		p.count, p.limit, p, list,
	})
}

func (s *store) listBuckets(_ *bucket, r *request) *answer {
	const maxBuckets = 10_000
	limit, badLimit := r.number("max-buckets", maxBuckets)
	marker, badToken := afterToken(r, "")
	if no := cmp.Or(badLimit, badToken); no != nil {
		return no
	}
	type listedBucket struct{ Name, CreationDate string }
	var list struct{ Bucket []listedBucket }
	p := &page{prefix: r.query.Get("prefix"), limit: limit}
	for _, name := range slices.Sorted(maps.Keys(s.buckets)) {
		if name > marker && p.add(name, marker) {
			list.Bucket = append(list.Bucket, listedBucket{name, xmlTime(s.buckets[name].created)})
		}
	}
	return xmlAnswer("ListAllMyBucketsResult", struct {
		Owner                     *owner
		Buckets                   any
		Prefix, ContinuationToken string `xml:",omitempty"`
	}{theOwner, list, p.prefix, p.token()})
}

func (*store) listMultipartUploads(b *bucket, r *request) *answer {
	p, no := newPage(r, "max-uploads")
	if no != nil {
		return no
	}
	type listedUpload struct {
		Key, UploadId, Initiated, StorageClass string
		Initiator, Owner                       *owner
	}
	var list []listedUpload
	marker, idMarker, lastID := r.query.Get("key-marker"), r.query.Get("upload-id-marker"), ""
	inOrder := func(a, b *upload) int { return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.id, b.id)) }
	for _, u := range slices.SortedFunc(maps.Values(b.uploads), inOrder) {
		follows := u.key > marker || u.key == marker && idMarker != "" && u.id > idMarker
		if follows && p.add(u.key, marker) {
			lastID = u.id
			list = append(list,
				listedUpload{p.encode(u.key), u.id, xmlTime(u.initiated), classOf(u.header), theOwner, theOwner})
		}
	}
	if lastID != "" && b.uploads[lastID].key != p.last { // the page ends with a common prefix
		lastID = ""
	}
	return xmlAnswer("ListMultipartUploadsResult", struct {
		Bucket, KeyMarker, UploadIdMarker, NextKeyMarker, NextUploadIdMarker string
		MaxUploads                                                           int
		*page
		Upload []listedUpload
	}{r.bucket, p.encode(marker), idMarker, p.encode(p.last), lastID, p.limit, p, list})
}

func (*store) listParts(b *bucket, r *request) *answer {
	limit, badLimit := r.number("max-parts", maxPage)
	marker, badMarker := r.number("part-number-marker", 0)
	u, badUpload := b.findUpload(r)
	if no := cmp.Or(badLimit, badMarker, badUpload); no != nil {
		return no
	}
	type shownPart struct {
		PartNumber, Size   int
		LastModified, ETag string
		Checksum           checksum
	}
	var list []shownPart
	limit, last, truncated := min(limit, maxPage), 0, false
	for _, n := range slices.Sorted(maps.Keys(u.parts)) {
		if p := u.parts[n]; n > marker && len(list) < limit {
			list, last = append(list, shownPart{n, len(p.data), xmlTime(p.modified), p.etag, p.checksum}), n
		} else if n > marker {
			truncated = limit > 0
		}
	}
	algorithmName := ""
	if u.algorithm != nil {
		algorithmName = u.algorithm.name
	}
	return xmlAnswer("ListPartsResult", struct {
		Bucket, Key, UploadId, StorageClass              string
		Initiator, Owner                                 *owner
		PartNumberMarker, NextPartNumberMarker, MaxParts int
		IsTruncated                                      bool
		ChecksumAlgorithm, ChecksumType                  string `xml:",omitempty"`
		Part                                             []shownPart
	}{
		r.bucket, r.key, u.id, classOf(u.header), theOwner, theOwner, marker, last, limit, truncated,
		algorithmName, u.sumType, list,
	})
}
