package main

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

const (
	metaPrefix   = "X-Amz-Meta-"
	storageClass = "X-Amz-Storage-Class"
	taggingCount = "X-Amz-Tagging-Count"

	maxMetadata = 2 << 10 // the bytes of the user's names and values together
	maxTags     = 10
)

// contentHeaders describe an object's bytes. A copy takes them from its source, and a reader can override them.
var contentHeaders = []string{
	"Cache-Control", "Content-Disposition", "Content-Encoding", "Content-Language", "Content-Type", "Expires",
}

// placeHeaders say how an object is kept. A copy does not take them from its source.
var placeHeaders = []string{
	storageClass, "X-Amz-Server-Side-Encryption", "X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id",
	"X-Amz-Website-Redirect-Location",
}

var storageClasses = strings.Fields(`STANDARD REDUCED_REDUNDANCY STANDARD_IA ONEZONE_IA INTELLIGENT_TIERING GLACIER_IR
	GLACIER DEEP_ARCHIVE`)

func isMetadata(name string) bool {
	return strings.HasPrefix(name, metaPrefix) || slices.Contains(contentHeaders, name)
}

// objectHeader returns those headers of a write that the readers of the object get. Of the tags they get only the
// number, and a request for the tags themselves is refused.
func objectHeader(from http.Header) (http.Header, *answer) {
	kept, size := http.Header{"Content-Type": {"binary/octet-stream"}}, 0
	for name := range from {
		value := listOf(from, name)
		if own, ok := strings.CutPrefix(name, metaPrefix); ok {
			size += len(own) + len(value)
			kept.Set(name, value)
		} else if value != "" && (isMetadata(name) || slices.Contains(placeHeaders, name)) {
			kept.Set(name, value)
		}
	}
	tags, err := url.ParseQuery(from.Get("X-Amz-Tagging"))
	switch class := classOf(kept); {
	case size > maxMetadata:
		return nil, metadataTooLarge.saying("The metadata has %d bytes; the limit is %d", size, maxMetadata)
	case err != nil || len(tags) > maxTags:
		return nil, invalidTag.saying("X-Amz-Tagging must have at most %d tags, in the form of a query", maxTags)
	case !slices.Contains(storageClasses, class):
		return nil, invalidStorageClass.saying("%q is no storage class", class)
	case class == "STANDARD":
		kept.Del(storageClass)
	}
	if len(tags) > 0 {
		kept.Set(taggingCount, strconv.Itoa(len(tags)))
	}
	return kept, nil
}

func classOf(header http.Header) string { return cmp.Or(header.Get(storageClass), "STANDARD") }

// checkReadable refuses to read the bytes of an object that is in an archive.
func (o *object) checkReadable() *answer {
	if class := classOf(o.header); class == "GLACIER" || class == "DEEP_ARCHIVE" {
		return invalidObjectState.saying("An object of the class %s has to be restored before it is read", class)
	}
	return nil
}
