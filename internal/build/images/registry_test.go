package images_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
)

var puller = sync.OnceValues(func() (string, error) {
	dir, err := filepath.Abs(path.Base(images.Puller))
	if err != nil {
		return "", err
	}
	return link.Build{Dir: ".", Go: func(dir string, args ...string) *exec.Cmd {
		cmd := exec.Command("go", args...)
		cmd.Dir = dir
		return cmd
	}}.Tool(dir)
})

// isolate gives a test an empty cache, and hides the machine's Docker, its settings and its credentials. It returns
// the directory of Docker's settings. Tests name only registries of their own, so no pull can fall back to another.
func isolate(t *testing.T) string {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("the mocks need Unix")
	}
	if _, err := puller(); err != nil { // first, so that the binary stays in the real cache
		t.Fatal(err)
	}
	home := t.TempDir()
	for _, name := range []string{"HOME", "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "XDG_RUNTIME_DIR", "DOCKER_CONFIG"} {
		t.Setenv(name, home)
	}
	for _, name := range []string{
		images.PullVariable, cache.LimitVariable, "CONTAINER_HOST", "DOCKER_AUTH_CONFIG", "REGISTRY_AUTH_FILE",
	} {
		t.Setenv(name, "")
	}
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(home, "none.sock"))
	write(t, filepath.Join(home, "config.json"), []byte("{}"))
	write(t, filepath.Join(home, "daemon.json"), []byte("{}"))
	return home
}

func write(t *testing.T, name string, data []byte) string {
	t.Helper()
	_ = os.Remove(name) // it may be read-only
	if err := os.WriteFile(name, data, 0o755); err != nil {
		t.Fatal(err)
	}
	return name
}

type object = map[string]any

func encode(v any) []byte {
	data, _ := json.Marshal(v)
	return data
}

func gzipped(data []byte) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write(data)
	w.Close()
	return packed.Bytes()
}

// zstandard returns a Zstandard frame with one raw block, which holds up to 128 KiB.
func zstandard(data []byte) []byte {
	block := len(data)<<3 | 1
	return append([]byte{0x28, 0xb5, 0x2f, 0xfd, 0, 7 << 3, byte(block), byte(block >> 8), byte(block >> 16)}, data...)
}

// A sample is an image of two layers. In the end it has one file, /version.
type sample struct {
	config, manifest []byte
	layers, packed   [][]byte
}

func newSample(t *testing.T, version string) *sample {
	s := &sample{layers: [][]byte{
		imagetest.Layer(t, imagetest.File{Name: "old", Text: strings.Repeat("old", 1000)}),
		imagetest.Layer(t, imagetest.File{Name: ".wh.old"}, imagetest.File{Name: "version", Text: version}),
	}}
	s.config = imagetest.Configuration(t, images.Config{Cmd: []string{version}}, s.layers...)
	s.packed = [][]byte{gzipped(s.layers[0]), zstandard(s.layers[1])}
	return s.seal()
}

func descriptor(kind string, data []byte) object {
	return object{"mediaType": "application/vnd.oci.image." + kind, "digest": imagetest.Digest(data), "size": len(data)}
}

// seal writes the manifest for the sample as it is now.
func (s *sample) seal() *sample {
	s.manifest = encode(object{"schemaVersion": 2, "config": descriptor("config.v1+json", s.config), "layers": []object{
		descriptor("layer.v1.tar+gzip", s.packed[0]), descriptor("layer.v1.tar+zstd", s.packed[1]),
	}})
	return s
}

func (s *sample) forCPU(architecture string) *sample {
	s.config = bytes.Replace(s.config, []byte(runtime.GOARCH), []byte(architecture), 1)
	return s.seal()
}

func (s *sample) blobs() [][]byte { return append([][]byte{s.config, s.manifest}, s.packed...) }

// index returns an index of samples by their CPUs.
func index(samples map[string]*sample) []byte {
	var entries []object
	for _, architecture := range slices.Backward(slices.Sorted(maps.Keys(samples))) {
		d := descriptor("manifest.v1+json", samples[architecture].manifest)
		d["platform"] = object{"os": "linux", "architecture": architecture}
		entries = append(entries, d)
	}
	return encode(object{"schemaVersion": 2, "manifests": entries})
}

// A registry serves the same tags and blobs for every repository.
type registry struct {
	host string

	mu      sync.Mutex
	content map[string][]byte
	asked   map[string]int
	// intercept may answer a request for a tag or a digest in the registry's place.
	intercept func(w http.ResponseWriter, r *http.Request, key string) bool
}

func newRegistry(t *testing.T) *registry {
	r := &registry{content: map[string][]byte{"v2": []byte("{}")}, asked: make(map[string]int)}
	server := httptest.NewServer(r)
	t.Cleanup(server.Close)
	r.host = server.Listener.Addr().String()
	return r
}

func (r *registry) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	key := path.Base(request.URL.Path)
	r.mu.Lock()
	r.asked[key]++
	data, ok := r.content[key]
	intercept := r.intercept
	r.mu.Unlock()
	switch {
	case intercept != nil && intercept(w, request, key):
	case !ok:
		http.NotFound(w, request)
	default:
		w.Header().Set("Content-Length", strconv.Itoa(len(data)))
		w.Write(data)
	}
}

func (r *registry) set(key string, data []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.content[key] = data
}

func (r *registry) handle(intercept func(w http.ResponseWriter, r *http.Request, key string) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.intercept = intercept
}

func (r *registry) requests(blob []byte) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.asked[imagetest.Digest(blob)]
}

// push gives a sample a tag, and returns its name.
func (r *registry) push(tag string, s *sample) string {
	for _, blob := range s.blobs() {
		r.set(imagetest.Digest(blob), blob)
	}
	r.set(tag, s.manifest)
	return r.host + "/team/api:" + tag
}

func tarOf(files map[string][]byte) []byte {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		w.WriteHeader(&tar.Header{Name: name, Size: int64(len(files[name])), Mode: 0o644})
		w.Write(files[name])
	}
	w.Close()
	return archive.Bytes()
}

func hexOf(data []byte) string { return strings.TrimPrefix(imagetest.Digest(data), "sha256:") }

// saved returns the files that docker save wrote before it used OCI's layout. A name may be empty.
func saved(samples map[string]*sample) map[string][]byte {
	files := make(map[string][]byte)
	var manifest []object
	for _, name := range slices.Sorted(maps.Keys(samples)) {
		s := samples[name]
		var layers []string
		for _, layer := range s.layers {
			layers = append(layers, hexOf(layer)+"/layer.tar")
			files[hexOf(layer)+"/layer.tar"] = layer
		}
		files[hexOf(s.config)+".json"] = s.config
		manifest = append(manifest,
			object{"Config": hexOf(s.config) + ".json", "RepoTags": strings.Fields(name), "Layers": layers})
	}
	files["manifest.json"] = encode(manifest)
	return files
}

// layout returns the files of an OCI image layout.
func layout(samples map[string]*sample) map[string][]byte {
	files := map[string][]byte{"oci-layout": []byte(`{"imageLayoutVersion":"1.0.0"}`)}
	var entries []object
	for _, name := range slices.Sorted(maps.Keys(samples)) {
		for _, blob := range samples[name].blobs() {
			files["blobs/sha256/"+hexOf(blob)] = blob
		}
		d := descriptor("manifest.v1+json", samples[name].manifest)
		d["annotations"] = object{"org.opencontainers.image.ref.name": name}
		entries = append(entries, d)
	}
	files["index.json"] = encode(object{"schemaVersion": 2, "manifests": entries})
	return files
}

// mockStore plays Docker with one image, which it exports as the given archive, and points DOCKER_HOST at itself.
func mockStore(t *testing.T, name string, s *sample, archive []byte) {
	dir, err := os.MkdirTemp("", "store") // the name of a socket must be short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	l, err := net.Listen("unix", filepath.Join(dir, "s"))
	if err != nil {
		t.Fatal(err)
	}
	id := imagetest.Digest(s.config)
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Method + " " + r.URL.Path {
		case "GET /images/" + name + "/json", "GET /images/" + id + "/json":
			w.Write(encode(object{"Id": id, "RepoDigests": []string{
				"other/name@" + imagetest.Digest(nil), images.Pinned(name, imagetest.Digest(s.manifest)),
			}}))
		case "GET /images/" + id + "/get":
			w.Write(archive)
		default:
			http.NotFound(w, r)
		}
	})}
	go server.Serve(l)
	t.Cleanup(func() { server.Close() })
	t.Setenv("DOCKER_HOST", "unix://"+l.Addr().String())
}

func pull(t *testing.T, req images.Request) ([]images.Pulled, error) {
	binary, _ := puller() // isolate has checked it
	return images.Pull(t.Context(), binary, req)
}

func mustPull(t *testing.T, req images.Request) images.Pulled {
	t.Helper()
	pulled, err := pull(t, req)
	if err != nil {
		t.Fatal(err)
	}
	return pulled[0]
}

// wantVersion checks that the cache has a version of the sample under a name.
func wantVersion(t *testing.T, name, version string) *images.Image {
	t.Helper()
	image, err := images.Find(name, nil)
	if err != nil {
		t.Fatal(err)
	}
	if len(image.Files) != 2 || image.Files[1].Name != "version" {
		t.Fatalf("%s has the files %v", name, image.Files)
	}
	f, err := image.Open(image.Files[1])
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if text, _ := io.ReadAll(f); string(text) != version || image.Config.Cmd[0] != version {
		t.Errorf("%s has the version %q and the command %q, want %q", name, text, image.Config.Cmd, version)
	}
	return image
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	t.Log(err)
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(err), part) {
			t.Errorf("the error does not say %q", part)
		}
	}
}

// stored returns the paths of the cache's images, and of what is unfinished.
func stored(t *testing.T) []string {
	root, err := cache.Root()
	if err != nil {
		t.Fatal(err)
	}
	entries, _ := filepath.Glob(filepath.Join(root, cache.Images, "[^t]*"))
	return entries
}
