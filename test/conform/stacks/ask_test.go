package stacks

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

var fewWorlds = sim.Config{Runs: 4, AllowLeaks: true}

// worlds runs a few worlds.
func worlds(t *testing.T, fn func(*sim.World)) {
	t.Helper()
	fewWorlds.Test(t, fn)
}

// get returns the answer to a request on a new connection.
func get(url string) (string, error) {
	client := &http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	r, err := client.Get(url)
	if err != nil {
		return "", err
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	return string(body), err
}

// answers waits until a URL has an answer.
func answers(w *sim.World, url, want string) {
	w.Eventually(time.Minute, url+" answers", func() error {
		got, err := get(url)
		if err == nil && got != want {
			err = fmt.Errorf("got %q, want %q", got, want)
		}
		return err
	})
}

// fails runs the present test in another process, where its world must fail with some words.
func fails(t *testing.T, fn func(*sim.World), words ...string) {
	t.Helper()
	failsWith(t, fewWorlds, fn, words...)
}

func failsWith(t *testing.T, config sim.Config, fn func(*sim.World), words ...string) {
	t.Helper()
	if os.Getenv("STACKS_CHILD") != "" {
		config.Test(t, fn)
		return
	}
	out, err := runAgain(t)
	if err == nil {
		t.Fatalf("the world passes:\n%s", out)
	}
	contains(t, out, words...)
}

// says runs the present test in another process, where it must pass and print each of some texts once.
func says(t *testing.T, config sim.Config, fn func(*sim.World), texts ...string) {
	t.Helper()
	if os.Getenv("STACKS_CHILD") != "" {
		config.Test(t, fn)
		return
	}
	out, err := runAgain(t, "-test.v")
	if err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	for _, text := range texts {
		if n := strings.Count(out, text); n != 1 {
			t.Errorf("%q occurs %d times in:\n%s", text, n, out)
		}
	}
}

var linkProbe sync.Once

func runAgain(t *testing.T, flags ...string) (string, error) {
	// Only a process that the go command has started knows how to link a program. If this one has to, it starts again.
	linkProbe.Do(func() { oneWorld.Test(t, func(w *sim.World) { w.Main("probe", probe) }) })
	only := "-test.run=^" + strings.ReplaceAll(t.Name(), "/", "$/^") + "$"
	cmd := exec.Command(os.Args[0], append(flags, only, "-sim.dir=none", "-sim.shrinktime=0")...)
	cmd.Env = append(os.Environ(), "STACKS_CHILD=1")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func contains(t *testing.T, text string, words ...string) {
	t.Helper()
	for _, word := range words {
		if !strings.Contains(text, word) {
			t.Errorf("%q is not in:\n%s", word, text)
		}
	}
}
