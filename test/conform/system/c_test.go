//go:build linux && cgo

package system

import (
	"fmt"
	"io"
	"testing"

	"github.com/terrella-go/terrella/test/conform/system/inc"
)

func callOfC(out io.Writer) { fmt.Fprintln(out, inc.Add(1, 2)) }

func TestCallOfC(t *testing.T) {
	wantAll(t, watchedOnNode(t, callOfC)[0], []string{"called a function written in C", "CGO_ENABLED=0", "c_test.go:"})
}
