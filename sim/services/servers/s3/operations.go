package main

import (
	"maps"
	"slices"
	"strings"
)

// An operation is a call of S3's API.
type operation struct {
	name string // as in Amazon's reference
	// pattern has the method, what the path names, and what else a request must have to be this operation: a
	// parameter of the query, or "copy" for the header with the source of a copy.
	pattern    string
	parameters string // the other ones that the query may have
	conditions conditionKind
	run        func(*store, *bucket, *request) *answer
}

const (
	listParameters = "prefix delimiter encoding-type "
	readParameters = "partNumber versionId response-cache-control response-content-disposition " +
		"response-content-encoding response-content-language response-content-type response-expires"
)

// operations are those that the server has. A request is the first one whose pattern it fits.
var operations = slices.Concat(documentOperations(), []operation{
	{"ListBuckets", "GET service", "prefix max-buckets continuation-token", unconditional, (*store).listBuckets},
	{"GetBucketLocation", "GET bucket location", "", unconditional, (*store).getBucketLocation},
	{"GetBucketVersioning", "GET bucket versioning", "", unconditional, (*store).getBucketVersioning},
	{"PutBucketVersioning", "PUT bucket versioning", "", unconditional, (*store).putBucketVersioning},
	{"ListMultipartUploads", "GET bucket uploads", listParameters + "max-uploads key-marker upload-id-marker",
		unconditional, (*store).listMultipartUploads},
	{"ListObjectsV2", "GET bucket list-type", listParameters + "max-keys start-after continuation-token fetch-owner",
		unconditional, (*store).listObjectsV2},
	{"ListObjects", "GET bucket", listParameters + "max-keys marker", unconditional, (*store).listObjects},
	{"HeadBucket", "HEAD bucket", "", unconditional, (*store).headBucket},
	{"CreateBucket", "PUT bucket", "", unconditional, (*store).createBucket},
	{"DeleteBucket", "DELETE bucket", "", unconditional, (*store).deleteBucket},
	{"DeleteObjects", "POST bucket delete", "", unconditional, (*store).deleteObjects},
	{"PostObject", "POST bucket", "", unconditional, (*store).postObject},

	// Amazon has no conditions at the start of an upload. MinIO has, and its client sends them only there.
	{"CreateMultipartUpload", "POST object uploads", "", onWrite, (*store).createMultipartUpload},
	{"UploadPartCopy", "PUT object uploadId copy", "partNumber", unconditional, (*store).uploadPartCopy},
	{"UploadPart", "PUT object uploadId", "partNumber", unconditional, (*store).uploadPart},
	{"CompleteMultipartUpload", "POST object uploadId", "", onWrite, (*store).completeMultipartUpload},
	{"AbortMultipartUpload", "DELETE object uploadId", "", unconditional, (*store).abortMultipartUpload},
	{"ListParts", "GET object uploadId", "max-parts part-number-marker encoding-type", unconditional,
		(*store).listParts},

	{"GetObject", "GET object", readParameters, onRead, (*store).getObject},
	{"HeadObject", "HEAD object", readParameters, onRead, (*store).getObject},
	{"CopyObject", "PUT object copy", "", onWrite, (*store).copyObject},
	{"PutObject", "PUT object", "", onWrite, (*store).putObject},
	{"DeleteObject", "DELETE object", "versionId", onDelete, (*store).deleteObject},
})

// findOperation sets the request's operation. It refuses a parameter that the operation does not have, because a
// request with "?tagging" or "?acl" would otherwise be taken for one about the object itself.
func (r *request) findOperation() *answer {
	target := "object"
	switch {
	case r.bucket == "":
		target = "service"
	case r.key == "":
		target = "bucket"
	}
	lacks := func(word string) bool {
		return !r.query.Has(word) && (word != "copy" || r.header.Get(copySource) == "")
	}
	var known []string
	for i, op := range operations {
		if !strings.HasPrefix(op.pattern, r.method+" ") {
			continue
		}
		if words := strings.Fields(op.pattern); words[1] == target && !slices.ContainsFunc(words[2:], lacks) {
			r.operation, known = &operations[i], append(words[2:], strings.Fields(op.parameters)...)
			break
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.query)) {
		if !slices.Contains(known, name) {
			return notImplemented.saying("This server lacks the parameter %s for %s on the %s",
				name, r.method, target)
		}
	}
	if r.operation == nil {
		return methodNotAllowed.saying("The %s has no method %s", target, r.method)
	}
	return checkVersion(r.query.Get("versionId"))
}

// checkVersion refuses all versions but the one that an object has in a bucket without versions.
func checkVersion(id string) *answer {
	if id != "" && id != "null" {
		return notImplemented.saying("This server lacks versions of objects, so versionId can only be null")
	}
	return nil
}

// missingFeatures are the beginnings of the names of headers that ask for something that the server can't do.
var missingFeatures = strings.Fields(`X-Amz-Checksum-Xxhash X-Amz-Copy-Source-Server-Side-Encryption-Customer-
	X-Amz-If-Match- X-Amz-Meta-Snowball-Auto-Extract X-Amz-Mfa X-Amz-Object-Lock- X-Amz-Rename-Source
	X-Amz-Server-Side-Encryption-Customer- X-Amz-Write-Offset-Bytes X-Minio-`)

// checkFeatures refuses a header that would have an effect in S3 or MinIO, and none here.
func (r *request) checkFeatures() *answer {
	for _, name := range slices.Sorted(maps.Keys(r.header)) {
		missing := slices.ContainsFunc(missingFeatures, func(s string) bool { return strings.HasPrefix(name, s) })
		switch name {
		case forceDelete:
			missing = r.operation.name != "DeleteBucket"
		case "X-Amz-Bucket-Object-Lock-Enabled":
			missing = strings.EqualFold(r.header.Get(name), "true")
		}
		if missing {
			return notImplemented.saying("This server lacks the header %s", name)
		}
	}
	return nil
}
