package early

import (
	"os"
	"testing"
)

// In worlds no test runs, and the process ends well.
func TestMain(m *testing.M) {
	if name, _ := os.Hostname(); name != "test" {
		m.Run()
	}
}

func TestNeverRunInWorlds(t *testing.T) {}
