package main

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/terrella-go/terrella/sim/services/servers/internal/journal"
)

// A server is gofakes3, its store and its journal.
type server struct {
	journal *journal.Journal
	mu      sync.Mutex // requests are carried out one at a time, in the order of the journal
	store   store
	fake    http.Handler
}

// open returns a server in the state that its journal describes.
func open(dir string, fsync bool, first [][]byte) (*server, error) {
	j, entries, err := journal.Open(dir, fsync, first)
	if err != nil {
		return nil, err
	}
	s := &server{journal: j, store: store{buckets: make(map[string]*bucket)}}
	s.fake = gofakes3.New(&s.store, gofakes3.WithTimeSource(&s.store), gofakes3.WithTimeSkewLimit(0)).Server()
	for i, entry := range entries {
		r, err := decode(entry)
		if err != nil {
			return nil, fmt.Errorf("entry %d of the journal in %s: %w", i+1, dir, err)
		}
		s.apply(r)
	}
	return s, nil
}

func (s *server) ServeHTTP(w http.ResponseWriter, from *http.Request) {
	if strings.HasPrefix(from.URL.Path, "/minio/health/") {
		return
	}
	if from.URL.Path == "/_localstack/health" {
		io.WriteString(w, `{"services": {"s3": "running"}}`)
		return
	}
	var a *answer
	if r, no := read(from); no != nil {
		a = no.answer()
	} else {
		a = s.carryOut(r)
	}
	// Readers wait too, or they could see an object that a crash takes back.
	if err := s.journal.Sync(); err != nil {
		log.Fatal(err)
	}
	if a.status == http.StatusNotImplemented {
		log.Printf("%s %s is not implemented", from.Method, from.URL)
	}
	maps.Copy(w.Header(), a.header)
	w.WriteHeader(a.status)
	w.Write(a.Bytes())
}

// carryOut answers a request, and adds it to the journal if it has changed something.
func (s *server) carryOut(r *request) *answer {
	s.mu.Lock()
	defer s.mu.Unlock()
	r.Time = time.Now()
	a := s.apply(r)
	if a.status < 300 && r.Method != http.MethodGet && r.Method != http.MethodHead {
		s.journal.Add(r.encode())
	}
	return a
}

// parameters are those of a query that gofakes3 knows. It would take a request with another one, such as
// "tagging", for a request about the object itself.
var parameters = strings.Fields(`continuation-token delete delimiter encoding-type fetch-owner key-marker list-type
	location marker max-buckets max-keys max-parts max-uploads metadata part-number-marker prefix start-after
	upload-id-marker uploadId uploads versioning AWSAccessKeyId Expires Signature`)

// apply answers a request. It does what gofakes3 lacks, and leaves the rest to that.
func (s *server) apply(r *request) *answer {
	s.store.request = r
	name, key := r.target()
	for _, p := range slices.Sorted(maps.Keys(r.Query)) {
		switch {
		case documents[p] != "" && key == "":
			return s.document(r, name, p)
		case p == "partNumber" && r.Query.Has("uploadId") && r.Header.Get("X-Amz-Copy-Source") == "":
		case p == "versionId" && (r.Query.Get(p) == "null" || r.Query.Get(p) == ""):
		case !slices.Contains(parameters, p) && !strings.HasPrefix(p, "response-"):
			return (&refusal{http.StatusNotImplemented, "NotImplemented", "This server lacks " + p}).answer()
		}
	}
	if no := s.check(r, name, key); no != nil {
		return no.answer()
	}
	a, path := newAnswer(), "/"+name+"/"+key
	inner := &http.Request{
		Method: r.Method, Host: r.Host, URL: &url.URL{Path: path, RawQuery: r.Query.Encode()},
		Header: make(http.Header), Body: io.NopCloser(bytes.NewReader(r.body)), ContentLength: int64(len(r.body)),
	}
	maps.Copy(inner.Header, r.Header)
	inner.Header.Set("Content-Length", strconv.Itoa(len(r.body)))
	for _, name := range keptHeaders {
		if values := r.Header[name]; values != nil {
			inner.Header[keptPrefix+name] = values
		}
	}
	s.fake.ServeHTTP(a, inner)
	switch b := s.store.buckets[name]; {
	case r.Method == http.MethodGet && r.Query.Has("uploads") && a.status == http.StatusNotFound && b != nil:
		a = newAnswer() // the bucket has never had an upload
		xml.NewEncoder(a).Encode(gofakes3.ListMultipartUploadsResult{Bucket: name})
	case r.completes() && a.status == http.StatusOK:
		a.Reset() // it has another ETag than the object
		xml.NewEncoder(a).Encode(gofakes3.CompleteMultipartUploadResult{
			Location: "http://" + r.Host + r.Path, Bucket: name, Key: key,
			ETag: gofakes3.FormatETag(b.objects[key].hash),
		})
	}
	for _, c := range checksums {
		if sum := r.Header.Get(c.header); sum != "" && r.Method == http.MethodPut {
			a.header.Set(c.header, sum)
		} else if a.status != http.StatusOK || r.Header.Get("X-Amz-Checksum-Mode") == "" {
			a.header.Del(c.header)
		}
	}
	return a
}

// check returns why a request fails in S3, where gofakes3 would say something else.
func (s *server) check(r *request, name, key string) *refusal {
	b := s.store.buckets[name]
	if b == nil {
		return nil
	}
	if key == "" && r.Method == http.MethodPut && len(r.Query) == 0 {
		return &refusal{http.StatusConflict, "BucketAlreadyOwnedByYou", "The bucket exists, and is yours"}
	}
	o, match := b.objects[key], strings.Trim(r.Header.Get("If-Match"), `"`)
	differs := o != nil && match != "" && match != "*" && `"`+match+`"` != gofakes3.FormatETag(o.hash)
	if differs || r.completes() && o != nil && r.Header.Get("If-None-Match") == "*" {
		return &refusal{http.StatusPreconditionFailed, "PreconditionFailed", "A condition does not hold"}
	}
	return nil
}

// documents are the settings of a bucket that are stored and have no effect. Each has the code of the error
// that says that it is not there.
var documents = map[string]string{
	"cors":       "NoSuchCORSConfiguration",
	"encryption": "ServerSideEncryptionConfigurationNotFoundError",
	"lifecycle":  "NoSuchLifecycleConfiguration",
	"policy":     "NoSuchBucketPolicy",
	"tagging":    "NoSuchTagSet",
}

func (s *server) document(r *request, name, kind string) *answer {
	a, b := newAnswer(), s.store.buckets[name]
	switch {
	case b == nil:
		return (&refusal{http.StatusNotFound, "NoSuchBucket", "The bucket does not exist"}).answer()
	case r.Method == http.MethodPut:
		if b.documents[kind] = r.body; kind == "policy" {
			a.status = http.StatusNoContent
		}
	case r.Method == http.MethodDelete:
		delete(b.documents, kind)
		a.status = http.StatusNoContent
	case b.documents[kind] == nil:
		return (&refusal{http.StatusNotFound, documents[kind], "The bucket has no such setting"}).answer()
	default:
		a.Write(b.documents[kind])
	}
	return a
}

// An answer is a response that is not sent yet.
type answer struct {
	status int
	header http.Header
	bytes.Buffer
}

func newAnswer() *answer                 { return &answer{status: http.StatusOK, header: make(http.Header)} }
func (a *answer) Header() http.Header    { return a.header }
func (a *answer) WriteHeader(status int) { a.status = status }

// A refusal is an error of S3.
type refusal struct {
	status        int
	Code, Message string
}

func (r *refusal) answer() *answer {
	a := newAnswer()
	a.status = r.status
	a.header.Set("Content-Type", "application/xml")
	xml.NewEncoder(a).EncodeElement(r, xml.StartElement{Name: xml.Name{Local: "Error"}})
	return a
}
