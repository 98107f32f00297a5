package main

import (
	"bytes"
	"crypto/md5"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/johannesboyne/gofakes3"
)

// A store is the backend of gofakes3, and its clock. The backends of that package let a new object inherit
// the metadata of the one that it replaces.
type store struct {
	buckets map[string]*bucket
	request *request // the one that is being carried out
}

type bucket struct {
	created   time.Time
	objects   map[string]*object
	documents map[string][]byte
}

type object struct {
	data, hash []byte
	metadata   map[string]string
	modified   time.Time
}

// Now returns the time of the request, which is the same when the journal repeats it.
func (s *store) Now() time.Time                  { return s.request.Time.UTC() }
func (s *store) Since(t time.Time) time.Duration { return s.Now().Sub(t) }

func (s *store) ListBuckets() (list []gofakes3.BucketInfo, _ error) {
	for _, name := range slices.Sorted(maps.Keys(s.buckets)) {
		created := gofakes3.NewContentTime(s.buckets[name].created)
		list = append(list, gofakes3.BucketInfo{Name: name, CreationDate: created})
	}
	return list, nil
}

func (s *store) CreateBucket(name string) error {
	if s.buckets[name] != nil {
		return gofakes3.ResourceError(gofakes3.ErrBucketAlreadyExists, name)
	}
	s.buckets[name] = &bucket{s.Now(), make(map[string]*object), make(map[string][]byte)}
	return nil
}

// BucketExists is what gofakes3 asks before it calls a method that writes or lists.
func (s *store) BucketExists(name string) (bool, error) { return s.buckets[name] != nil, nil }

func (s *store) DeleteBucket(name string) error {
	if len(s.buckets[name].objects) > 0 {
		return gofakes3.ResourceError(gofakes3.ErrBucketNotEmpty, name)
	}
	delete(s.buckets, name)
	return nil
}

// ForceDeleteBucket empties a bucket. Then gofakes3 calls DeleteBucket.
func (s *store) ForceDeleteBucket(name string) error {
	clear(s.buckets[name].objects)
	return nil
}

func (s *store) ListBucket(name string, p *gofakes3.Prefix,
	page gofakes3.ListBucketPage) (*gofakes3.ObjectList, error) {
	objects, list := s.buckets[name].objects, gofakes3.NewObjectList()
	last, count := page.Marker, int64(0)
	for _, key := range slices.Sorted(maps.Keys(objects)) {
		rest, ok := strings.CutPrefix(key, p.Prefix)
		if !ok || key <= page.Marker {
			continue
		}
		folder, _, common := strings.Cut(rest, p.Delimiter)
		if common = common && p.Delimiter != ""; common {
			key = p.Prefix + folder + p.Delimiter
		}
		if key == last {
			continue
		}
		if count == page.MaxKeys {
			list.IsTruncated, list.NextMarker = count > 0, last
			break
		}
		if last, count = key, count+1; common {
			list.AddPrefix(key)
			continue
		}
		o := objects[key]
		list.Add(&gofakes3.Content{
			Key: key, LastModified: gofakes3.NewContentTime(o.modified), ETag: gofakes3.FormatETag(o.hash),
			Size: int64(len(o.data)), StorageClass: gofakes3.StorageStandard,
		})
	}
	return list, nil
}

func (s *store) find(name, key string) (*object, error) {
	switch b := s.buckets[name]; {
	case b == nil:
		return nil, gofakes3.BucketNotFound(name)
	case b.objects[key] == nil:
		return nil, gofakes3.KeyNotFound(key)
	default:
		return b.objects[key], nil
	}
}

func (s *store) HeadObject(name, key string) (*gofakes3.Object, error) {
	return s.GetObject(name, key, nil)
}

func (s *store) GetObject(name, key string, asked *gofakes3.ObjectRangeRequest) (*gofakes3.Object, error) {
	o, err := s.find(name, key)
	if err != nil {
		return nil, err
	}
	data := o.data
	part, err := asked.Range(int64(len(data)))
	if err != nil {
		return nil, err
	}
	if part != nil {
		data = data[part.Start : part.Start+part.Length]
	}
	return &gofakes3.Object{
		Name: key, Metadata: o.metadata, Size: int64(len(o.data)), Hash: o.hash, Range: part,
		Contents: io.NopCloser(bytes.NewReader(data)),
	}, nil
}

func (s *store) PutObject(name, key string, headers map[string]string, input io.Reader, size int64,
	conditions *gofakes3.PutConditions) (result gofakes3.PutObjectResult, err error) {
	if s.buckets[name] == nil { // it was deleted during a multipart upload
		return result, gofakes3.BucketNotFound(name)
	}
	data, err := gofakes3.ReadAll(input, size)
	if err != nil {
		return result, err
	}
	if conditions != nil {
		var old gofakes3.ConditionalObjectInfo
		if o := s.buckets[name].objects[key]; o != nil {
			old.Exists, old.Hash = true, o.hash
		}
		if conditions.IfMatch != nil && *conditions.IfMatch == "*" && old.Exists {
			conditions.IfMatch = nil
		}
		if err := gofakes3.CheckPutConditions(conditions, &old); err != nil {
			return result, err
		}
	}
	s.put(name, key, data, metadata(headers))
	return result, nil
}

func (s *store) put(name, key string, data []byte, metadata map[string]string) *object {
	metadata["Last-Modified"] = s.Now().Format(http.TimeFormat)
	hash := md5.Sum(data)
	o := &object{data, hash[:], metadata, s.Now()}
	s.buckets[name].objects[key] = o
	return o
}

// keptHeaders belong to an object. Since gofakes3 passes on only some of them, they are given a prefix.
var keptHeaders = []string{
	"Cache-Control", "Content-Disposition", "Content-Encoding", "Content-Language", "Content-Type", "Expires",
}

const keptPrefix = "X-Amz-Kept-"

// metadata returns those headers of a request that a reader of the object gets.
func metadata(headers map[string]string) map[string]string {
	kept := map[string]string{"Content-Type": "binary/octet-stream"}
	for name, value := range headers {
		name = strings.TrimPrefix(name, keptPrefix)
		isSum := slices.ContainsFunc(checksums, func(c checksum) bool { return c.header == name })
		if isSum || slices.Contains(keptHeaders, name) || strings.HasPrefix(name, "X-Amz-Meta-") {
			kept[name] = value
		}
	}
	return kept
}

// CopyObject does not use the metadata of gofakes3, which mixes those of the source and of the request.
func (s *store) CopyObject(from, fromKey, to, key string, _ map[string]string) (gofakes3.CopyObjectResult, error) {
	source, err := s.find(from, fromKey)
	if err != nil {
		return gofakes3.CopyObjectResult{}, err
	}
	headers := source.metadata
	if s.request.Header.Get("X-Amz-Metadata-Directive") == "REPLACE" {
		headers = make(map[string]string)
		for name := range s.request.Header {
			headers[name] = s.request.Header.Get(name)
		}
	}
	etag := gofakes3.FormatETag(s.put(to, key, source.data, metadata(headers)).hash)
	return gofakes3.CopyObjectResult{ETag: etag, LastModified: gofakes3.NewContentTime(s.Now())}, nil
}

func (s *store) DeleteObject(name, key string) (result gofakes3.ObjectDeleteResult, _ error) {
	delete(s.buckets[name].objects, key)
	return result, nil
}

func (s *store) DeleteMulti(name string, keys ...string) (result gofakes3.MultiDeleteResult, _ error) {
	for _, key := range keys {
		delete(s.buckets[name].objects, key)
		result.Deleted = append(result.Deleted, gofakes3.ObjectID{Key: key})
	}
	return result, nil
}
