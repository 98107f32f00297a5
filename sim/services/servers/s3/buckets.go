package main

import (
	"encoding/xml"
	"net"
	"net/http"
	"regexp"
)

const bucketNameRule = "a bucket's name has 3 to 63 small letters, digits, hyphens and dots, and is no IP address"

var bucketName = regexp.MustCompile(`^[a-z0-9]+((-+|\.)[a-z0-9]+)*$`)

func isBucketName(name string) bool {
	return len(name) >= 3 && len(name) <= 63 && bucketName.MatchString(name) && net.ParseIP(name) == nil
}

func (s *store) createBucket(b *bucket, r *request) *answer {
	var configuration struct{ LocationConstraint string }
	switch {
	case !isBucketName(r.bucket):
		return invalidBucketName.saying("%q is refused: %s", r.bucket, bucketNameRule)
	case len(r.body) > 0 && xml.Unmarshal(r.body, &configuration) != nil:
		return malformedXML.saying("The body is no CreateBucketConfiguration")
	case b != nil:
		return bucketAlreadyOwnedByYou.saying("The bucket %s exists, and is yours", r.bucket)
	}
	s.buckets[r.bucket] = &bucket{
		created: r.time, region: configuration.LocationConstraint,
		objects: make(map[string]*object), uploads: make(map[string]*upload), documents: make(map[string][]byte),
	}
	a := newAnswer(http.StatusOK)
	a.header.Set("Location", "/"+r.bucket)
	return a
}

func (*store) headBucket(*bucket, *request) *answer { return newAnswer(http.StatusOK) }

// forceDelete is the header with which MinIO deletes a bucket that is not empty.
const forceDelete = "X-Minio-Force-Delete"

func (s *store) deleteBucket(b *bucket, r *request) *answer {
	if len(b.objects) > 0 && r.header.Get(forceDelete) != "true" {
		return bucketNotEmpty.saying("The bucket %s has objects", r.bucket)
	}
	delete(s.buckets, r.bucket)
	return newAnswer(http.StatusNoContent)
}

func (*store) getBucketLocation(b *bucket, _ *request) *answer {
	return xmlAnswer("LocationConstraint", b.region)
}

func (*store) getBucketVersioning(*bucket, *request) *answer {
	return xmlAnswer("VersioningConfiguration", struct{}{})
}

func (*store) putBucketVersioning(_ *bucket, r *request) *answer {
	var configuration struct{ Status, MfaDelete string }
	switch {
	case xml.Unmarshal(r.body, &configuration) != nil:
		return malformedXML.saying("The body is no VersioningConfiguration")
	case configuration.Status == "Enabled" || configuration.MfaDelete == "Enabled":
		return notImplemented.saying("This server lacks versions of objects")
	}
	return newAnswer(http.StatusOK)
}

// A document is a setting of a bucket that is stored and has no effect.
type document struct {
	parameter string
	name      string // in the names of its operations
	absent    string // the code of the error that says that it is not there
}

func documentOperations() (all []operation) {
	for _, d := range []document{
		{"cors", "BucketCors", "NoSuchCORSConfiguration"},
		{"encryption", "BucketEncryption", "ServerSideEncryptionConfigurationNotFoundError"},
		{"lifecycle", "BucketLifecycle", "NoSuchLifecycleConfiguration"},
		{"policy", "BucketPolicy", "NoSuchBucketPolicy"},
		{"tagging", "BucketTagging", "NoSuchTagSet"},
	} {
		all = append(all,
			operation{name: "Get" + d.name, pattern: "GET bucket " + d.parameter, run: d.get},
			operation{name: "Put" + d.name, pattern: "PUT bucket " + d.parameter, run: d.put},
			operation{name: "Delete" + d.name, pattern: "DELETE bucket " + d.parameter, run: d.delete})
	}
	return all
}

func (d document) get(_ *store, b *bucket, r *request) *answer {
	text, ok := b.documents[d.parameter]
	if !ok {
		return errorCode{http.StatusNotFound, d.absent}.saying("The bucket %s has no %s", r.bucket, d.parameter)
	}
	a := newAnswer(http.StatusOK)
	a.body = text
	return a
}

func (d document) put(_ *store, b *bucket, r *request) *answer {
	if b.documents[d.parameter] = r.body; d.parameter == "policy" {
		return newAnswer(http.StatusNoContent)
	}
	return newAnswer(http.StatusOK)
}

func (d document) delete(_ *store, b *bucket, _ *request) *answer {
	delete(b.documents, d.parameter)
	return newAnswer(http.StatusNoContent)
}
