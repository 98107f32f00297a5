package s3

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ofSource begins the names of the conditions on the source of a copy.
const ofSource = "x-amz-copy-source-"

// marker returns the key after which a listing begins.
func (c *call) marker() string { return cmp.Or(c.query["marker"], c.query["start-after"]) }

func (c *call) hasCondition(prefix string) bool {
	for name := range c.header {
		if strings.HasPrefix(name, prefix+"if-") {
			return true
		}
	}
	return false
}

// matches reports whether a condition has the ETag of the object that it is about, or a star for it.
func (c *call) matches(prefix, condition string) bool {
	o, value := c.target, c.header[prefix+condition]
	if prefix == ofSource {
		o = c.source
	}
	return o != nil && (value == "*" || strings.Contains(value, strings.Trim(o.etag, `"`)))
}

// replaces reports whether a copy has its own "metadata" or "tagging".
func (c *call) replaces(what string) bool { return c.header["x-amz-"+what+"-directive"] == "REPLACE" }

// has reports whether there is an object, and its readers get a header.
func (o *object) has(header string) bool { return o != nil && o.head[header] != "" }

func notModifiedSince(time string) bool { return time == future || time == lastModified }

// numbersOf returns the ends of a range that has both.
func numbersOf(byteRange string) (first, last int, ok bool) {
	_, err := fmt.Sscanf(byteRange, "bytes=%d-%d", &first, &last)
	return first, last, err == nil
}

// entries returns how many keys and common prefixes a listing has.
func (a answer) entries() (n int) {
	for path := range a {
		if strings.HasSuffix(path, ".Key") || strings.HasSuffix(path, ".Prefix") {
			n++
		}
	}
	return n
}

// fails reports whether a condition on an object asks for status 412. The prefix is that of the conditions' names.
func (c *call) fails(prefix string) bool {
	has := func(condition string) bool { return c.header[prefix+condition] != "" }
	changed := has("if-match") && !c.matches(prefix, "if-match") ||
		!has("if-match") && c.header[prefix+"if-unmodified-since"] == past
	if c.is("GetObject", "HeadObject") {
		return changed
	}
	return changed || c.matches(prefix, "if-none-match") || notModifiedSince(c.header[prefix+"if-modified-since"])
}

// flaws returns how many reasons a server has to refuse a call. It counts too few rather than too many, which only
// makes the comparison stricter.
func (c *call) flaws() (n int) {
	copies, ofUpload := c.is("CopyObject", "UploadPartCopy"), c.query["uploadId"] != ""
	number, _ := strconv.Atoi(c.query["partNumber"])
	_, last, isRange := numbersOf(c.header[ofSource+"range"])
	for _, flaw := range []bool{
		c.noBucket,
		ofUpload && !c.upload.open,
		c.damaged,
		len(c.key) > 1024,
		c.target != nil && c.fails(""),
		len(c.header["x-amz-meta-long"]) > 2048,
		c.header["x-amz-storage-class"] == "NO_SUCH_CLASS",
		c.header["range"] != "" && c.query["partNumber"] != "",
		c.query["max-keys"] == "many" || c.query["max-keys"] == "-1",
		c.is("DeleteObjects") && c.header["content-md5"] == "",
		c.is("DeleteObjects") && !strings.Contains(string(c.body), "<Key>"),
		c.is("UploadPart", "UploadPartCopy") && (number < 1 || number > 10_000),
		c.is("CompleteMultipartUpload") && (len(c.listed) == 0 || !slices.IsSorted(c.listed)),
		copies && (c.source == nil || c.fails(ofSource)),
		c.is("CopyObject") && c.ontoItself && !c.replaces("metadata"),
		c.header["x-amz-metadata-directive"] == "MERGE",
		c.header[ofSource+"range"] != "" && (!isRange || c.source != nil && last >= c.source.size),
		c.signing != inHeader && c.age > c.lifetime,
		c.flawedForm,
	} {
		if flaw {
			n++
		}
	}
	return n
}
