package browsertest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/chromedp"
)

const failingTest = `package e2e

import (
	"testing"

	"github.com/terrella-go/terrella/sim"
)

func TestShop(t *testing.T) {
	sim.Test(t, func(w *sim.World) { w.Error("the shop is closed") })
}
`

// The page of terrella replay has a command that repeats the failure after the checkout has moved elsewhere.
func TestTheCopiedCommandWorksInAnotherCheckout(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds the command and a test")
	}
	terrella, err := filepath.Abs(root)
	must(t, err)
	temp := t.TempDir()
	mine, theirs := filepath.Join(temp, "mine"), filepath.Join(temp, "theirs")
	run := func(dir, command string, want ...string) {
		t.Helper()
		cmd := exec.Command("sh", "-c", command)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if (err != nil) != (want != nil) || want != nil && !strings.Contains(string(out), want[0]) {
			t.Fatalf("%s ends with %v; want %q:\n%s", command, err, want, out)
		}
	}
	module := fmt.Sprintf("module example.com/shop\n\ngo 1.27.0\n\nreplace github.com/terrella-go/terrella => %q\n",
		terrella)
	must(t, os.MkdirAll(filepath.Join(mine, "e2e"), 0o777))
	must(t, os.WriteFile(filepath.Join(mine, "go.mod"), []byte(module), 0o666))
	must(t, os.WriteFile(filepath.Join(mine, "e2e", "shop_test.go"), []byte(failingTest), 0o666))
	run(terrella, fmt.Sprintf("go build -o '%s' ./cmd/terrella", filepath.Join(temp, "terrella")))
	run(mine, "git init -q && go mod tidy")
	run(mine, "../terrella test ./e2e", "the shop is closed")
	run(mine, "../terrella replay e2e/testdata/sim/TestShop/*.json --page ../run.html", "open the page")

	p := visit(t, "file://"+filepath.ToSlash(filepath.Join(temp, "run.html")))
	must(t, chromedp.Do(p.ctx, chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		for _, name := range []string{"clipboard-read", "clipboard-write"} {
			permission := &cdpbrowser.PermissionDescriptor{Name: name}
			grant := cdpbrowser.SetPermissionParams{Permission: permission, Setting: "granted"}
			if _, err := cdp.Call(ctx, target, cdpbrowser.SetPermission, grant); err != nil {
				return err
			}
		}
		return nil
	})))
	p.click("button", "Copy the command")
	p.sees("header", "Copied")
	command := eval[string](t, p.Page, `navigator.clipboard.readText()`)
	must(t, os.Rename(mine, theirs))
	if !strings.Contains(command, "-sim.replay=") {
		t.Fatalf("the command %q names no failure file", command)
	}
	run(theirs, command, "failed again")
}
