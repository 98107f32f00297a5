package main

import (
	"fmt"
	"strings"
	"testing"
)

var large = strings.Repeat("x", minPartSize)

// begin starts an upload, and returns its path and query.
func (c client) begin(key string, headers ...string) string {
	c.t.Helper()
	id := c.send("POST /box/"+key+"?uploads", "", headers...).is("200").element("UploadId")
	return "/box/" + key + "?uploadId=" + id
}

// part sends a part, and returns its element for the list that completes the upload.
func (c client) part(at string, number int, body string, headers ...string) string {
	c.t.Helper()
	r := c.send(fmt.Sprint("PUT ", at, "&partNumber=", number), body, headers...).is("200")
	return partElement(number, r.Header().Get("ETag"))
}

func partElement(number int, etag string) string {
	return fmt.Sprintf("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", number, etag)
}

func (c client) complete(at, list string, headers ...string) reply {
	c.t.Helper()
	return c.send("POST "+at, "<CompleteMultipartUpload>"+list+"</CompleteMultipartUpload>", headers...)
}

func TestListsOfPartsThatAreRefused(t *testing.T) {
	c := newClient(t)
	at := c.begin("a")
	replaced := c.part(at, 2, "replaced")
	one, two := c.part(at, 1, "one"), c.part(at, 2, "two")
	c.complete(at, one+two).is("400 EntityTooSmall")
	c.complete(at, two+one).is("400 InvalidPartOrder")
	c.complete(at, one+one).is("400 InvalidPartOrder")
	c.complete(at, replaced).is("400 InvalidPart")
	c.complete(at, partElement(3, hello)).is("400 InvalidPart")
	c.complete(at, partElement(1, "")).is("400 InvalidPart")
	c.complete(at, "").is("400 InvalidRequest")
	c.complete(at, "<Part>").is("400 MalformedXML")
	c.complete(at, two, "X-Amz-Mp-Object-Size: 4").is("400 InvalidRequest")
	c.send("GET /box/a", "").is("404 NoSuchKey")
	c.complete(at, two).is("200")
	c.send("GET /box/a", "").body("two")

	at = c.begin("a")
	c.complete(at, c.part(at, 1, large[1:])+c.part(at, 2, "end")).is("400 EntityTooSmall")
}

func TestNumbersOfParts(t *testing.T) {
	c := newClient(t)
	at := c.begin("a")
	for _, number := range []string{"", "0", "-1", "10001", "one"} {
		c.send("PUT "+at+"&partNumber="+number, "").is("400 InvalidArgument")
	}
	c.complete(at, c.part(at, maxParts, "")).is("200")
}

func TestUploadsThatDoNotExist(t *testing.T) {
	c := newClient(t)
	c.send("PUT /box/source", "hello")
	completed, aborted, open := c.begin("a"), c.begin("a"), c.begin("a")
	c.complete(completed, c.part(completed, 1, "hello")).is("200")
	c.send("DELETE "+aborted, "").is("204")
	check := func(at string) {
		c.send("PUT "+at+"&partNumber=1", "hello").is("404 NoSuchUpload")
		c.send("PUT "+at+"&partNumber=1", "", copySource+": box/source").is("404 NoSuchUpload")
		c.complete(at, partElement(1, hello)).is("404 NoSuchUpload")
		c.send("GET "+at, "").is("404 NoSuchUpload")
		c.send("DELETE "+at, "").is("404 NoSuchUpload")
	}
	for _, at := range []string{completed, aborted, strings.Replace(open, "/a?", "/b?", 1), "/box/a?uploadId="} {
		check(at)
	}
	c.send("DELETE /box", "", forceDelete+": true").is("204")
	c.send("PUT /box", "")
	c.send("PUT /box/source", "hello")
	check(open)
}

func TestAnObjectInParts(t *testing.T) {
	const etag, plainMD5 = "bfdfcf139a14be381f52a471f7239743-2", "4be4459697349f89b83e014c9553716d"
	c := newClient(t)
	at := c.begin("a", "Content-Type: text/plain")
	c.complete(at, c.part(at, 2, large)+c.part(at, 5, "hello")).is("200").has(etag)
	c.send("GET /box/a", "").has(etag, "text/plain").body(large + "hello")
	c.send("GET /box", "").has(etag)
	c.send("HEAD /box/a", "", "If-None-Match: "+etag).is("304")
	c.send("PUT /box/a", "", "If-Match: "+plainMD5).is(refused)
	c.send("GET /box/a?partNumber=2", "").is("206").has("Parts-Count:[2]", "5242880-5242884/5242885").body("hello")
	c.send("GET /box/a?partNumber=3", "").is("416 InvalidPartNumber")
	c.send("GET /box/a?partNumber=1", "", "Range: bytes=0-1").is("400 InvalidRequest")
	c.send("PUT /box/b", "", copySource+": box/a", copySource+"-If-Match: "+etag).is("200").has(plainMD5)
}

func TestCopiesOfParts(t *testing.T) {
	c := newClient(t)
	c.send("PUT /box/source", "say hello!")
	at := c.begin("a")
	copyPart := func(bytes string) reply {
		return c.send("PUT "+at+"&partNumber=1", "", copySource+": /box/source", copySourceRange+": bytes="+bytes)
	}
	for _, bytes := range []string{"4-10", "4-", "-4", "8-4"} {
		copyPart(bytes).is("400 InvalidArgument")
	}
	copyPart("4-8").is("200").has(hello)
	c.send("DELETE /box/source", "")
	c.complete(at, partElement(1, hello)).is("200")
	c.send("GET /box/a", "").body("hello")
}

func TestChecksumsOfParts(t *testing.T) {
	const ofParts, crc = "FKTmaw==", "X-Amz-Checksum-Crc32: "
	withSum := func(number int, sum string) string {
		element := "<ChecksumCRC32>" + sum + "</ChecksumCRC32>"
		return strings.Replace(partElement(number, hello), "</Part>", element+"</Part>", 1)
	}
	c := newClient(t)
	at := c.begin("a", checksumAlgorithm+": CRC32")
	c.send("PUT "+at+"&partNumber=1", "hello").is("400 InvalidRequest")
	c.complete(at, c.part(at, 1, "hello", crc+helloCRC)).is("400 InvalidRequest")
	c.complete(at, withSum(1, ofParts)).is("400 InvalidPart")
	c.part(at, 2, "hello", crc+helloCRC)
	c.complete(at, withSum(2, helloCRC)).is("400 InvalidPartOrder")
	c.complete(at, withSum(1, helloCRC), crc+helloCRC).is("400 BadDigest")
	c.complete(at, withSum(1, helloCRC), checksumType+": "+fullObject).is("400 BadDigest")
	c.complete(at, withSum(1, helloCRC), crc+ofParts).is("200").has(ofParts + "-1")
	c.send("HEAD /box/a", "", "X-Amz-Checksum-Mode: ENABLED").has(ofParts+"-1", composite)
	c.send("HEAD /box/a?partNumber=1", "", "X-Amz-Checksum-Mode: ENABLED").has(helloCRC)

	at = c.begin("a", checksumAlgorithm+": CRC32", checksumType+": "+fullObject)
	list := c.part(at, 1, "hello")
	c.complete(at, list, crc+ofParts).is("400 BadDigest")
	c.complete(at, list, crc+helloCRC).is("200").has(helloCRC, fullObject)
	c.send("POST /box/a?uploads", "", checksumAlgorithm+": SHA256", checksumType+": "+fullObject).
		is("400 InvalidRequest")
}

func TestListingsOfUploads(t *testing.T) {
	c := newClient(t)
	c.send("GET /box?uploads", "").is("200").lacks("<Upload>")
	at := c.begin("b")
	for _, key := range []string{"a", "b", "d/1", "d/2"} {
		c.begin(key)
	}
	var pages []string
	for markers, more := "", true; more && len(pages) < 10; {
		r := c.send("GET /box?uploads&delimiter=/&max-uploads=1"+markers, "")
		pages = append(pages, r.element("Key")+r.element("UploadId")+r.element("CommonPrefixes"))
		markers = "&key-marker=" + r.element("NextKeyMarker") + "&upload-id-marker=" + r.element("NextUploadIdMarker")
		more = r.element("IsTruncated") == "true"
	}
	if got, want := strings.Join(pages, " "), "a00000002 b00000001 b00000003 <Prefix>d/</Prefix>"; got != want {
		t.Errorf("the pages have %s; want %s", got, want)
	}
	c.send("GET /box?uploads&prefix=d", "").has("<Key>d/1<", "<Key>d/2<").lacks("<Key>b<")

	c.part(at, 2, "")
	c.part(at, 4, "")
	c.send("GET "+at+"&max-parts=1", "").has("<IsTruncated>true", "<NextPartNumberMarker>2<")
	c.send("GET "+at+"&part-number-marker=3", "").has("<PartNumber>4<").lacks("<PartNumber>2<")
	c.send("GET "+at+"&part-number-marker=4", "").is("200").lacks("<Part>")
}
