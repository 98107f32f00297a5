package main

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/web"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// TestObjects: an exported album has all photos that were in it when it was asked for.
//
// With OBJECTS_BUG=1 the export takes what the index knows.
func TestObjects(t *testing.T) {
	sim.Config{Runs: planted.Worlds()}.Test(t, world(os.Getenv("OBJECTS_BUG") != ""))
}

// TestFix runs one world of TestObjects on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestObjects", "OBJECTS_BUG=1") }

// TestLaggingIndex is TestObjects with the mistake. Its worlds have to find it.
func TestLaggingIndex(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

func world(trust bool) func(*sim.World) {
	return func(w *sim.World) {
		if err := w.Net().SetLinks(simnet.Link{Latency: simnet.Constant(5 * time.Millisecond)}); err != nil {
			w.Fatal(err)
		}
		w.Program("store", main, "-listen=:80", "store")
		w.Program("index", main, "-listen=:80", "-store=http://store", "index")
		w.Program("export", main, "-listen=:80", "-store=http://store", "-index=http://index",
			fmt.Sprint("-trust=", trust), "export")
		visit := func(ctx context.Context, album string, photos int) error {
			err := fill(ctx, "http://store/photos/"+album, "http://export/albums/"+album, photos)
			if errors.Is(err, errLost) {
				w.Fatal(err)
			}
			return err
		}
		for range 2 {
			w.Client(func(ctx context.Context, n *sim.Node) {
				for i := 0; ctx.Err() == nil; i++ {
					visit(ctx, fmt.Sprint(n.Name(), "-", i), sim.Draw(w, rapid.IntRange(1, 4), "photos"))
					time.Sleep(500 * time.Millisecond)
				}
			})
		}
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		visits := make(chan error)
		w.Node("late", func(ctx context.Context, _ *sim.Node) error {
			for i := 0; ; i++ {
				visits <- visit(ctx, fmt.Sprint("late-", i), 3)
			}
		})
		w.Eventually(time.Minute, "albums are exported again", func() error { return <-visits })
	}
}

var photo = bytes.Repeat([]byte("photo"), 1000)

var errLost = errors.New("the export is not what was stored")

// fill puts photos into an album and exports it. It returns errLost if one of them is missing or damaged.
func fill(ctx context.Context, store, export string, photos int) error {
	for i := range photos {
		if _, err := ask(ctx, http.MethodPut, fmt.Sprint(store, "/", i, ".jpg"), photo); err != nil {
			return err
		}
	}
	body, err := ask(ctx, http.MethodGet, export, nil)
	if err != nil {
		return err
	}
	z, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	if err != nil {
		return err
	}
	for i := range photos {
		f, err := z.Open(fmt.Sprint(i, ".jpg"))
		if err != nil {
			return fmt.Errorf("%w: %s has %d photos of %d", errLost, export, len(z.File), photos)
		}
		if data, err := io.ReadAll(f); err != nil || !bytes.Equal(data, photo) {
			return fmt.Errorf("%w: %d.jpg of %s is damaged, %v", errLost, i, export, err)
		}
	}
	return nil
}

func ask(ctx context.Context, method, url string, body []byte) ([]byte, error) {
	answer, err := web.Ask(ctx, 5*time.Second, method, url, string(body))
	return []byte(answer), err
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	dir, addresses := t.TempDir(), loopback.Addresses(t, 3)
	urls := loopback.URLs(addresses)
	for i, what := range []string{"store", "index", "export"} {
		loopback.Start(t, run, "-listen="+addresses[i], "-data="+dir, "-store="+urls[0], "-index="+urls[1], what)
	}
	loopback.Await(t, func() bool {
		err := fill(t.Context(), urls[0]+"/photos/summer", urls[2]+"/albums/summer", 3)
		if errors.Is(err, errLost) {
			t.Error(err)
		}
		return err == nil
	})
}

// symptom is the failure that TestLaggingIndex expects.
const symptom = `^the export is not what was stored: \S+ has \d+ photos of \d+`
