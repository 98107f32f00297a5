package brokers

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
	"github.com/terrella-go/terrella/sim/services"
)

func TestS3InStorms(t *testing.T)        { sim.Config{Runs: runs()}.Test(t, s3World(storm)) }
func TestS3InPowerFailures(t *testing.T) { sim.Config{Runs: runs()}.Test(t, s3World(powerFailures)) }

func TestS3LosesWithoutFsync(t *testing.T) {
	sim.Config{Planted: true, Expect: lostByS3}.Test(t, s3World(powerFailures, services.Setting("fsync", "false")))
}

func TestS3InPowerFailuresBetweenParts(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		strictDisks(w)
		s, l := services.S3(w, "s3", services.Bucket("files")), newLedger()
		c, first := storeClient(s), strings.Repeat("x", 5<<20)
		cutPower := func() {
			s.Crash()
			s.Restart()
			l.check(w, func(ctx context.Context) (map[string]string, error) { return readObjects(ctx, c) })
		}
		must(w, upload(context.Background(), c, "large", cutPower, first, "end"))
		l.acknowledge("large", summary(first+"end", "2"))
		cutPower()
	})
}

// These are the requests that MinIO's client makes for a stream, a link and a form.
func TestS3RefusesWhatTheRealOneRefuses(t *testing.T) {
	sim.Config{Runs: 1, AllowLeaks: true}.Test(t, func(w *sim.World) {
		ctx, s := context.Background(), services.S3(w, "s3", services.Bucket("files"))
		c, err := minio.New(s.Addr(), &minio.Options{
			Creds: credentials.NewStaticV4("any", "thing", ""), Transport: http.DefaultTransport, TrailingHeaders: true,
		})
		must(w, err)
		for i, want := range []string{"", "PreconditionFailed"} {
			options := minio.PutObjectOptions{PartSize: 5 << 20}
			options.SetMatchETagExcept("*")
			_, err := c.PutObject(ctx, "files", "lock", strings.NewReader("mine"), -1, options)
			if minio.ToErrorResponse(err).Code != want || (err == nil) != (want == "") {
				w.Errorf("stream %d ends with the error %v; want the code %q", i+1, err, want)
			}
		}

		link, err := c.PresignedGetObject(ctx, "files", "lock", time.Minute, nil)
		must(w, err)
		policy := minio.NewPostPolicy()
		must(w, errors.Join(policy.SetBucket("files"), policy.SetKey("photo"), policy.SetContentLengthRange(1, 5),
			policy.SetExpires(time.Now().Add(time.Minute))))
		target, fields, err := c.PresignedPostPolicy(ctx, policy)
		must(w, err)
		status := func(r *http.Response, err error) int {
			must(w, err)
			r.Body.Close()
			return r.StatusCode
		}
		post := func(text string) int {
			var body bytes.Buffer
			form := multipart.NewWriter(&body)
			for _, name := range slices.Sorted(maps.Keys(fields)) {
				form.WriteField(name, fields[name])
			}
			file, _ := form.CreateFormFile("file", "photo")
			io.WriteString(file, text)
			form.Close()
			return status(http.Post(target.String(), form.FormDataContentType(), &body))
		}
		for _, want := range [][]int{{200, 204, 400}, {403, 403, 403}} {
			got := []int{status(http.Get(link.String())), post("small"), post("too large")}
			if !slices.Equal(got, want) {
				w.Errorf("a link, a small form and a large one get the statuses %v; want %v", got, want)
			}
			time.Sleep(2 * time.Minute)
		}
	})
}

// s3World has clients that put objects, delete them, and upload them in parts.
func s3World(t trouble, options ...services.Option) func(*sim.World) {
	return func(w *sim.World) {
		strictDisks(w)
		s, l := services.S3(w, "s3", append(options, services.Bucket("files"))...), newLedger()
		w.Client(func(ctx context.Context, n *sim.Node) {
			c := storeClient(s).Client
			repeat(ctx, n, func(key string) {
				body := strings.NewReader(key)
				_, err := c.PutObject(ctx, "files", key, body, body.Size(), minio.PutObjectOptions{})
				if err == nil && !strings.HasSuffix(key, "3") {
					l.acknowledge(key, summary(key, ""))
				} else if err == nil && c.RemoveObject(ctx, "files", key, minio.RemoveObjectOptions{}) == nil {
					l.acknowledge(key, "")
				}
			})
		})
		w.Client(func(ctx context.Context, n *sim.Node) {
			c := storeClient(s)
			repeat(ctx, n, func(key string) {
				// A part before the last needs 5 MiB, which would make each restart slow, so these have only one.
				if upload(ctx, c, key, func() {}, key) == nil {
					l.acknowledge(key, summary(key, "1"))
				}
			})
		})
		t(w, s)
		l.check(w, func(ctx context.Context) (map[string]string, error) { return readObjects(ctx, storeClient(s)) })
	}
}

func storeClient(s *services.Server) *minio.Core {
	keys := credentials.NewStaticV4("any", "thing", "")
	c, err := minio.NewCore(s.Addr(), &minio.Options{Creds: keys, Transport: http.DefaultTransport})
	must(s.World(), err)
	return c
}

// upload sends an object in parts. It calls a function before each request but the first.
func upload(ctx context.Context, c *minio.Core, key string, between func(), parts ...string) error {
	id, err := c.NewMultipartUpload(ctx, "files", key, minio.PutObjectOptions{})
	if err != nil {
		return err
	}
	var done []minio.CompletePart
	for i, text := range parts {
		between()
		body, size := strings.NewReader(text), int64(len(text))
		part, err := c.PutObjectPart(ctx, "files", key, id, i+1, body, size, minio.PutObjectPartOptions{})
		prop.Always(minio.ToErrorResponse(err).Code != "NoSuchUpload", "uploads stay", key)
		if err != nil {
			return err
		}
		done = append(done, minio.CompletePart{PartNumber: i + 1, ETag: part.ETag})
	}
	between()
	_, err = c.CompleteMultipartUpload(ctx, "files", key, id, done, minio.PutObjectOptions{})
	prop.Always(minio.ToErrorResponse(err).Code != "InvalidPart", "parts stay", key)
	return err
}

func readObjects(ctx context.Context, c *minio.Core) (map[string]string, error) {
	found := make(map[string]string)
	for o := range c.Client.ListObjectsIter(ctx, "files", minio.ListObjectsOptions{MaxKeys: 50}) {
		if o.Err != nil {
			return nil, o.Err
		}
		body, _, _, err := c.GetObject(ctx, "files", o.Key, minio.GetObjectOptions{})
		if err != nil {
			return nil, err
		}
		text, err := io.ReadAll(body)
		if body.Close(); err != nil {
			return nil, err
		}
		_, parts, _ := strings.Cut(o.ETag, "-")
		found[o.Key] = summary(string(text), parts)
	}
	return found, ctx.Err()
}

// summary describes an object in few words. Parts is the number at the end of its ETag, if that has one.
func summary(text, parts string) string {
	return fmt.Sprintf("%.20s (%d bytes, CRC %x, parts %q)", text, len(text), crc32.ChecksumIEEE([]byte(text)), parts)
}

// lostByS3 is the failure that TestS3LosesWithoutFsync expects.
const lostByS3 = `^(what is acknowledged stays|uploads stay|parts stay): `
