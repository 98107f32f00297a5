package subprocess

import (
	"errors"
	"os/exec"
	"strings"
	"testing"
)

func TestAFailureKeepsBothStreams(t *testing.T) {
	out, err := Output(exec.Command("sh", "-c", "echo result; echo complaint >&2; exit 3"))
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() != 3 || !strings.HasSuffix(err.Error(), "\ncomplaint") {
		t.Errorf("the error is %q; want exit status 3 with the complaint", err)
	}
	if string(out) != "result\n" {
		t.Errorf("the output is %q; want only the result", out)
	}
}
