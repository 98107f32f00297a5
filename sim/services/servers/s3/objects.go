package main

import (
	"encoding/xml"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
)

func (*store) putObject(b *bucket, r *request) *answer {
	header, no := objectHeader(r.header)
	if no != nil {
		return no
	}
	if no := b.checkWrite(r.key, r.header); no != nil {
		return no
	}
	o := newObject(r.body, header, r.checksum(), r.time)
	b.objects[r.key] = o
	a := newAnswer(http.StatusOK)
	a.header.Set("ETag", o.etag)
	o.checksum.addTo(a.header)
	return a
}

// getObject answers HEAD too, for which package http leaves the body out. Like S3, it does not look at If-Range.
func (*store) getObject(b *bucket, r *request) *answer {
	if r.query.Has("partNumber") && r.header.Get("Range") != "" {
		return invalidRequest.saying("The request has both Range and partNumber")
	}
	o, no := b.find(r.key)
	if no != nil {
		return no
	}
	asked, no := o.askedSpan(r)
	if no != nil && no.code != invalidRange.name { // a range counts only if the conditions hold
		return no
	}
	if no := o.checkReadable(); no != nil && r.method == http.MethodGet {
		return no
	}
	a := newAnswer(http.StatusOK)
	a.header.Set("ETag", o.etag)
	a.header.Set("Last-Modified", o.modified.UTC().Format(http.TimeFormat))
	switch condition := o.failedCondition(r.header, ""); condition {
	case ifMatch, ifUnmodifiedSince:
		return failed(condition)
	case ifNoneMatch, ifModifiedSince:
		a.status = http.StatusNotModified
		for _, name := range []string{"Cache-Control", "Expires"} {
			if values := o.header[name]; values != nil {
				a.header[name] = values
			}
		}
		return a
	}
	if no != nil {
		return no
	}
	maps.Copy(a.header, o.header)
	a.header.Set("Accept-Ranges", "bytes")
	for _, name := range contentHeaders {
		if value := r.query.Get("response-" + strings.ToLower(name)); value != "" {
			a.header.Set(name, value)
		}
	}
	if r.query.Has("partNumber") && o.parts != nil {
		a.header.Set("X-Amz-Mp-Parts-Count", strconv.Itoa(len(o.parts)))
	}
	if a.body = o.data; asked != nil {
		a.status, a.body = http.StatusPartialContent, o.data[asked.start:asked.end]
		a.header.Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", asked.start, asked.end-1, len(o.data)))
	}
	if sum := o.checksumOf(r, a.body); sum.algorithm != nil {
		sum.addTo(a.header)
		a.header.Set(checksumType, o.checksum.kind())
	}
	return a
}

// checksumOf returns the checksum that a reader gets with some bytes of the object. There is one for the whole object,
// and one for each part if the object's is made of them, but none for a range.
func (o *object) checksumOf(r *request, data []byte) checksum {
	switch {
	case r.header.Get(checksumPrefix+"Mode") != "ENABLED":
	case r.query.Has("partNumber") && o.checksum.kind() == composite:
		return o.checksum.algorithm.of(data)
	case len(data) == len(o.data):
		if _, isRange := parseRange(r.header.Get("Range")); !isRange {
			return o.checksum
		}
	}
	return checksum{}
}

func (*store) deleteObject(b *bucket, r *request) *answer {
	if no := b.checkWrite(r.key, r.header); no != nil {
		return no
	}
	delete(b.objects, r.key)
	return newAnswer(http.StatusNoContent)
}

// A deletion is the body of DeleteObjects.
type deletion struct {
	Quiet  bool
	Object []struct{ Key, ETag, VersionId, LastModifiedTime, Size string }
}

func parseDeletion(body []byte) (d deletion, no *answer) {
	if err := xml.Unmarshal(body, &d); err != nil || len(d.Object) == 0 || len(d.Object) > maxPage {
		return d, malformedXML.saying("The body must be a Delete with 1 to %d objects", maxPage)
	}
	for _, o := range d.Object {
		switch {
		case o.Key == "":
			return d, malformedXML.saying("An object of the list has no key")
		case o.LastModifiedTime != "" || o.Size != "":
			return d, notImplemented.saying("This server lacks the conditions LastModifiedTime and Size")
		}
		if no := checkVersion(o.VersionId); no != nil {
			return d, no
		}
	}
	return d, nil
}

// deleteObjects succeeds as a whole even if it leaves some objects, because their conditions don't hold.
func (*store) deleteObjects(b *bucket, r *request) *answer {
	d, no := parseDeletion(r.body)
	if no != nil {
		return no
	}
	type deleted struct{ Key string }
	type kept struct{ Key, Code, Message string }
	var result struct {
		Deleted []deleted
		Error   []kept
	}
	for _, o := range d.Object {
		if no := b.checkWrite(o.Key, http.Header{ifMatch: {o.ETag}}); no != nil {
			result.Error = append(result.Error, kept{o.Key, no.code, no.message})
			continue
		}
		if delete(b.objects, o.Key); !d.Quiet {
			result.Deleted = append(result.Deleted, deleted{o.Key})
		}
	}
	return xmlAnswer("DeleteResult", result)
}
