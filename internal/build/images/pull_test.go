package images_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
)

func TestFindPullsFromLoopbackOnce(t *testing.T) {
	isolate(t)
	r, s := newRegistry(t), newSample(t, "1")
	name := r.push("1", s)
	if images.Cached(name) {
		t.Error("the empty cache has the image")
	}
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			if _, err := images.Find(name, puller); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	image := wantVersion(t, name, "1")
	if image.ID != imagetest.Digest(s.config) || image.Digest != imagetest.Digest(s.manifest) {
		t.Errorf("the ID is %s, and the digest %s", image.ID, image.Digest)
	}
	if again := mustPull(t, images.Request{Name: name}); again.Unpacked || r.requests(s.packed[0]) != 1 {
		t.Errorf("a layer was fetched %d times", r.requests(s.packed[0]))
	}
}

func TestConcurrentPullsUnpackOnce(t *testing.T) {
	isolate(t)
	r, s := newRegistry(t), newSample(t, "1")
	var all sync.WaitGroup
	for i := range 3 {
		name := r.push(strconv.Itoa(i), s)
		all.Go(func() {
			if _, err := pull(t, images.Request{Name: name}); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if n := r.requests(s.packed[0]); n != 1 || len(stored(t)) != 1 {
		t.Errorf("a layer was fetched %d times, and the cache has %q", n, stored(t))
	}
}

func TestFindPullsNothingElse(t *testing.T) {
	isolate(t)
	never := func() (string, error) {
		t.Error("the puller was asked for")
		return "", errors.New("no puller")
	}
	_, err := images.Find("docker.io/library/redis:7", never)
	if wantError(t, err, "terrella pull redis:7"); !errors.Is(err, images.ErrMissing) {
		t.Error("the error does not wrap ErrMissing")
	}
	t.Setenv(images.PullVariable, "always")
	_, err = images.Find("redis:7", never)
	wantError(t, err, "set it to missing")
}

func TestDigestsOutlastTheirTag(t *testing.T) {
	isolate(t)
	r, old := newRegistry(t), newSample(t, "old")
	name := r.push("1", old)
	var last images.Progress
	first := mustPull(t, images.Request{Name: name, Progress: func(p images.Progress) { last = p }})
	if size := int64(len(old.packed[0]) + len(old.packed[1])); last.Done != size || last.Total != size {
		t.Errorf("the last progress is %+v, want %d bytes", last, size)
	}
	r.push("1", newSample(t, "new"))
	mustPull(t, images.Request{Name: name})
	for _, digest := range []string{first.Digest, first.ID} {
		if image := wantVersion(t, images.Pinned(name, digest), "old"); image.Digest != digest {
			t.Errorf("asked for %s, got %s", digest, image.Digest)
		}
	}
	mustPull(t, images.Request{Name: name + "@" + first.Digest})
	wantVersion(t, name, "new")

	isolate(t) // another machine
	if _, err := images.Find(images.Pinned(name, first.Digest), puller); err != nil {
		t.Fatal(err)
	}
	wantVersion(t, images.Pinned(name, first.Digest), "old")
}

func TestIndexGivesOurPlatform(t *testing.T) {
	isolate(t)
	r := newRegistry(t)
	samples := map[string]*sample{runtime.GOARCH: newSample(t, "1"), "riscv64": newSample(t, "2").forCPU("riscv64")}
	r.push("1", samples["riscv64"])
	name := r.push("1", samples[runtime.GOARCH])
	r.set("1", index(samples))
	if p := mustPull(t, images.Request{Name: name}); p.Digest != imagetest.Digest(index(samples)) {
		t.Errorf("the digest %s is not that of the index", p.Digest)
	}
	wantVersion(t, name, "1")
	wantVersion(t, images.Pinned(name, imagetest.Digest(samples[runtime.GOARCH].manifest)), "1")
}

func flipped(data []byte, at int) []byte {
	data = bytes.Clone(data)
	data[at] ^= 1
	return data
}

// cutOff has a registry break off the first few downloads of a blob.
func cutOff(r *registry, blob []byte, times int32) {
	var count atomic.Int32
	r.handle(func(w http.ResponseWriter, _ *http.Request, key string) bool {
		if key != imagetest.Digest(blob) || count.Add(1) > times {
			return false
		}
		w.Header().Set("Content-Length", strconv.Itoa(len(blob)))
		w.Write(blob[:len(blob)/2])
		return true
	})
}

func TestFailedPullsLeaveTheCacheUsable(t *testing.T) {
	for _, test := range []struct {
		name, want string
		plant      func(t *testing.T, r *registry, s *sample)
	}{
		{"a damaged layer", "layer 1 of 2 is damaged: its digest is", func(_ *testing.T, r *registry, s *sample) {
			r.set(imagetest.Digest(s.packed[0]), flipped(s.packed[0], 40))
		}},
		{"a damaged tar header", "layer 2 of 2 is damaged: its digest is", func(_ *testing.T, r *registry, s *sample) {
			r.set(imagetest.Digest(s.packed[1]), flipped(s.packed[1], 12))
		}},
		{"a layer pushed damaged", "can't be decompressed", func(_ *testing.T, r *registry, s *sample) {
			s.packed[0] = s.packed[0][:50]
			r.push("1", s.seal())
		}},
		{"a wrong diff ID", "layer 2 is damaged: its contents have", func(_ *testing.T, r *registry, s *sample) {
			s.packed[1] = s.packed[0]
			r.push("1", s.seal())
		}},
		{"a wrong configuration", "its configuration is damaged", func(_ *testing.T, r *registry, s *sample) {
			r.set(imagetest.Digest(s.config), flipped(s.config, 5))
		}},
		{"a wrong manifest", "does not match requested digest", func(_ *testing.T, r *registry, s *sample) {
			r.set("1", index(map[string]*sample{runtime.GOARCH: s}))
			r.set(imagetest.Digest(s.manifest), append(s.manifest, ' '))
		}},
		{"a lost layer", "has lost the blob", func(_ *testing.T, r *registry, s *sample) {
			s.packed[1] = []byte("never pushed")
			r.set("1", s.seal().manifest)
		}},
		{"another CPU", "riscv64, but nodes run linux/" + runtime.GOARCH, func(_ *testing.T, r *registry, s *sample) {
			r.push("1", s.forCPU("riscv64"))
		}},
		{"other CPUs", "built for linux/s390x, linux/riscv64", func(_ *testing.T, r *registry, s *sample) {
			r.set("1", index(map[string]*sample{"riscv64": s, "s390x": s}))
		}},
		{"an interrupted download", "was interrupted 3 times", func(_ *testing.T, r *registry, s *sample) {
			cutOff(r, s.packed[1], 3)
		}},
		{"no such tag", "has no such image", func(_ *testing.T, r *registry, _ *sample) {
			r.handle(func(w http.ResponseWriter, request *http.Request, key string) bool {
				if key == "1" {
					http.NotFound(w, request)
				}
				return key == "1"
			})
		}},
		{"a web page", "its manifest is invalid", func(_ *testing.T, r *registry, _ *sample) {
			r.set("1", []byte("<html>"))
		}},
		{"a small cache", "limit of 1 KiB; raise TERRELLA_CACHE_SIZE", func(t *testing.T, _ *registry, _ *sample) {
			t.Setenv(cache.LimitVariable, "1KiB")
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			isolate(t)
			r, s := newRegistry(t), newSample(t, "1")
			name := r.push("1", s)
			test.plant(t, r, s)
			_, err := images.Find(name, puller)
			if wantError(t, err, "cannot pull "+name, test.want); images.Cached(name) || stored(t) != nil {
				t.Errorf("the cache has %q", stored(t))
			}
			t.Setenv(cache.LimitVariable, "")
			r.handle(nil)
			mustPull(t, images.Request{Name: r.push("1", newSample(t, "1"))})
			wantVersion(t, name, "1")
		})
	}
}

func TestDownloadIsTriedAgain(t *testing.T) {
	isolate(t)
	r, s := newRegistry(t), newSample(t, "1")
	cutOff(r, s.packed[0], 2)
	wantVersion(t, mustPull(t, images.Request{Name: r.push("1", s)}).Name, "1")
}

func TestCanceledPull(t *testing.T) {
	isolate(t)
	r, s := newRegistry(t), newSample(t, "1")
	name := r.push("1", s)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	r.handle(func(_ http.ResponseWriter, request *http.Request, key string) bool {
		if key == imagetest.Digest(s.packed[1]) {
			cancel()
			<-request.Context().Done()
		}
		return false
	})
	binary, _ := puller()
	if _, err := images.Pull(ctx, binary, images.Request{Name: name}); !errors.Is(err, context.Canceled) {
		t.Errorf("the error is %v", err)
	}
	if stored(t) != nil {
		t.Errorf("the cache has %q", stored(t))
	}

	// A killed process leaves its directory behind.
	root, _ := cache.Root()
	if err := os.Mkdir(filepath.Join(root, cache.Images, "v1-"+hexOf(s.config)+".new-1"), 0o700); err != nil {
		t.Fatal(err)
	}
	r.handle(nil)
	if mustPull(t, images.Request{Name: name}); len(stored(t)) != 1 {
		t.Errorf("the cache has %q", stored(t))
	}
}

func TestLogins(t *testing.T) {
	home := isolate(t)
	r := newRegistry(t)
	name := r.push("1", newSample(t, "1"))
	r.handle(func(w http.ResponseWriter, request *http.Request, key string) bool {
		_, password, _ := request.BasicAuth()
		switch {
		case key == "token" && password == "right-secret":
			w.Write(encode(object{"token": "granted"}))
		case request.Header.Get("Authorization") == "Bearer granted":
			return false
		default:
			w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+r.host+`/token",service="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		}
		return true
	})
	login := func(password string) object {
		auth := base64.StdEncoding.EncodeToString([]byte("ann:" + password))
		return object{"auths": object{r.host: object{"auth": auth}}}
	}
	t.Setenv("PATH", home)
	write(t, filepath.Join(home, "docker-credential-mock"),
		[]byte("#!/bin/sh\nread -r host\necho '{\"Username\": \"ann\", \"Secret\": \"right-secret\"}'\n"))
	for _, test := range []struct {
		settings object
		want     string
	}{
		{object{}, "has no such repository (HTTP 401); check the name, or run: docker login " + r.host},
		{login("wrong-secret"), "refused the login"},
		{object{"credsStore": "absent"}, "docker-credential-absent"},
		{login("right-secret"), "<nil>"},
		{object{"credHelpers": object{r.host: "mock"}}, "<nil>"},
	} {
		write(t, filepath.Join(home, "config.json"), encode(test.settings))
		_, err := pull(t, images.Request{Name: name})
		if wantError(t, err, test.want); bytes.Contains(fmt.Append(nil, err), []byte("-secret")) {
			t.Error("the error shows the password")
		}
	}
	wantVersion(t, name, "1")
}

func TestLocalStore(t *testing.T) {
	isolate(t)
	r, local := newRegistry(t), newSample(t, "local")
	name := r.push("1", newSample(t, "remote"))
	archive := tarOf(saved(map[string]*sample{"": local}))
	mockStore(t, name, local, archive)
	if _, err := images.Find(name, puller); err != nil {
		t.Fatal(err)
	}
	wantVersion(t, name, "remote") // a test by itself asks no store
	if p := mustPull(t, images.Request{Name: name}); p.Digest != imagetest.Digest(local.manifest) {
		t.Errorf("the digest %s is not the one that the store has from the registry", p.Digest)
	}
	wantVersion(t, name, "local")
	wantVersion(t, mustPull(t, images.Request{Name: r.push("2", newSample(t, "2"))}).Name, "2")

	isolate(t)
	mockStore(t, name, local, archive)
	t.Setenv(images.PullVariable, "missing")
	byID := images.Pinned(name, imagetest.Digest(local.config))
	if _, err := images.Find(byID, puller); err != nil {
		t.Fatal(err)
	}
	wantVersion(t, byID, "local")
}

func TestBrokenStoreGivesWay(t *testing.T) {
	isolate(t)
	r, local := newRegistry(t), newSample(t, "local")
	name := r.host + "/team/api:1"
	files := layout(map[string]*sample{"": local})
	files["blobs/sha256/"+hexOf(local.packed[1])] = flipped(local.packed[1], 2000)
	mockStore(t, name, local, tarOf(files))
	_, err := pull(t, images.Request{Name: name})
	wantError(t, err, "has no such image", "was tried first: layer 2 of 2 is damaged")
	mustPull(t, images.Request{Name: r.push("1", newSample(t, "remote"))})
	wantVersion(t, name, "remote")
}

func TestArchives(t *testing.T) {
	for format, files := range map[string]func(map[string]*sample) map[string][]byte{"save": saved, "oci": layout} {
		t.Run(format, func(t *testing.T) {
			file := filepath.Join(isolate(t), "images.tar")
			one, two := newSample(t, "1"), newSample(t, "2")
			both := tarOf(files(map[string]*sample{"docker.io/library/one:latest": one, "team/two:2": two}))
			write(t, file, both)
			if mustPull(t, images.Request{Archive: file, Name: "team/two:2"}); images.Cached("one") {
				t.Error("an image was stored that nobody asked for")
			}
			_, err := pull(t, images.Request{Archive: file, Name: "three"})
			wantError(t, err, "the archive has docker.io/library/one:latest, team/two:2")
			mustPull(t, images.Request{Archive: write(t, file, gzipped(both))})
			wantVersion(t, "one", "1")
			wantVersion(t, "docker.io/team/two:2", "2")

			write(t, file, tarOf(files(map[string]*sample{"": newSample(t, "3")})))
			_, err = pull(t, images.Request{Archive: file})
			wantError(t, err, "gives its image no name")
			_, err = pull(t, images.Request{Archive: file, Name: images.Pinned("three", imagetest.Digest(nil))})
			wantError(t, err, "has the digest", "not "+imagetest.Digest(nil))
			mustPull(t, images.Request{Archive: file, Name: "three"})
			wantVersion(t, "three", "3")

			for want, data := range map[string][]byte{
				"the archive is damaged":  both[:1500],
				"(unexpected EOF)":        gzipped(both)[:200],
				"not docker export":       one.layers[0],
				"built for linux/riscv64": tarOf(files(map[string]*sample{"a:1": newSample(t, "4").forCPU("riscv64")})),
			} {
				_, err = pull(t, images.Request{Archive: write(t, file, data)})
				wantError(t, err, want)
			}
		})
	}
}

func TestDamagedEntriesCountAsMissing(t *testing.T) {
	for _, test := range []struct {
		file    string
		damaged []byte // nil removes the file
	}{{"list", nil}, {"list", []byte("x")}, {"config.json", []byte("{}")}, {"files", nil}, {"files/1", nil}} {
		isolate(t)
		name := newRegistry(t).push("1", newSample(t, "1"))
		digest := mustPull(t, images.Request{Name: name}).Digest
		file := filepath.Join(stored(t)[0], test.file)
		if os.RemoveAll(file); test.damaged != nil {
			write(t, file, test.damaged)
		}
		_, err := images.Find(name, nil)
		if wantError(t, err, "a damaged copy", "terrella pull"); !errors.Is(err, images.ErrMissing) {
			t.Errorf("without %s the image is not missing", test.file)
		}
		if _, err := images.Find(name, puller); err != nil {
			t.Fatal(err)
		}
		wantVersion(t, images.Pinned(name, digest), "1")
	}
}

func TestPullRepairsContents(t *testing.T) {
	isolate(t)
	name := newRegistry(t).push("1", newSample(t, "1"))
	for _, contents := range []string{"2", "longer"} {
		p := mustPull(t, images.Request{Name: name})
		write(t, p.Path(p.Files[1]), []byte(contents))
		if len(contents) > 1 {
			_, err := p.Open(p.Files[1])
			wantError(t, err, `"/version"`, "is damaged; run terrella pull")
		}
		if !mustPull(t, images.Request{Name: name}).Unpacked {
			t.Errorf("the contents %q went unnoticed", contents)
		}
		wantVersion(t, name, "1")
	}
}
