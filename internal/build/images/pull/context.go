package main

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// contextAddress returns the address of Docker's current context, or "". Colima, OrbStack and Rancher Desktop each
// install a context for their socket.
func contextAddress(home string) string {
	dir := cmp.Or(os.Getenv("DOCKER_CONFIG"), filepath.Join(home, ".docker"))
	read := func(into any, path ...string) {
		data, _ := os.ReadFile(filepath.Join(dir, filepath.Join(path...)))
		_ = json.Unmarshal(data, into) // the usual sockets are tried anyway
	}
	var config struct{ CurrentContext string }
	read(&config, "config.json")
	name := cmp.Or(os.Getenv("DOCKER_CONTEXT"), config.CurrentContext)
	var meta struct {
		Endpoints struct{ Docker struct{ Host string } }
	}
	read(&meta, "contexts", "meta", fmt.Sprintf("%x", sha256.Sum256([]byte(name))), "meta.json")
	return meta.Endpoints.Docker.Host
}
