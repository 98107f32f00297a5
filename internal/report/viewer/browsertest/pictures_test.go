package browsertest

import (
	"bytes"
	"encoding/binary"
	"flag"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

var writePictures = flag.Bool("pictures", false, "make the pictures of the manual anew, and run no other test")

const root = "../../../.."

// A picture is a screenshot in docs/pictures, of one view of an HTML report.
type picture struct {
	name, view    string // the view is the fragment of the address
	text          string // a selector of the elements whose text is compared
	width, height int64
}

// illustrated are the failures that the manual shows: examples with their planted bugs.
var illustrated = []struct {
	example, bug, test string
	pictures           []picture
}{
	{"register", "REGISTER_BUG", "TestRegister", []picture{
		{"register.png", "", "#head, nav, #told", 1400, 620},
		{"events.png", "#screen=events", "#head, nav, #panel", 1400, 760},
	}},
	{"outbox", "OUTBOX_BUG", "TestOutbox", []picture{{"lost.png", "", "#head, nav, #told", 1100, 440}}},
}

// Each picture carries the text that it shows, so it can't go stale unnoticed: this test runs the example again,
// and compares that text with today's.
func TestPictures(t *testing.T) {
	var known []string
	for i, failure := range illustrated {
		t.Run(failure.example, func(t *testing.T) {
			if i > 0 && testing.Short() {
				t.Skip("long: the README's picture has been compared; this one needs another failure explained")
			}
			address := failingReport(t, filepath.Join(root, "examples", failure.example), failure.bug, failure.test)
			for _, p := range failure.pictures {
				p.check(t, address)
			}
		})
		for _, p := range failure.pictures {
			known = append(known, p.name)
		}
	}
	// The search for this failure takes minutes, so its picture is made from a stored run.
	cluster := picture{"cluster.png", "#screen=events", "#head, nav, #panel", 1400, 760}
	known = append(known, cluster.name)
	t.Run("hashiraft", func(t *testing.T) {
		if testing.Short() {
			t.Skip("long: the README's picture has been compared")
		}
		cluster.check(t, reportOf(t, recorded(t, "leaders")))
	})
	files, err := os.ReadDir(filepath.Join(root, "docs", "pictures"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if !slices.Contains(known, f.Name()) {
			t.Errorf("docs/pictures/%s is made from no run", f.Name())
		}
	}
}

// failingReport runs a test with its bug, and returns the address of the HTML report of the minimized failure.
func failingReport(t *testing.T, dir, bug, test string) string {
	tc, err := toolchain.In(dir)
	if err != nil {
		t.Fatal(err)
	}
	temp := t.TempDir()
	fail := func(leaves string, flags ...string) string {
		cmd := tc.Go(dir, append([]string{"test", "-vet=off", "-run=^" + test + "$", "-sim.dir=" + temp}, flags...)...)
		cmd.Env = append(cmd.Env, bug+"=1")
		out, err := cmd.CombinedOutput()
		files, _ := filepath.Glob(filepath.Join(temp, leaves))
		if err == nil || len(files) != 1 {
			t.Fatalf("go test has left %d files %s (%v):\n%s", len(files), leaves, err, out)
		}
		return files[0]
	}
	failure := fail(test+"/*.json", "-sim.runs=300")
	report := fail("run.html", "-sim.replay="+failure, "-sim.trace="+filepath.Join(temp, "run.html"))
	return "file://" + filepath.ToSlash(report)
}

func (p picture) check(t *testing.T, address string) {
	page, err := browser.Tab()
	if err != nil {
		t.Fatal(err)
	}
	defer page.Close()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", p.name, err)
		}
	}
	must(page.Size(p.width, p.height))
	must(page.Go(address + p.view))
	must(page.Settle())
	now, err := Eval[string](page, `[...document.querySelectorAll("`+p.text+`")].map(e => e.innerText).join(" ")`)
	must(err)
	if now = strings.Join(strings.Fields(now), " "); now == "" || page.Problems() != "" {
		t.Fatalf("%s: the page shows %q, and complains of %q", p.name, now, page.Problems())
	}
	file := filepath.Join(root, "docs", "pictures", p.name)
	if *writePictures {
		png, err := page.Screenshot()
		must(err)
		must(os.WriteFile(file, withText(png, now), 0o666))
	}
	png, err := os.ReadFile(file)
	must(err)
	if shown := textIn(png); shown != now {
		t.Errorf("docs/pictures/%s is stale; run go test -C internal/report/viewer/browsertest -pictures\nit shows: %s\ntoday:    %s",
			p.name, shown, now)
	}
}

// description begins a PNG chunk with an uncompressed text in UTF-8; see "iTXt" in the PNG specification.
const description = "iTXtDescription\x00\x00\x00\x00\x00"

// withText returns a PNG file with a description before its last chunk.
func withText(png []byte, text string) []byte {
	const lastChunk, chunkType = 12, 4
	chunk := []byte(description + text)
	length := binary.BigEndian.AppendUint32(nil, uint32(len(chunk)-chunkType))
	chunk = binary.BigEndian.AppendUint32(chunk, crc32.ChecksumIEEE(chunk))
	return slices.Insert(png, len(png)-lastChunk, append(length, chunk...)...)
}

// textIn returns what withText has put into a PNG file, or "".
func textIn(png []byte) string {
	const checksumAndLastChunk = 4 + 12
	_, text, _ := bytes.Cut(png, []byte(description))
	return string(text[:max(0, len(text)-checksumAndLastChunk)])
}
