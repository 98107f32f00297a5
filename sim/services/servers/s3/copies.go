package main

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

const (
	copySource      = "X-Amz-Copy-Source"
	copySourceRange = copySource + "-Range"
)

// parseSource returns the bucket and the key that a copy names as its source.
func parseSource(text string) (bucket, key string, no *answer) {
	path, version, _ := strings.Cut(text, "?versionId=")
	path, err := url.PathUnescape(path)
	bucket, key, _ = strings.Cut(strings.TrimPrefix(path, "/"), "/")
	if err != nil || bucket == "" || key == "" {
		return "", "", invalidArgument.saying("%s is %q; want a bucket and an escaped key", copySource, text)
	}
	return bucket, key, checkVersion(version)
}

// source returns the object that a request copies, if the conditions on it hold.
func (s *store) source(r *request) (*object, *answer) {
	name, key, no := parseSource(r.header.Get(copySource))
	if no != nil {
		return nil, no
	}
	if s.buckets[name] == nil {
		return nil, noSuchBucket.saying("The bucket %s does not exist", name)
	}
	o, no := s.buckets[name].find(key)
	if no != nil {
		return nil, no
	}
	if condition := o.failedCondition(r.header, copySource+"-"); condition != "" {
		return nil, failed(copySource + "-" + condition)
	}
	return o, o.checkReadable()
}

// A copyResult is the body of the answer to a copy of an object, or of a part.
type copyResult struct {
	ETag, LastModified string
	Checksum           checksum
}

// copyObject makes an object of one piece, so its ETag differs from that of a source that was uploaded in parts.
func (s *store) copyObject(b *bucket, r *request) *answer {
	keepsMetadata, badMetadata := keeps(r.header, "X-Amz-Metadata-Directive")
	keepsTags, badTags := keeps(r.header, "X-Amz-Tagging-Directive")
	header, badHeader := objectHeader(r.header)
	algorithm, badAlgorithm := askedAlgorithm(r.header)
	source, badSource := s.source(r)
	if no := cmp.Or(badMetadata, badTags, badHeader, badAlgorithm, badSource); no != nil {
		return no
	}
	if r.header.Get(copySourceRange) != "" {
		return invalidArgument.saying("Only the copy of a part can have %s", copySourceRange)
	}
	moves := slices.ContainsFunc(placeHeaders, func(name string) bool { return r.header.Get(name) != "" })
	if source == b.objects[r.key] && keepsMetadata && !moves && algorithm == nil {
		return invalidRequest.saying("A copy of an object onto itself must change its metadata, or how it is stored")
	}
	if no := b.checkWrite(r.key, r.header); no != nil {
		return no
	}
	inherited := func(name string, _ []string) bool {
		return keepsMetadata && isMetadata(name) || keepsTags && name == taggingCount
	}
	maps.DeleteFunc(header, inherited)
	for name, values := range source.header {
		if inherited(name, values) {
			header[name] = values
		}
	}
	o := newObject(source.data, header, cmp.Or(algorithm, source.checksum.algorithm).of(source.data), r.time)
	b.objects[r.key] = o
	return xmlAnswer("CopyObjectResult", copyResult{o.etag, xmlTime(o.modified), o.checksum})
}

// keeps reports whether a directive tells a copy to keep what the source has.
func keeps(header http.Header, directive string) (bool, *answer) {
	value := cmp.Or(header.Get(directive), "COPY")
	if value != "COPY" && value != "REPLACE" {
		return false, invalidArgument.saying("%s is %q; want COPY or REPLACE", directive, value)
	}
	return value == "COPY", nil
}

func (s *store) uploadPartCopy(b *bucket, r *request) *answer {
	n, badNumber := r.partNumber()
	source, badSource := s.source(r)
	if no := cmp.Or(badNumber, badSource); no != nil {
		return no
	}
	data := source.data
	if text := r.header.Get(copySourceRange); text != "" {
		asked, ok := parseRange(text)
		if !ok || asked.first < 0 || asked.last < 0 || asked.last >= len(data) {
			return invalidArgument.saying("%s is %q; want bytes=first-last, within the %d bytes of the source",
				copySourceRange, text, len(data))
		}
		data = data[asked.first : asked.last+1]
	}
	u, no := b.findUpload(r)
	if no != nil {
		return no
	}
	p := newObject(data, nil, u.algorithm.of(data), r.time)
	u.parts[n] = p
	return xmlAnswer("CopyPartResult", copyResult{p.etag, xmlTime(p.modified), p.checksum})
}
