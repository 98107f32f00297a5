package runner

import (
	"os"
	"slices"
	"strings"
	"syscall"
)

// Surroundings are what a world may change of the process, and the next one must not find changed: the
// environment and the working directory. A world that ends early runs no cleanups.
type surroundings struct {
	env []string
	dir string
}

func (s *surroundings) save() {
	s.env = os.Environ()
	s.dir, _ = syscall.Getwd()
}

func (s *surroundings) restore() {
	if env := os.Environ(); !slices.Equal(env, s.env) {
		for _, v := range env {
			name, _, _ := strings.Cut(v, "=")
			os.Unsetenv(name)
		}
		for _, v := range s.env {
			name, value, _ := strings.Cut(v, "=")
			os.Setenv(name, value)
		}
	}
	if dir, _ := syscall.Getwd(); dir != s.dir {
		os.Chdir(s.dir)
	}
}
