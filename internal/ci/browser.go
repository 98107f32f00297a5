package main

import (
	"fmt"
	"io"
	"os/exec"
)

// browserModule holds the tests that look at pages in a browser.
const browserModule = "internal/report/viewer/browsertest"

// needBrowser sees to it that there is a Chromium. On a machine without one it takes Debian's
// smallest package of it.
func needBrowser(w io.Writer) error {
	for _, name := range []string{"chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"} {
		if _, err := exec.LookPath(name); err == nil {
			return nil
		}
	}
	if err := aptInstall(w, "chromium-headless-shell", "fonts-dejavu-core"); err != nil {
		return fmt.Errorf("no Chromium on the path, and the tests in %s need one: %w", browserModule, err)
	}
	return nil
}
