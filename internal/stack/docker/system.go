package docker

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strings"
)

// This file has the calls that are about the daemon and its images.

// release is that of Docker whose API has our version.
const release = "25.0.0"

func (e *engine) ping(*request) (any, error) {
	return stream(func(to http.ResponseWriter, _ *http.Request) { io.WriteString(to, "OK") }), nil
}

func (e *engine) version(*request) (any, error) {
	return object{
		"Version": release, "ApiVersion": apiVersion, "MinAPIVersion": "1.24", "Os": "linux", "Arch": runtime.GOARCH,
	}, nil
}

// unameOf has the names that Linux has for architectures.
var unameOf = map[string]string{"amd64": "x86_64", "arm64": "aarch64"}

func (e *engine) info(*request) (any, error) {
	return object{
		"Name": e.host.Name(), "ServerVersion": release, "OperatingSystem": "Terrella", "OSType": "linux",
		"Architecture": unameOf[runtime.GOARCH], "NCPU": 4, "MemTotal": int64(8 << 30), "Containers": len(e.containers),
		"IndexServerAddress": "https://index.docker.io/v1/",
	}, nil
}

// An imageInfo is what the engine knows of an image.
type imageInfo struct {
	id      string
	ports   []port // that it exposes
	standIn bool
}

// findImage returns an image that the world can run. Clients don't try again after its error.
func (e *engine) findImage(name string) (*imageInfo, error) {
	numbers, standIn, err := e.runtime.Inspect(name)
	if err != nil {
		return nil, &apiError{http.StatusNotFound, err.Error(), true}
	}
	m := &imageInfo{id: fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(name))), standIn: standIn}
	for _, number := range numbers {
		m.ports = append(m.ports, port{number, "tcp"})
	}
	return m, nil
}

func (e *engine) inspectImage(r *request) (any, error) {
	m, err := e.findImage(r.name)
	if err != nil {
		return nil, err
	}
	config := object{"ExposedPorts": setOf(m.ports)}
	return object{
		"Id": m.id, "RepoTags": []string{r.name}, "Os": "linux", "Architecture": runtime.GOARCH,
		"Config": config, "ContainerConfig": config,
	}, nil
}

// pullImage pulls nothing. An image is there already, or the world can't run it.
func (e *engine) pullImage(r *request) (any, error) {
	name, tag := r.query.Get("fromImage"), r.query.Get("tag")
	switch {
	case name == "":
		return nil, refusal("importing an image into Docker")
	case strings.Contains(tag, ":"):
		name += "@" + tag
	case tag != "":
		name += ":" + tag
	}
	if _, err := e.findImage(name); err != nil {
		return nil, err
	}
	return object{"status": "Status: Image is up to date for " + name}, nil
}
