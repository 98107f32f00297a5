package main

import (
	"archive/tar"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/google/go-containerregistry/pkg/authn"
)

// These tests open no connection: their network is a function. Package internal/build/images tests
// the whole program against servers on loopback.

const layer = "the only layer"

var (
	config = `{"os":"linux","architecture":"` + runtime.GOARCH +
		`","rootfs":{"diff_ids":["` + digestOf([]byte(layer)) + `"]}}`
	manifest = `{"schemaVersion":2,"config":` + describe(config, "") + `,"layers":[` +
		describe(layer, `,"urls":["https://foreign.invalid/layer"]`) + `]}`
)

func describe(blob, more string) string {
	return fmt.Sprintf(`{"digest":%q,"size":%d%s}`, digestOf([]byte(blob)), len(blob), more)
}

// serve plays a registry that has the image under every name.
func serve(w http.ResponseWriter, r *http.Request) {
	for _, blob := range []string{layer, config} {
		if path.Base(r.URL.Path) == digestOf([]byte(blob)) {
			io.WriteString(w, blob)
			return
		}
	}
	io.WriteString(w, manifest)
}

// A network has handlers by scheme and host, and notes all requests.
type network struct {
	servers map[string]http.HandlerFunc

	mu    sync.Mutex
	asked []string
}

func (n *network) RoundTrip(r *http.Request) (*http.Response, error) {
	user, _, _ := r.BasicAuth()
	n.mu.Lock()
	n.asked = append(n.asked, r.URL.String()+" "+user)
	n.mu.Unlock()
	handler := n.servers[r.URL.Scheme+"://"+r.URL.Host]
	if handler == nil {
		return nil, errors.New("nobody listens")
	}
	w := httptest.NewRecorder()
	handler(w, r)
	answer := w.Result()
	answer.Request = r
	return answer, nil
}

func (n *network) saw(text string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(n.asked, func(request string) bool { return strings.Contains(request, text) })
}

// hostAsUser logs in to each registry with its own name, which shows whose credentials a request has.
type hostAsUser struct{}

func (hostAsUser) Resolve(r authn.Resource) (authn.Authenticator, error) {
	return &authn.Basic{Username: r.RegistryStr(), Password: "secret"}, nil
}

// newPuller returns a puller without stores, and a function that sums up its frames.
func newPuller(t *testing.T, through http.RoundTripper) (*puller, func() string) {
	var frames bytes.Buffer
	p := &puller{
		sender: newSender(strings.NewReader(strings.Repeat("send\n", 10)), &frames),
		temp:   t.TempDir(), transport: through, keychain: hostAsUser{},
	}
	return p, func() string {
		var told []string
		for frames.Len() > 0 {
			header := frames.Next(5)
			switch payload := frames.Next(int(binary.BigEndian.Uint32(header[1:]))); header[0] {
			case frameOffer:
				var o offer
				json.Unmarshal(payload, &o)
				told = append(told, strings.Join(append(o.Names, "from", path.Base(o.Source)), " "))
			case frameData:
				told = append(told, string(payload))
			case frameLayerEnd, frameRetry:
				told = append(told, string(header[0]))
			}
		}
		return strings.Join(told, ", ")
	}
}

func TestMirrors(t *testing.T) {
	n := &network{servers: map[string]http.HandlerFunc{
		"https://index.docker.io": serve, "https://other.invalid": serve, "http://good.invalid": serve,
		"https://damaged.invalid": func(w http.ResponseWriter, r *http.Request) {
			if path.Base(r.URL.Path) == digestOf([]byte(layer)) {
				io.WriteString(w, strings.ToUpper(layer))
				return
			}
			serve(w, r)
		},
	}}
	for _, test := range []struct{ mirrors, image, want string }{
		{`"down.invalid", "http://good.invalid/hub/"`, "redis", "from good.invalid, the only layer, L"},
		{`"http://good.invalid"`, "other.invalid/a", "from other.invalid, the only layer, L"},
		{`"https://damaged.invalid"`, "redis",
			"from damaged.invalid, THE ONLY LAYER, R, from docker.io, the only layer, L"},
	} {
		file := filepath.Join(t.TempDir(), "daemon.json")
		if err := os.WriteFile(file, []byte(`{"registry-mirrors": [`+test.mirrors+`]}`), 0o644); err != nil {
			t.Fatal(err)
		}
		p, frames := newPuller(t, n)
		p.daemon = readDaemonSettings([]string{file + ".absent", file})
		if err, got := p.pull(t.Context(), test.image), frames(); err != nil || got != test.want {
			t.Errorf("with the mirrors %s: got %s and %v, want %s", test.mirrors, got, err, test.want)
		}
	}
	if !n.saw("http://good.invalid/v2/hub/library/redis/manifests/latest good.invalid") || n.saw("foreign.invalid") {
		t.Errorf("the requests were %q", n.asked)
	}
}

func TestPlainHTTPNeedsPermission(t *testing.T) {
	n := &network{servers: map[string]http.HandlerFunc{"http://10.1.2.3:5000": serve}}
	p, _ := newPuller(t, n)
	if err := p.pull(t.Context(), "10.1.2.3:5000/api"); err == nil || n.saw("http://") {
		t.Errorf("the error is %v, and the requests were %q", err, n.asked)
	}
	for _, entry := range []string{"10.1.2.3:5000", "10.1.0.0/16"} {
		p.daemon.Insecure = []string{entry}
		if err := p.pull(t.Context(), "10.1.2.3:5000/api"); err != nil {
			t.Errorf("with %s: %v", entry, err)
		}
	}
}

func TestNothingLeadsOffLoopback(t *testing.T) {
	redirect := func(part string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if strings.Contains(r.URL.Path, part) {
				http.Redirect(w, r, "https://elsewhere.invalid"+r.URL.Path, http.StatusTemporaryRedirect)
				return
			}
			serve(w, r)
		}
	}
	for way, handler := range map[string]http.HandlerFunc{
		"the first request": redirect("/v2/"), "a manifest": redirect("/manifests/"), "a blob": redirect("/blobs/"),
		"a token": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("WWW-Authenticate", `Bearer realm="https://elsewhere.invalid/token"`)
			w.WriteHeader(http.StatusUnauthorized)
		},
	} {
		n := &network{servers: map[string]http.HandlerFunc{"http://localhost:5000": handler}}
		p, _ := newPuller(t, loopbackOnly{n})
		err := p.pull(t.Context(), "localhost:5000/api")
		if !strings.Contains(fmt.Sprint(err), "refers to elsewhere.invalid") || n.saw("elsewhere") {
			t.Errorf("%s: the error is %v, and the requests were %q", way, err, n.asked)
		}
	}
	for address, allowed := range map[string]bool{"127.0.0.2:80": true, "[::1]:80": true, "192.0.2.1:80": false} {
		if err := controlLoopback("tcp", address, nil); (err == nil) != allowed {
			t.Errorf("%s: %v", address, err)
		}
	}
}

func TestVariablesReplaceTheUsualSockets(t *testing.T) {
	t.Setenv("DOCKER_HOST", "")
	t.Setenv("CONTAINER_HOST", "unix:///podman")
	if got := storeAddresses(); !slices.Equal(got, []string{"unix:///podman"}) {
		t.Errorf("the addresses are %q", got)
	}
}

func TestCurrentContextComesFirst(t *testing.T) {
	dir := t.TempDir()
	for name, value := range map[string]string{
		"DOCKER_HOST": "", "CONTAINER_HOST": "", "DOCKER_CONTEXT": "", "DOCKER_CONFIG": dir,
	} {
		t.Setenv(name, value)
	}
	meta := "contexts/meta/" + strings.TrimPrefix(digestOf([]byte("work")), "sha256:") + "/meta.json"
	err := os.CopyFS(dir, fstest.MapFS{
		"config.json": {Data: []byte(`{"currentContext": "work"}`)},
		meta:          {Data: []byte(`{"Endpoints": {"docker": {"Host": "unix:///of-work"}}}`)},
	})
	if got := storeAddresses(); err != nil || got[0] != "unix:///of-work" {
		t.Errorf("the addresses are %q, %v", got, err)
	}
	t.Setenv("DOCKER_CONTEXT", "default")
	if got := storeAddresses(); slices.Contains(got, "unix:///of-work") {
		t.Errorf("the addresses of the default context are %q", got)
	}
}

// layoutFiles is an OCI layout as containerd exports it. Its index lists an attestation and an absent platform too.
func layoutFiles() fstest.MapFS {
	index := `{"schemaVersion":2,"manifests":[` + strings.Join([]string{
		describe("absent", `,"platform":{"os":"unknown","architecture":"unknown"}`),
		describe("absent", `,"platform":{"os":"linux","architecture":"`+runtime.GOARCH+`","variant":"v3"}`),
		describe(manifest, `,"platform":{"os":"linux","architecture":"`+runtime.GOARCH+`"}`),
	}, ",") + `]}`
	names := `,"annotations":{"io.containerd.image.name":"docker.io/a/b:1","org.opencontainers.image.ref.name":"1"}`
	files := fstest.MapFS{"index.json": {Data: []byte(`{"manifests":[` + describe(index, names) + `]}`)}}
	for _, blob := range []string{index, manifest, config, layer} {
		files["blobs/"+strings.Replace(digestOf([]byte(blob)), ":", "/", 1)] = &fstest.MapFile{Data: []byte(blob)}
	}
	return files
}

func TestLayoutInADirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "layout")
	if err := os.CopyFS(dir, layoutFiles()); err != nil {
		t.Fatal(err)
	}
	p, frames := newPuller(t, nil)
	if err, got := p.fromArchive(dir, ""), frames(); err != nil || got != "docker.io/a/b:1 from layout, "+layer+", L" {
		t.Errorf("got %s and %v", got, err)
	}
}

// savedFiles is the output of docker save, with a layer that is a link to another.
func savedFiles() fstest.MapFS {
	return fstest.MapFS{
		"manifest.json": {Data: []byte(`[{"Config":"c.json","RepoTags":["a:1","a:2"],"Layers":["2/layer.tar"]}]`)},
		"c.json":        {Data: []byte(config)},
		"1/layer.tar":   {Data: []byte(layer)},
		"2/layer.tar":   {Data: []byte("../1/layer.tar"), Mode: os.ModeSymlink},
	}
}

func tarOf(t testing.TB, files fstest.MapFS) []byte {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	if err := errors.Join(w.AddFS(files), w.Close()); err != nil {
		t.Fatal(err)
	}
	return archive.Bytes()
}

func fromBytes(t *testing.T, archive []byte) (string, error) {
	p, frames := newPuller(t, nil)
	file := filepath.Join(p.temp, "images.tar")
	if err := os.WriteFile(file, archive, 0o644); err != nil {
		t.Fatal(err)
	}
	err := p.fromArchive(file, "")
	return frames(), err
}

func TestLinkedLayers(t *testing.T) {
	if got, err := fromBytes(t, tarOf(t, savedFiles())); err != nil || got != "a:1 a:2 from images.tar, "+layer+", L" {
		t.Errorf("got %s and %v", got, err)
	}
}

func FuzzArchive(f *testing.F) {
	f.Add(tarOf(f, savedFiles()))
	f.Add(tarOf(f, layoutFiles()))
	f.Fuzz(func(t *testing.T, archive []byte) {
		if got, err := fromBytes(t, archive); err == nil && got == "" {
			t.Error("there is neither an image nor an error")
		}
	})
}
