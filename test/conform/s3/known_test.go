package s3

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// A difference is one between MinIO and Amazon. It has a function that tells the generator which calls to leave out,
// or one that makes the answers of both servers the same in that one respect.
type difference struct {
	what, source string
	avoid        func(*call) bool
	align        func(c *call, fake, minio answer)
}

// knownDifferences are those of MinIO's release of 2025-01-20. In the sources, a name such as GetObject is a page of
// Amazon's API reference or user guide, and a file is one in the directory cmd of MinIO's repository. LocalStack's
// tests, in tests/aws/services/s3 of its repository, were checked against Amazon and record its answers. Where a source
// leaves a case open, the fake's answer is our choice. The fake's own tests say what it answers to the calls that are
// avoided here.
var knownDifferences = []difference{
	{
		what:   "Of several flaws of one call, MinIO may name another than the fake does",
		source: "Error responses, which gives the errors no order",
		align: func(c *call, fake, minio answer) {
			if c.flaws() > 1 && fake["status"] >= "400" && minio["status"] >= "400" {
				clear(fake)
				clear(minio)
			}
		},
	},

	// Keys and listings
	{
		what: "Amazon takes any key. In MinIO keys are paths: two slashes are refused, and a hides a/b",
		source: "Naming Amazon S3 objects; " +
			"IsValidObjectPrefix in object-api-utils.go, and WalkDir in metacache-walk.go",
		avoid: func(c *call) bool {
			return c.key == "a/b" || strings.Contains(c.key, "//") || strings.HasSuffix(c.key, "/")
		},
	},
	{
		what: "Amazon lists from any marker. MinIO refuses one that does not begin with the prefix, or lists nothing",
		source: "ListObjects; " +
			"validateListObjectsArgs in bucket-listobjects-handlers.go, and listPath in metacache-server-pool.go",
		avoid: func(c *call) bool {
			return c.marker() != "" && !strings.HasPrefix(c.marker(), c.query["prefix"])
		},
	},
	{
		what:   "With a delimiter other than a slash, MinIO's pages count keys, and repeat common prefixes",
		source: "ListObjects; listObjectsGeneric in erasure-server-pool.go",
		avoid: func(c *call) bool {
			size, _ := strconv.Atoi(c.query["max-keys"])
			paged := c.marker() != "" || size > 0 && size < len(allKeys)
			return paged && cmp.Or(c.query["delimiter"], "/") != "/"
		},
	},
	{
		what:   "If a prefix is a key and a page has one entry, MinIO lists that key and says that no other follows",
		source: "ListObjects; listObjectsGeneric in erasure-server-pool.go",
		avoid: func(c *call) bool {
			return c.query["max-keys"] == "1" && c.query["prefix"] == "a" && c.marker() == ""
		},
	},
	{
		what:   "MinIO may call a full last page truncated, so that an empty page follows",
		source: "ListObjectsV2; listObjectsGeneric in erasure-server-pool.go",
		align: func(c *call, fake, minio answer) {
			full := fake["MaxKeys"] == strconv.Itoa(fake.entries())
			if full && fake["IsTruncated"] == "false" && minio["IsTruncated"] == "true" {
				minio["IsTruncated"] = "false"
				minio.drop("NextMarker", "NextContinuationToken")
			}
		},
	},
	{
		what:   "Amazon's NextMarker comes only with a delimiter. MinIO always has one, and adds a note to the key",
		source: "ListObjects; listObjectsGeneric in erasure-server-pool.go",
		align: func(c *call, _, minio answer) {
			key, _, _ := strings.Cut(minio["NextMarker"], "[minio_cache:")
			if minio.drop("NextMarker"); c.query["delimiter"] != "" {
				minio.set("NextMarker", key)
			}
		},
	},
	{
		what: "If a listing asks for no keys, MinIO does not look for the bucket. After a marker it may list some",
		source: "ListObjects, which leaves the missing bucket open; " +
			"listPath in metacache-server-pool.go, and maxKeysPlusOne in erasure-server-pool.go",
		avoid: func(c *call) bool { return c.query["max-keys"] == "0" && (c.noBucket || c.marker() != "") },
	},
	{
		what:   "A page has at most 1,000 entries in Amazon. MinIO names higher limits, and allows 10,000 parts",
		source: "ListObjects, ListParts and ListMultipartUploads; maxPartsList and its neighbours in api-response.go",
		align: func(_ *call, _, minio answer) {
			for _, name := range []string{"MaxKeys", "MaxParts", "MaxUploads"} {
				if n, _ := strconv.Atoi(minio[name]); n > 1000 {
					minio[name] = "1000"
				}
			}
		},
	},

	// Objects
	{
		what:   "A wrong checksum is BadDigest in Amazon. MinIO has a code of its own",
		source: "LocalStack's test_put_object_checksum; api-errors.go",
		align: func(_ *call, _, minio answer) {
			if minio["code"] == "XAmzContentChecksumMismatch" {
				minio["code"] = "BadDigest"
			}
		},
	},
	{
		what:   "Both refuse to delete many objects without Content-MD5, but MinIO says InternalError",
		source: "DeleteObjects, which names no code; validateLengthAndChecksum in utils.go, which panics",
		align: func(c *call, _, minio answer) {
			if c.is("DeleteObjects") && c.header["content-md5"] == "" && minio["code"] == "InternalError" {
				minio["status"], minio["code"] = "400", "InvalidRequest"
			}
		},
	},
	{
		what:   "In Amazon, a copy has the checksum of its source. In MinIO it has none",
		source: "CopyObject; CopyObjectHandler in object-handlers.go",
		avoid: func(c *call) bool {
			return c.is("CopyObject") && (c.source.has("x-amz-checksum-crc32") || c.source.has("x-amz-checksum-sha256"))
		},
	},
	{
		what:   "A copy that keeps the metadata of its source loses Expires in MinIO",
		source: "CopyObject; cleanMetadata in object-api-utils.go",
		avoid:  func(c *call) bool { return c.is("CopyObject") && !c.replaces("metadata") && c.source.has("expires") },
	},
	{
		what:   "MinIO gives a copy the request's tags if it replaces only the metadata",
		source: "CopyObject; getCpObjMetadataFromHeader in object-handlers.go",
		avoid: func(c *call) bool {
			own, inherited := c.header["x-amz-tagging"] != "", c.source.has("x-amz-tagging-count")
			return c.is("CopyObject") && c.replaces("metadata") && !c.replaces("tagging") && own && !inherited
		},
	},
	{
		what:   "A copy has the class STANDARD unless it asks for another. In MinIO it may keep that of its source",
		source: "CopyObject; getCpObjMetadataFromHeader in object-handlers.go",
		avoid: func(c *call) bool {
			const class = "x-amz-storage-class"
			return c.is("CopyObject") && !c.replaces("metadata") && c.source.has(class) && c.header[class] == ""
		},
	},
	{
		what: "Onto itself, Amazon takes a copy that only repeats the class, and MinIO one that only replaces tags",
		source: "LocalStack's test_s3_copy_object_in_place, where the error omits tags from what may change; " +
			"CopyObjectHandler in object-handlers.go",
		avoid: func(c *call) bool {
			return c.is("CopyObject") && c.ontoItself && !c.replaces("metadata") &&
				(c.header["x-amz-storage-class"] != "" || c.replaces("tagging"))
		},
	},
	{
		what:   "A copy is in one piece. MinIO keeps the parts and the ETag of an object that is copied onto itself",
		source: "Object, on the ETag; CopyObjectHandler in object-handlers.go",
		avoid:  func(c *call) bool { return c.is("CopyObject") && c.ontoItself && c.source.inParts() },
	},
	{
		what: "An object without a type is binary/octet-stream in Amazon. MinIO guesses one for some uploads",
		source: "LocalStack's test_s3_get_response_default_content_type; " +
			"newMultipartUpload in erasure-multipart.go, and putObject in erasure-object.go",
		align: func(_ *call, fake, minio answer) {
			if fake["content-type"] == "binary/octet-stream" && minio["content-type"] == "application/octet-stream" {
				minio["content-type"] = fake["content-type"]
			}
		},
	},
	{
		what:   "Amazon ignores a range that ends before it begins. MinIO refuses it",
		source: "LocalStack's test_get_object_range; parseRequestRangeSpec in httprange.go",
		avoid: func(c *call) bool {
			first, last, ok := numbersOf(c.header["range"])
			return ok && first > last
		},
	},
	{
		what: "MinIO refuses the last 0 bytes, and a range of an empty object, before it looks at conditions",
		source: "RFC 7233, section 3.1; " +
			"parseRequestRangeSpec in httprange.go, and GetObjectNInfo in erasure-object.go",
		avoid: func(c *call) bool {
			empty := c.target != nil && c.target.size == 0 && c.header["range"] != ""
			return (empty || c.header["range"] == "bytes=-0") && (c.target == nil || c.hasCondition(""))
		},
	},
	{
		what:   "A range of no bytes can't be written, so the fake sends an empty object whole. MinIO sends 0--1/0",
		source: "RFC 9110, section 14.2, to which GetObject refers, leaves this open; GetOffsetLength in httprange.go",
		avoid: func(c *call) bool {
			fromEnd := strings.HasPrefix(c.header["range"], "bytes=-")
			return c.target != nil && c.target.size == 0 && (fromEnd || c.query["partNumber"] == "1")
		},
	},
	{
		what:   "Part 1 of an object in one piece is the object. MinIO sends it without the object's checksum",
		source: "LocalStack's test_get_object_part; decryptChecksums in encryption-v1.go",
		align: func(c *call, fake, _ answer) {
			if c.is("GetObject", "HeadObject") && c.query["partNumber"] == "1" && !c.target.inParts() {
				fake.drop("x-amz-checksum-")
			}
		},
	},
	{
		what:   "MinIO repeats the ETag and the checksum of a copy or a completed upload in headers",
		source: "CopyObject and CompleteMultipartUpload; setPutObjHeaders in object-handlers-common.go",
		align: func(c *call, _, minio answer) {
			if c.is("CopyObject", "CompleteMultipartUpload") {
				minio.drop("etag", "x-amz-checksum-")
			}
		},
	},
	{
		what:   "MinIO takes a form's greatest size of 0 for no limit",
		source: "POST Policy; SetExpectedMax in internal/hash/reader.go, as called in bucket-handlers.go",
		avoid: func(c *call) bool {
			return slices.ContainsFunc(c.rules, func(rule any) bool {
				list, ok := rule.([]any)
				return ok && list[0] == "content-length-range" && list[2] == 0
			})
		},
	},

	// Conditions
	{
		what:   "MinIO takes a list of ETags in a condition for one ETag",
		source: "RFC 7232, section 3.1, though GetObject speaks of one ETag; isETagEqual in object-handlers-common.go",
		avoid: func(c *call) bool {
			return strings.Contains(c.header["if-match"]+c.header["if-none-match"]+
				c.header[ofSource+"if-match"]+c.header[ofSource+"if-none-match"], ",")
		},
	},
	{
		what: "In the fake, If-None-Match takes the place of If-Modified-Since. MinIO wants both to hold",
		source: "RFC 7232, section 3.3, as GetObject and CopyObject leave this case open; " +
			"checkPreconditions and its twin for copies in object-handlers-common.go",
		avoid: func(c *call) bool {
			return slices.ContainsFunc([]string{"", ofSource}, func(prefix string) bool {
				return c.header[prefix+"if-none-match"] != "" && !c.matches(prefix, "if-none-match") &&
					notModifiedSince(c.header[prefix+"if-modified-since"])
			})
		},
	},
	{
		what:   "If one condition of a read asks for status 412 and another for 304, Amazon says 412 and MinIO 304",
		source: "LocalStack's test_s3_get_object_preconditions; checkPreconditions in object-handlers-common.go",
		align: func(c *call, fake, minio answer) {
			notModified := c.matches("", "if-none-match") || notModifiedSince(c.header["if-modified-since"])
			if notModified && c.fails("") && fake["status"] == "412" && minio["status"] == "304" {
				clear(fake)
				clear(minio)
			}
		},
	},
	{
		what:   "Amazon copies a source that matches, even if it was modified too late. MinIO wants both to hold",
		source: "CopyObject; checkCopyObjectPreconditions in object-handlers-common.go",
		avoid: func(c *call) bool {
			return c.matches(ofSource, "if-match") && c.header[ofSource+"if-unmodified-since"] == past
		},
	},
	{
		what: "A write in Amazon takes either If-Match or If-None-Match with a star. MinIO takes more, or ignores it",
		source: "PutObject, and LocalStack's test_put_object_if_match_and_if_none_match_validation; " +
			"checkPreconditionsPUT in object-handlers-common.go",
		avoid: func(c *call) bool {
			none := c.header["if-none-match"]
			return !c.is("GetObject", "HeadObject") &&
				(c.header["if-unmodified-since"] != "" || none != "" && (none != "*" || c.header["if-match"] != ""))
		},
	},
	{
		what: "Amazon refuses a write with If-Match if there is no object. MinIO writes",
		source: "How to prevent object overwrites with conditional writes; " +
			"the callers of CheckPrecondFn in erasure-object.go and erasure-multipart.go",
		avoid: func(c *call) bool {
			return c.is("PutObject", "CreateMultipartUpload", "CompleteMultipartUpload") &&
				c.header["if-match"] != "" && c.target == nil
		},
	},
	{
		what:   "MinIO ignores conditions on the target of a copy, and on a delete",
		source: "CopyObject and DeleteObject; their handlers in object-handlers.go",
		avoid: func(c *call) bool {
			return c.is("CopyObject", "DeleteObject") &&
				(c.header["if-match"] != "" && !c.matches("", "if-match") || c.matches("", "if-none-match"))
		},
	},

	// Uploads in parts
	{
		what: "Amazon refuses to abort an upload that does not exist. MinIO says that it has aborted it",
		source: "Error responses, and LocalStack's test_multipart_no_such_upload; " +
			"AbortMultipartUploadHandler in object-multipart-handlers.go",
		align: func(c *call, _, minio answer) {
			if c.is("AbortMultipartUpload") && !c.upload.open && minio["status"] == "204" {
				minio["status"], minio["code"] = "404", "NoSuchUpload"
			}
		},
	},
	{
		what:   "In the fake, uploads end with their bucket. MinIO keeps them apart from it, and finds them again",
		source: "DeleteBucket, which leaves this open; getMultipartSHADir in erasure-multipart.go",
		avoid:  func(c *call) bool { return c.is("DeleteBucket") && c.upload != nil },
	},
	{
		what: "MinIO and the fake differ in the codes for part 0, a missing checksum, and an empty range",
		source: "Error responses, which leaves this open; " +
			"the handlers in object-multipart-handlers.go, and PutObjectPart in erasure-multipart.go",
		align: func(c *call, fake, minio answer) {
			switch c.operation + " " + fake["code"] + " " + minio["code"] {
			case "UploadPart InvalidRequest InvalidArgument", "UploadPart InvalidArgument InvalidPart",
				"UploadPartCopy InvalidArgument InvalidPart", "UploadPartCopy InvalidArgument InvalidRange":
				minio["status"], minio["code"] = "400", fake["code"]
			}
		},
	},
	{
		what: "The fake wants the parts that complete an upload to ascend strictly. MinIO takes the same part twice",
		source: "CompleteMultipartUpload, which wants them to ascend but leaves repeats open; " +
			"CompleteMultipartUploadHandler in object-multipart-handlers.go",
		avoid: func(c *call) bool { return len(c.listed) == 2 && c.listed[0] == c.listed[1] },
	},
	{
		what:   "In Amazon, parts with checksums must have the numbers from 1 on, without gaps",
		source: "CompletedPart; CompleteMultipartUpload in erasure-multipart.go",
		avoid: func(c *call) bool {
			return len(c.listed) > 0 && c.upload.checksums && slices.Max(c.listed) > len(c.listed)
		},
	},
	{
		what:   "The fake counts the parts of an object from 1. MinIO keeps the numbers of an upload that had gaps",
		source: "GetObject, which leaves this open; checkPreconditions in object-handlers-common.go",
		avoid:  func(c *call) bool { return c.is("GetObject", "HeadObject") && c.query["partNumber"] != "" && c.gaps },
	},
	{
		what: "MinIO can't copy a part into an upload with checksums",
		source: "CopyPartResult; " +
			"CopyObjectPartHandler in object-multipart-handlers.go, and PutObjectPart in erasure-multipart.go",
		avoid: func(c *call) bool { return c.is("UploadPartCopy") && c.upload.checksums },
	},
	{
		what:   "MinIO lists the uploads of one key, or else those of all buckets. It has no prefixes",
		source: "ListMultipartUploads; the function of that name in erasure-server-pool.go",
		avoid:  func(c *call) bool { return c.is("ListMultipartUploads") && !c.wholeKey },
	},
	{
		what: "MinIO's answers about uploads lack the real storage class, the checksum's type, and the last markers",
		source: "ListParts, CompleteMultipartUpload, and LocalStack's test_list_multiparts_next_marker; " +
			"api-response.go, and the listings in erasure-multipart.go",
		align: func(c *call, fake, minio answer) {
			if c.is("CompleteMultipartUpload") {
				fake.drop("ChecksumType")
			}
			if c.is("ListMultipartUploads", "ListParts") {
				for _, a := range []answer{fake, minio} {
					maps.DeleteFunc(a, func(path, _ string) bool {
						return strings.HasSuffix(path, "StorageClass") ||
							strings.HasPrefix(path, "Next") && a["IsTruncated"] == "false"
					})
				}
			}
		},
	},
	{
		what:   "MinIO lists all parts if the marker is not the number of one",
		source: "ListParts; ListObjectParts in erasure-multipart.go",
		avoid: func(c *call) bool {
			marker, _ := strconv.Atoi(c.query["part-number-marker"])
			return marker > 0 && c.upload.parts[marker] == part{}
		},
	},
	{
		what:   "MinIO crashes if the marker is the number of the last part",
		source: "ListObjectParts in erasure-multipart.go, which calls ReadParts in xl-storage-disk-id-check.go",
		avoid: func(c *call) bool {
			marker, _ := strconv.Atoi(c.query["part-number-marker"])
			return marker > 0 && marker == slices.Max(slices.AppendSeq([]int{0}, maps.Keys(c.upload.parts)))
		},
	},
}
