package main

import (
	"crypto/md5"
	"encoding/base64"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestBuckets(t *testing.T) {
	c := newClient(t)
	c.send("GET /minio/health/live", "").is("200")
	c.send("OPTIONS /box/a", "", "Origin: http://shop").is("200").has("Access-Control-Allow-Origin:[*]")
	c.send("PUT /none/a", "").is("404 NoSuchBucket")
	c.send("PUT /box", "").is("409 BucketAlreadyOwnedByYou")
	for _, name := range []string{"ab", "Box", "a..b", "a-.b", "10.0.0.1", strings.Repeat("a", 64)} {
		c.send("PUT /"+name, "").is("400 InvalidBucketName")
	}
	c.send("PUT /a.b", "<c><LocationConstraint>eu-west-1</LocationConstraint></c>").is("200")
	c.send("GET /a.b?location", "").has(">eu-west-1<")
	token := c.send("GET /?max-buckets=1", "").has("<Name>a.b<").lacks("box").element("ContinuationToken")
	c.send("GET /?continuation-token="+token, "").has("<Name>box<").lacks("a.b")
	c.send("GET /box?policy", "").is("404 NoSuchBucketPolicy")
	c.send("PUT /box?policy", "{}").is("204")
	c.send("GET /box?policy", "").body("{}")
	c.send("PUT /box/a", "")
	c.send("DELETE /box", "").is("409 BucketNotEmpty")
	c.send("DELETE /box", "", "X-Minio-Force-Delete: true").is("204")
	c.send("HEAD /box", "").is("404 NoSuchBucket")
}

func TestBodies(t *testing.T) {
	c := newClient(t)
	chunked := []string{"X-Amz-Content-Sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER", "Content-Encoding: aws-chunked"}
	const trailer = "\r\n0\r\nx-amz-checksum-crc32:" + helloCRC + "\r\n\r\n"
	c.send("PUT /box/a", "5\r\nhello"+trailer, chunked...).is("200").has(hello, helloCRC)
	c.send("PUT /box/a", "5\r\nwrong"+trailer, chunked...).is("400 BadDigest")
	c.send("PUT /box/a", "5\r\nhel", chunked...).is("400 IncompleteBody")
	c.send("PUT /box/a", "wrong", contentMD5("hello")).is("400 BadDigest")
	c.send("PUT /box/a", "wrong", "Content-MD5: "+hello).is("400 InvalidDigest")
	c.send("PUT /box/a", "wrong", "X-Amz-Content-Sha256: "+hello+hello).is("400 XAmzContentSHA256Mismatch")
	stream := httptest.NewRequest("PUT", "/box/a", strings.NewReader("of no known length"))
	stream.ContentLength = -1
	c.serve(stream, "a stream").is("411 MissingContentLength")
	c.send("GET /box/a", "").lacks("aws-chunked").lacks(helloCRC).body("hello")
	c.send("GET /box/a", "", "X-Amz-Checksum-Mode: ENABLED").has(helloCRC)
	c.send("GET /box/a", "", "X-Amz-Checksum-Mode: ENABLED", "Range: bytes=1-3").lacks(helloCRC).body("ell")
}

func contentMD5(body string) string {
	sum := md5.Sum([]byte(body))
	return "Content-MD5: " + base64.StdEncoding.EncodeToString(sum[:])
}

func TestMetadata(t *testing.T) {
	c := newClient(t)
	c.send("PUT /box/a", "old", "X-Amz-Meta-Old: 1")
	c.send("PUT /box/a?x-amz-meta-link=2", "", "X-Amz-Meta-Name: M\xfcller", "Cache-Control: no-store")
	c.send("HEAD /box/a", "").lacks("meta-old").
		has("x-amz-meta-link:[2]", "x-amz-meta-name:[M\xfcller]", "no-store", "binary/octet-stream")
	c.send("PUT /box/a", "", "X-Amz-Meta-A: "+strings.Repeat("x", maxMetadata)).is("400 MetadataTooLarge")
	c.send("PUT /box/"+strings.Repeat("k", maxKeyLength+1), "").is("400 KeyTooLongError")
	c.send("PUT /box/cold", "", "X-Amz-Storage-Class: GLACIER").is("200")
	c.send("HEAD /box/cold", "").is("200").has("GLACIER")
	c.send("GET /box/cold", "").is("403 InvalidObjectState")
}

func TestRanges(t *testing.T) {
	c := newClient(t)
	c.send("PUT /box/a", "hello")
	for asked, want := range map[string]string{"1-3": "ell", "3-": "lo", "-2": "lo", "-9": "hello", "4-99": "o"} {
		c.send("GET /box/a", "", "Range: bytes="+asked).is("206").body(want)
	}
	for _, asked := range []string{"3-1", "0-0,2-3", "x-y", "-"} {
		c.send("GET /box/a", "", "Range: bytes="+asked).is("200").body("hello")
	}
	for _, asked := range []string{"5-", "5-9", "-0"} {
		c.send("GET /box/a", "", "Range: bytes="+asked).is("416 InvalidRange")
		c.send("GET /box/a", "", "Range: bytes="+asked, "If-None-Match: *").is("304")
	}
	c.send("PUT /box/empty", "")
	c.send("GET /box/empty", "", "Range: bytes=-1").is("200").lacks("Content-Range")
	c.send("GET /box/empty", "", "Range: bytes=0-").is("416 InvalidRange")
}

func TestCopies(t *testing.T) {
	c := newClient(t)
	const source = "X-Amz-Copy-Source: box/a%20b"
	c.send("PUT /box/a%20b", "hello", "X-Amz-Meta-Old: 1", "X-Amz-Checksum-Crc32: "+helloCRC, "X-Amz-Tagging: a=1")
	c.send("PUT /box/kept", "", source, "X-Amz-Meta-New: 1").is("200").has(hello, helloCRC)
	c.send("GET /box/kept", "").has("meta-old", "Tagging-Count:[1]").lacks("meta-new").body("hello")
	c.send("PUT /box/a%20b", "", source).is("400 InvalidRequest")
	c.send("PUT /box/a%20b", "", source, "X-Amz-Metadata-Directive: REPLACE", "X-Amz-Meta-New: 1").is("200")
	c.send("GET /box/a%20b", "").has("meta-new").lacks("meta-old")
	c.send("PUT /box/c", "", source, "X-Amz-Copy-Source-Range: bytes=0-1").is("400 InvalidArgument")
	c.send("PUT /box/c", "", "X-Amz-Copy-Source: box").is("400 InvalidArgument")
	c.send("PUT /box/c", "", "X-Amz-Copy-Source: box/none").is("404 NoSuchKey")
}

func TestDeletingMany(t *testing.T) {
	c := newClient(t)
	for _, key := range []string{"a", "b", "c"} {
		c.send("PUT /box/"+key, "hello")
	}
	const object = "<Object><Key>%s</Key><ETag>%s</ETag></Object>"
	body := fmt.Sprintf("<Delete>"+object+object+object+"</Delete>", "a", "", "b", hello, "c", otherETag)
	c.send("POST /box?delete", body).is("400 InvalidRequest")
	c.send("POST /box?delete", body, contentMD5(body)).is("200").
		has("<Deleted><Key>a<", "<Deleted><Key>b<", "<Error><Key>c</Key><Code>PreconditionFailed<")
	c.send("GET /box?list-type=2", "").has("<KeyCount>1<", "<Key>c<")
	body = "<Delete>" + strings.Repeat("<Object><Key>c</Key></Object>", maxPage+1) + "</Delete>"
	c.send("POST /box?delete", body, contentMD5(body)).is("400 MalformedXML")
}

func TestListings(t *testing.T) {
	c := newClient(t)
	for _, key := range []string{"a", "a/b", "d//1", "d/2", "e-1", "e-2", "f%20g/"} {
		c.send("PUT /box/"+key, "").is("200")
	}
	c.send("GET /box?delimiter=/", "").has("<Key>a<", "<Prefix>a/<", "<Prefix>d/<", "<Prefix>f g/<")
	c.send("GET /box?delimiter=/&marker=d/", "").lacks("<Prefix>d/<")
	c.send("GET /box?prefix=d/&marker=a", "").has("<Key>d//1<")
	c.send("GET /box?prefix=a&max-keys=1", "").has("<IsTruncated>true").lacks("NextMarker")
	c.send("GET /box?delimiter=-&marker=d/2&max-keys=1", "").has("<Prefix>e-<", "<NextMarker>e-<")
	c.send("GET /box?delimiter=-&marker=e-&max-keys=1", "").has("<Key>f g/<", "<IsTruncated>false")
	c.send("GET /box?encoding-type=url&max-keys=5000", "").has("<Key>f+g/<", "<MaxKeys>1000<")
	c.send("GET /box?list-type=2&continuation-token=keys", "").is("400 InvalidArgument")
}

func TestWhatIsMissingIsRefusedByName(t *testing.T) {
	c := newClient(t)
	c.send("PUT /box/a", "hello")
	for line, name := range map[string]string{
		"PUT /box/a?tagging": "tagging", "PUT /box/a?acl": "acl", "GET /box/a?attributes": "attributes",
		"DELETE /box/a?versionId=1": "versionId", "PUT /box/a?partNumber=1": "partNumber",
		"GET /box?versions": "versions", "DELETE /box?website": "website", "POST /box/a?restore": "restore",
	} {
		c.send(line, "").is("501 NotImplemented").has(name)
	}
	for _, name := range []string{
		"X-Amz-Object-Lock-Mode", "X-Amz-Server-Side-Encryption-Customer-Key", "X-Amz-Write-Offset-Bytes",
		"X-Amz-Checksum-Xxhash64", "X-Amz-If-Match-Size", "X-Minio-Source-Mtime",
	} {
		c.send("PUT /box/a", "", name+": 1").is("501 NotImplemented").has(name)
	}
	c.send("PUT /locked", "", "X-Amz-Bucket-Object-Lock-Enabled: true").is("501 NotImplemented")
	c.send("PUT /box?versioning", "<v><Status>Enabled</Status></v>").is("501 NotImplemented")
	c.send("GET /box/a?versionId=null", "").body("hello")
}
