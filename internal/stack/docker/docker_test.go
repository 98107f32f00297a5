package docker

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/stack"
)

func TestRoutes(t *testing.T) {
	for call, want := range map[string]string{
		"GET /containers/json":                   "",
		"GET /containers/abc/json":               "abc",
		"GET /images/quay.io/team/db:1.2/json":   "quay.io/team/db:1.2",
		"DELETE /containers/abc":                 "abc",
		"GET /images/json":                       "refused",
		"POST /build":                            "refused",
		"GET /containers/abc/stats":              "refused",
		"DELETE /containers/abc/checkpoints/one": "refused",
	} {
		h, got := route(call)
		if want == "refused" {
			_, err := h(nil, nil)
			got, want = fmt.Sprint(err), "the call "+call+" of Docker's API is not simulated"
		}
		if got != want {
			t.Errorf("%s: got %q; want %q", call, got, want)
		}
	}
}

func TestSettingsThatAWorldLacksAreRefusedByName(t *testing.T) {
	for body, want := range map[string]string{
		`"OpenStdin": false, "HostConfig": {"ConsoleSize": [0, 0], "Devices": null, "Memory": 1000}`: "",

		`"OpenStdin": true`:                          "the setting OpenStdin of",
		`"HostConfig": {"VolumesFrom": ["db"]}`:      "HostConfig.VolumesFrom",
		`"HostConfig": {"Tomorrow": {"Depth": [1]}}`: "HostConfig.Tomorrow",
		`"HostConfig": {"NetworkMode": "host"}`:      "the network mode host",
	} {
		_, err := readConfig(&request{body: []byte(`{"Image": "db", ` + body + `}`)})
		var known *apiError
		refused := errors.As(err, &known) && known.refuses
		if want == "" && err != nil || want != "" && !(refused && strings.Contains(known.text, want)) {
			t.Errorf("%s: the error is %v; want %q", body, err, want)
		}
	}
}

func TestScriptOfAWaitingCommand(t *testing.T) {
	c := &container{image: &imageInfo{standIn: true}, config: &config{
		Entrypoint: words{"sh"}, Cmd: words{"-c", "while [ ! -f /start.sh ]; do sleep 0.1; done; bash /start.sh"},
	}}
	if !c.waits() {
		t.Error("the container does not wait for its script")
	}
	script := "#!/bin/sh\nexport A=x://y:1,z\nexport B='b'\nexport C=$(hostname)\nrun\n"
	if c.files = []stack.File{{Path: "/start.sh", Data: []byte(script)}}; c.waits() {
		t.Error("the container waits for a script that it has")
	}
	if diff := cmp.Diff([]string{"A=x://y:1,z", "B=b"}, c.exportsOf("/start.sh")); diff != "" {
		t.Error(diff)
	}
	if c.image.standIn = false; c.awaitedScript() != "" {
		t.Error("the command of a real image is read, and not run")
	}
}

func TestSettingsOfAWaitingEntryScript(t *testing.T) {
	const script = "#!/bin/sh\n# wait\nuntil grep -q \"# done\" /a.conf; do\n sleep 1\ndone\nexec /run.sh \"$@\"\n"
	c := &container{image: &imageInfo{standIn: true}, config: &config{Entrypoint: words{"/wait.sh"}}}
	for _, step := range []struct {
		file, text string
		waits      bool
	}{{"/wait.sh", script, true}, {"/a.conf", "a=1", true}, {"/a.conf", "a=2 # done", false}} {
		if c.files = append(c.files, stack.File{Path: step.file, Data: []byte(step.text)}); c.waits() != step.waits {
			t.Errorf("after %q in %s, waits is %v", step.text, step.file, !step.waits)
		}
	}
	if _, _, program := c.awaitedSettings(); program != "/run.sh" {
		t.Errorf("it then runs %q", program)
	}
	c.files[0].Data = []byte(strings.Replace(script, "exec", "rm /a.conf\nexec", 1))
	if _, _, program := c.awaitedSettings(); program != "" {
		t.Error("a script that does more than wait is left out")
	}
}

func FuzzRequest(f *testing.F) {
	f.Add(`{"Image": "db", "Cmd": "run", "ExposedPorts": {"1/udp": {}}, "HostConfig": {"Binds": ["/a:/b:ro", "/c"],
		"PublishAllPorts": true, "PortBindings": {"80": [{"HostPort": "8080"}]}}}`)
	f.Add(`{"Image": "db", "Entrypoint": "/entry"}`)
	f.Add(`{"label": {"a=b": true}, "name": ["^/db$"]}`)
	f.Fuzz(func(t *testing.T, text string) {
		route(text)
		if filters, err := readFilters(&request{query: url.Values{"filters": {text}}}, "id name label"); err == nil {
			filters.match("id", nil, "db")
		}
		config, err := readConfig(&request{body: []byte(text)})
		if err != nil {
			return
		}
		c := &container{config: config, image: &imageInfo{standIn: true}}
		c.files = []stack.File{{Path: "/entry", Data: []byte(text)}}
		c.mounts()
		if c.waits(); c.readPorts() != nil {
			return
		}
		for _, b := range c.wanted {
			if b.number < 1 || b.number > lastPort || b.published > lastPort || b.protocol != "tcp" {
				t.Errorf("it publishes %v at %d", b.port, b.published)
			}
		}
	})
}

var someFiles = []stack.File{
	{Path: "/conf", Mode: fs.ModeDir | 0o755},
	{Path: "/conf/a", Mode: 0o600, Data: []byte("text")},
	{Path: "/conf/b", Mode: fs.ModeSymlink | 0o777, Data: []byte("a")},
}

func TestArchivesKeepFiles(t *testing.T) {
	var archive bytes.Buffer
	compressed := gzip.NewWriter(&archive)
	pack(compressed, someFiles)
	compressed.Close()
	got, err := unpack(archive.Bytes(), "/")
	if diff := cmp.Diff(someFiles, got); diff != "" || err != nil {
		t.Error(diff, err)
	}
	if _, err := unpack(archive.Bytes()[:archive.Len()/2], "/"); err == nil {
		t.Error("half an archive is accepted")
	}
}

func FuzzArchive(f *testing.F) {
	var archive bytes.Buffer
	pack(&archive, append(someFiles, stack.File{Path: "/../../out"}))
	f.Add(archive.Bytes())
	f.Fuzz(func(t *testing.T, archive []byte) {
		files, _ := unpack(archive, "/in")
		for _, file := range files {
			if !strings.HasPrefix(path.Clean(file.Path)+"/", "/in/") {
				t.Errorf("%s lies outside of the directory", file.Path)
			}
		}
	})
}
