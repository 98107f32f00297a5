package images_test

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
)

func TestInstall(t *testing.T) {
	isolate(t)
	config := images.Config{
		User: "app", Env: []string{"A=1"}, Entrypoint: []string{"/entry"}, Cmd: []string{"serve"}, WorkingDir: "/data",
		StopSignal: "SIGINT", ExposedPorts: []string{"53/udp", "80/tcp"}, Volumes: []string{"/data", "/logs"},
		Healthcheck: &images.Healthcheck{Test: []string{"CMD", "true"}, Interval: time.Second, Retries: 2},
	}
	files := append(imagetest.Programs(t, "sh"), imagetest.File{Name: "etc/motd", Text: "hello", UID: 7, Mode: 0o600})
	for range 2 {
		imagetest.Install(t, "test/shell", config, files...)
	}
	image, err := images.Find("test/shell:latest", nil)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(image.Config, config) || image.Digest != image.ID || len(stored(t)) != 1 {
		t.Errorf("the image is %+v, and the cache has %q", image, stored(t))
	}
	at := func(name string) images.File {
		return image.Files[slices.IndexFunc(image.Files, func(f images.File) bool { return f.Name == name })]
	}
	if motd, sh := at("etc/motd"), at("usr/bin/sh"); motd.UID != 7 || motd.Mode != 0o600 || sh.Mode != 0o755 {
		t.Errorf("the files are %+v and %+v", motd, sh)
	}
	if info, err := os.Stat(image.Path(at("etc/motd"))); err != nil || info.Mode()&0o222 != 0 {
		t.Errorf("the contents are missing or writable: %v, %v", info, err)
	}
}

func TestNames(t *testing.T) {
	digest := imagetest.Digest(nil)
	for name, want := range map[string]string{
		"redis":                           "redis",
		"redis:7":                         "redis",
		"index.docker.io/library/redis:7": "redis",
		"docker.io/bitnami/redis":         "bitnami/redis",
		"docker.io/library/a/b":           "library/a/b",
		"docker.io/example.com/a":         "docker.io/example.com/a",
		"localhost/a":                     "localhost/a",
		"[::1]:5000/a/b:c@" + digest:      "[::1]:5000/a/b",
	} {
		if got := images.Pinned(name, digest); got != want+"@"+digest {
			t.Errorf("%s is pinned as %s", name, got)
		}
	}
	for _, name := range []string{
		"", "Redis", "redis:", "redis:a b", "redis@sha256:12", "../redis", "a//b", "http://example.com/a", "-x",
		"redis:" + strings.Repeat("7", 129),
	} {
		if images.CheckName(name) == nil {
			t.Errorf("%q counts as valid", name)
		}
	}
}
