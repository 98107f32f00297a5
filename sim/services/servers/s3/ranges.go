package main

import (
	"fmt"
	"strconv"
	"strings"
)

// A span is some bytes of an object. The one at the end is not among them.
type span struct{ start, end int }

// A byteRange has the two numbers of a header such as "bytes=0-99". One that is left out is -1.
type byteRange struct{ first, last int }

// parseRange reports false for a header that is malformed, or that has several ranges.
func parseRange(text string) (r byteRange, ok bool) {
	text, inBytes := strings.CutPrefix(text, "bytes=")
	first, last, hasHyphen := strings.Cut(text, "-")
	ok = inBytes && hasHyphen && text != "-"
	number := func(digits string) int {
		if digits == "" {
			return -1
		}
		n, err := strconv.ParseUint(digits, 10, strconv.IntSize-1)
		ok = ok && err == nil
		return int(n)
	}
	r = byteRange{number(first), number(last)}
	return r, ok && (r.last < 0 || r.first <= r.last)
}

// within returns the bytes that the range has of an object. It reports false if the range begins after its end.
func (r byteRange) within(size int) (span, bool) {
	switch {
	case r.first < 0:
		return span{max(size-r.last, 0), size}, r.last > 0
	case r.last < 0:
		return span{r.first, size}, r.first < size
	}
	return span{r.first, min(r.last, size-1) + 1}, r.first < size
}

// askedSpan returns the bytes that a read asks for by a range or by the number of a part, or nil for the whole
// object. As in S3, a range that can't be parsed asks for the whole object.
func (o *object) askedSpan(r *request) (*span, *answer) {
	var s span
	if r.query.Has("partNumber") {
		n, no := r.partNumber()
		sizes := o.parts
		if sizes == nil {
			sizes = []int{len(o.data)}
		}
		switch {
		case no != nil:
			return nil, no
		case n > len(sizes):
			return nil, invalidPartNumber.saying("The object has %d parts, so it has no part %d", len(sizes), n)
		}
		for _, size := range sizes[:n] {
			s = span{s.end, s.end + size}
		}
		if n > 1 && s.start == s.end {
			return nil, invalidRange.saying("Part %d has no bytes", n)
		}
	} else if asked, ok := parseRange(r.header.Get("Range")); ok {
		if s, ok = asked.within(len(o.data)); !ok {
			no := invalidRange.saying("The object has %d bytes, and none in %s", len(o.data), r.header.Get("Range"))
			no.header.Set("Content-Range", fmt.Sprintf("bytes */%d", len(o.data)))
			return nil, no
		}
	}
	if s == (span{}) {
		return nil, nil
	}
	return &s, nil
}
