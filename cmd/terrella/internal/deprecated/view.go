package deprecated

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/terrella-go/terrella/internal/base/orphans"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/viewer"
)

// A View holds the flags of the verb view.
type View struct {
	Output string // the page's file; empty means beside the first trace
	Event  int64  // at which the page opens; below 0 at none
	Query  string // with which the page opens
	Open   bool   // in a browser
}

// Page returns the page of one or two runs, which are named by their files.
func (v View) Page(runs []viewer.Named) ([]byte, error) {
	var shown []viewer.Named
	for _, r := range runs {
		if v.Event >= 0 && r.Run.At(uint64(v.Event)) == nil {
			return nil, usage("%s has no event %d: it holds %d events", r.Name, v.Event, len(r.Run.Events))
		}
		shown = append(shown, viewer.Named{Name: filepath.Base(r.Name), Run: r.Run})
	}
	var b bytes.Buffer
	err := viewer.Write(&b, shown...)
	return b.Bytes(), err
}

// Write writes the page of some traces to its file, and announces it.
func (v View) Write(to io.Writer, page []byte, traces []string) error {
	name := cmp.Or(v.Output, strings.TrimSuffix(traces[0], filepath.Ext(traces[0]))+".html")
	for _, t := range traces {
		if sameFile(name, t) {
			return usage("the page would replace the trace %s: name another file with --output", t)
		}
	}
	if err := wholefile.Write(name, page); err != nil {
		return fmt.Errorf("cannot write the page: %w; name another place with --output", err)
	}
	abs, err := filepath.Abs(name)
	if err != nil {
		return err
	}
	return v.Announce(to, (&url.URL{Scheme: "file", Path: filepath.ToSlash(abs)}).String())
}

// Announce prints the address of the page with what the flags add, and opens it if that is wanted.
func (v View) Announce(to io.Writer, address string) error {
	fragment := url.Values{}
	if v.Event >= 0 {
		fragment.Set("e", fmt.Sprint(v.Event))
	}
	if v.Query != "" {
		fragment.Set("q", v.Query)
	}
	if len(fragment) > 0 {
		address += "#" + fragment.Encode()
	}
	if _, err := fmt.Fprintln(to, address); err != nil || !v.Open {
		return err
	}
	var cmd *exec.Cmd
	switch runtime.GOOS {
	case "darwin":
		cmd = exec.Command("open", address)
	case "windows":
		cmd = exec.Command("rundll32", "url.dll,FileProtocolHandler", address)
	default:
		cmd = exec.Command("xdg-open", address)
	}
	cmd.Env = append(cmd.Environ(), orphans.Variable+"=") // the browser outlives the command
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("no browser could be opened: %w %s; open %s yourself", err, bytes.TrimSpace(out), address)
	}
	return nil
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}
