package browsertest

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/viewer"
)

var (
	writePictures = flag.Bool("pictures", false, "make the pictures of the documentation, and run no test")
	onlyTrails    = flag.Bool("trails", false, "with -pictures: make only those of followed values")
)

// pictures are the failures that the documentation shows: examples with a planted bug.
var pictures = []struct{ example, bug, test string }{
	{"register", "REGISTER_BUG", "TestRegister"},
	{"twophase", "TWOPHASE_BUG", "TestTwoPhase"},
	{"queue", "QUEUE_BUG", "TestQueue"},
	{"lease", "LEASE_BUG", "TestLease"},
}

// sizes are those of the pictures, by what their names end with.
var sizes = []struct {
	name string
	w, h int64
}{{"", 1600, 1000}, {"-small", 1000, 700}}

// takePictures runs each planted bug until it fails, opens the page that the failing test leaves,
// and takes its pictures. The last one shows all events of a run.
func takePictures(b *Browser) error {
	root := filepath.Join("..", "..", "..")
	if err := takeTrails(b, filepath.Join(root, "docs", "pictures")); err != nil || *onlyTrails {
		return err
	}
	for _, p := range pictures {
		page, remove, err := failingPage(filepath.Join(root, "examples", p.example), p.bug, p.test)
		if err == nil {
			for _, s := range sizes {
				name := filepath.Join(root, "docs", "pictures", p.example+s.name+".png")
				if err = takePicture(b, page, name, s.w, s.h); err != nil {
					break
				}
			}
			remove()
		}
		if err != nil {
			return fmt.Errorf("%s: %w", p.example, err)
		}
	}
	return takeAllEvents(b, filepath.Join(root, "docs", "pictures", "hashiraft.png"))
}

// takeTrails takes a picture for each finding of package follow, from recorded failures.
func takeTrails(b *Browser, to string) error {
	dir, err := os.MkdirTemp("", "terrella-pictures-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	examples := map[string]string{"lost": "outbox", "doubled": "retriedcommit", "overwritten": "lostlock"}
	for finding, example := range examples {
		run, err := readExample(example)
		if err != nil {
			return err
		}
		page, err := WritePage(dir, example+".html", viewer.Named{Name: example, Run: run})
		if err == nil {
			err = takePicture(b, page, filepath.Join(to, finding+".png"), 1000, 440)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// failingPage runs a test with its bug, and returns the address of the page that it leaves.
func failingPage(dir, bug, test string) (page string, remove func(), err error) {
	out, err := os.MkdirTemp("", "terrella-pictures-")
	if err != nil {
		return "", nil, err
	}
	remove = func() { os.RemoveAll(out) }
	cmd := exec.Command("go", "test", "-count=1", "-run", "^"+test+"$", "-sim.runs=300", "-sim.dir=",
		"-artifacts", "-outputdir="+out)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), bug+"=1")
	text, err := cmd.CombinedOutput()
	pages, globErr := filepath.Glob(filepath.Join(out, "_artifacts", "*", "run.html"))
	if err == nil || globErr != nil || len(pages) != 1 {
		remove()
		return "", nil, fmt.Errorf("go test left %d pages of a failure (%v):\n%s", len(pages), err, text)
	}
	return "file://" + filepath.ToSlash(pages[0]), remove, nil
}

// takeAllEvents takes a picture of the page that shows all events, of a recorded run.
func takeAllEvents(b *Browser, name string) error {
	f, err := os.Open(filepath.Join("testdata", "hashiraft.trace"))
	if err != nil {
		return err
	}
	defer f.Close()
	run, err := trace.ReadRun(f)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "terrella-pictures-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	page, err := WritePage(dir, "run.html", viewer.Named{Name: "hashiraft", Run: run})
	if err != nil {
		return err
	}
	return takePicture(b, page+"#all", name, 1280, 800)
}

func takePicture(b *Browser, address, name string, w, h int64) error {
	page, err := b.Tab()
	if err != nil {
		return err
	}
	defer page.Close()
	if err := page.Size(w, h); err != nil {
		return err
	}
	if err := page.Go(address); err != nil {
		return err
	}
	if err := page.Settle(); err != nil {
		return err
	}
	if text := page.Problems(); text != "" {
		return fmt.Errorf("the page complains: %s", strings.TrimSpace(text))
	}
	png, err := page.Screenshot()
	if err != nil {
		return err
	}
	fmt.Printf("%s: %d KB\n", name, len(png)/1000)
	return os.WriteFile(name, png, 0o666)
}
