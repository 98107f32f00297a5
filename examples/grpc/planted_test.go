package grpc

import (
	"testing"

	"github.com/terrella-go/terrella/examples/internal/planted"
)

// TestSkippedSync: a server that acknowledges what is not durable loses messages in a crash, and TestStorms
// finds it. What it prints to paste fails in the same way.
func TestSkippedSync(t *testing.T) { planted.Repeats(t, "TestStorms", "GRPC_SKIP_SYNC=1", 3) }

// TestFix runs one world of TestStorms on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestStorms", "GRPC_SKIP_SYNC=1") }
