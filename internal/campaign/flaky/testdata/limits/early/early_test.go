package early

import (
	"os"
	"testing"
)

// In worlds no test runs, and the process ends well.
func TestMain(m *testing.M) {
	if os.Getenv("LIMITS_DIR") != "" {
		m.Run()
	}
}

func TestNeverRunInWorlds(t *testing.T) {}
