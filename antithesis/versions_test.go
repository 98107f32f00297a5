package antithesis

import (
	"os"
	"os/exec"
	"testing"
)

// Programs for each version of the SDK build and run, with the tag that the documentation names.
func TestVersions(t *testing.T) {
	// The go command repeats a test only if what the test itself has read is changed.
	for _, dir := range []string{"assert", "random", "testdata/sdk0.7", "testdata/sdk0.8", "testdata/sdk0.9"} {
		if _, err := os.ReadDir(dir); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range []struct{ program, tag, want string }{
		{"sdk0.7", "antithesis_before_0_8", "7\n0\n"},
		{"sdk0.8", "antithesis_before_0_9", "7\n0\n"},
		{"sdk0.9", "", "7 true\n0 false\n"},
	} {
		out, err := exec.Command("go", "run", "-tags="+test.tag, "./testdata/"+test.program).CombinedOutput()
		if err != nil || string(out) != test.want {
			t.Errorf("%s: %v: %s; want %q", test.program, err, out, test.want)
		}
	}
}
