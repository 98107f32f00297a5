package main

import (
	"net/http"
	"time"
)

// A store has the buckets. Its state follows from the requests that it is given, and from nothing else, so that the
// journal can bring it back.
type store struct {
	buckets map[string]*bucket
	uploads int // how many have begun
}

type bucket struct {
	created   time.Time
	region    string
	objects   map[string]*object
	uploads   map[string]*upload // by their IDs
	documents map[string][]byte
}

// An object never changes. A write replaces it.
type object struct {
	data     []byte
	etag     string // with its quotes
	modified time.Time
	header   http.Header // what readers get, such as the type and the user's metadata
	checksum checksum
	parts    []int // their sizes, if it was uploaded in parts
}

// apply carries a request out. One that it refuses changes nothing.
func (s *store) apply(r *request) *answer {
	b := s.buckets[r.bucket]
	if b == nil && r.bucket != "" && r.operation.name != "CreateBucket" {
		return noSuchBucket.saying("The bucket %s does not exist", r.bucket)
	}
	return r.operation.run(s, b, r)
}

func (b *bucket) find(key string) (*object, *answer) {
	if o := b.objects[key]; o != nil {
		return o, nil
	}
	return nil, noSuchKey.saying("The key %s does not exist", key)
}

// newObject returns an object that was not uploaded in parts. S3 keeps its time in whole seconds.
func newObject(data []byte, header http.Header, sum checksum, now time.Time) *object {
	return &object{data: data, etag: etagOf(data), modified: now.Truncate(time.Second), header: header, checksum: sum}
}
