// Package ownimage has a service that runs on an image of its own, with today's source in the place of the image's
// binary.
package ownimage

import (
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

// install adds an image whose command and page are older than those of the repository.
func install(t *testing.T) { installWith(t, "of the image", "app", "by the image") }

// installWith builds the server from its file, as many Dockerfiles do, so that its binary names no package.
func installWith(t *testing.T, page string, command ...string) {
	if runtime.GOOS != "linux" {
		t.Skip("images need Linux")
	}
	binary := filepath.Join(t.TempDir(), "app")
	build := exec.Command("go", "build", "-ldflags=-s -w -X main.origin=image", "-o", binary, "server/main.go")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	config := images.Config{
		User: "5", Env: []string{"COLOUR=blue"}, WorkingDir: "/srv", Cmd: command,
		Healthcheck: &images.Healthcheck{Test: []string{"CMD", "/srv/bin/app", "check"}},
	}
	imagetest.Install(t, "terrella.test/own", config, append(imagetest.Programs(t, "dash", "setpriv"),
		imagetest.File{Name: "bin", Target: "usr/bin"}, imagetest.File{Name: "usr/bin/sh", Target: "dash"},
		imagetest.File{Name: "srv/bin/app", From: binary}, imagetest.File{Name: "usr/bin/app", Target: "/srv/bin/app"},
		imagetest.File{Name: "srv/page.txt", Text: page})...)
}

func answers(w *sim.World, service, want string) {
	w.Eventually(5*time.Minute, service+" answers", func() error {
		client := http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
		r, err := client.Get("http://" + service + ":8080")
		if err != nil {
			return err
		}
		defer r.Body.Close()
		if got, _ := io.ReadAll(r.Body); string(got) != want {
			return fmt.Errorf("got %s; want %s", got, want)
		}
		return nil
	})
}

func TestSourceRunsOnTheImage(t *testing.T) {
	install(t)
	sim.Config{Runs: 4}.Test(t, func(w *sim.World) {
		stack := compose.Up(w, ".", compose.Images("direct"), compose.Restart(),
			compose.Before("direct", "sh", "-c", "true"),
			compose.Ignore("direct", "outdated image"), compose.Ignore("scripted", "outdated image"))
		check := func() {
			answers(w, "direct", `source ["by the image"] "of the image" blue uid 5`)
			answers(w, "scripted", `source ["scripted"] "generated\n" green uid 7`)
			w.Eventually(time.Minute, "all are healthy", stack.Healthy)
		}
		check()
		w.Inject(sim.Storm{})
		w.Run(10 * time.Second)
		w.Heal()
		if err := stack.Upgrade("", "direct", "scripted"); err != nil {
			w.Fatal(err)
		}
		check()
	})
}

func TestImageCanBeIgnored(t *testing.T) {
	install(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		compose.Up(w, ".", compose.Ignore("direct", "image"), compose.Skip("scripted"))
		answers(w, "direct", `source ["by the Dockerfile"] "of today"  uid 1000`)
	})
}

func planOfHere(t *testing.T) *stackplan.Plan {
	here, _ := filepath.Abs(".")
	plan, err := stackplan.Make(stackplan.Request{Dir: here, Files: []string{here}})
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestOutdatedImageIsRefused(t *testing.T) {
	install(t)
	problems := planOfHere(t).Problems
	i := slices.IndexFunc(problems, func(p stackplan.Problem) bool { return p.Service == "direct" })
	if i < 0 || !problems[i].Harms || !strings.Contains(problems[i].Text, "command") ||
		!strings.Contains(problems[i].Text, "page.txt") {
		t.Errorf("the problems are %+v; want one with the command and the page", problems)
	}
}

// The image lacks the Dockerfile, the compose file and the source, which "COPY . ." would bring along.
func TestImageWithTodaysFilesRuns(t *testing.T) {
	installWith(t, "of today", "/srv/bin/app", "by the Dockerfile")
	plan := planOfHere(t)
	if plan.Problems != nil {
		t.Fatalf("the problems are %+v", plan.Problems)
	}
	notes := plan.Services[0].Notes
	for _, want := range []string{"runs on the image terrella.test/own (sha256:", "./server as /srv/bin/app", "-X"} {
		if !slices.ContainsFunc(notes, func(note string) bool { return strings.Contains(note, want) }) {
			t.Errorf("no note has %q: %q", want, notes)
		}
	}
}
