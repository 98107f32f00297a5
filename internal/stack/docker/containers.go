package docker

import (
	"cmp"
	"fmt"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim"
)

// A container is one that a test has created.
type container struct {
	id, name string
	nodeName string // it names the image, and is the same in all worlds
	created  time.Time
	config   *config
	image    *imageInfo
	files    []stack.File // that were copied into it before it had a node
	exposed  []port
	wanted   []binding // a host port of 0 stands for any
	removed  chan struct{}

	endpoints []endpoint
	prepared  *Prepared
	node      *sim.Node // nil before the first start, and while it waits for a file
	run       *run      // the latest; nil before the first start
	output    output
	launched  atomic.Pointer[run] // the same as run, for the node, which can't wait for the engine's lock
}

var validName = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9_.-]+$`)

func (e *engine) createContainer(r *request) (any, error) {
	config, err := readConfig(r)
	if err != nil {
		return nil, err
	}
	c := &container{id: e.newID(), created: e.world.Now(), config: config, removed: make(chan struct{})}
	c.nodeName = e.nodeName(config.Image)
	if c.name = cmp.Or(strings.TrimPrefix(r.query.Get("name"), "/"), c.nodeName); !validName.MatchString(c.name) {
		return nil, failure(http.StatusBadRequest, "Invalid container name (%s)", c.name)
	}
	if other := e.find(c.name); other != nil && other.name == c.name {
		// Clients look for these words.
		return nil, failure(http.StatusConflict, "Conflict. The container name %q is already in use by container %q.",
			"/"+c.name, other.id)
	}
	if c.image, err = e.findImage(config.Image); err != nil {
		return nil, err
	}
	if err := cmp.Or(c.readPorts(), e.joinNetworks(c)); err != nil {
		return nil, err
	}
	e.containers = append(e.containers, c)
	return created{"Id": c.id, "Warnings": []string{}}, nil
}

var notInHostName = regexp.MustCompile(`[^a-z0-9]+`)

// nodeName returns a name such as "postgres-1" that no node has. The container's own name is often random.
func (e *engine) nodeName(image string) string {
	image, _, _ = strings.Cut(image, "@")
	base, _, _ := strings.Cut(path.Base(image), ":")
	base = cmp.Or(strings.Trim(fmt.Sprintf("%.40s", notInHostName.ReplaceAllString(base, "-")), "-"), "container")
	for number := 1; ; number++ {
		name := base + "-" + strconv.Itoa(number)
		isTaken := func(c *container) bool { return c.nodeName == name || c.name == name }
		if e.world.Net().Host(name) == nil && !slices.ContainsFunc(e.containers, isTaken) {
			return name
		}
	}
}

// find returns a container by its name, or by the beginning of its id. It returns nil if there is none.
func (e *engine) find(name string) *container {
	i := slices.IndexFunc(e.containers, func(c *container) bool { return c.name == strings.TrimPrefix(name, "/") })
	if i < 0 && name != "" {
		i = slices.IndexFunc(e.containers, func(c *container) bool { return strings.HasPrefix(c.id, name) })
	}
	if i < 0 {
		return nil
	}
	return e.containers[i]
}

func noSuchContainer(name string) error {
	return failure(http.StatusNotFound, "No such container: %s", name)
}

func onContainer(h func(*engine, *container, *request) (any, error)) handler {
	return func(e *engine, r *request) (any, error) {
		if c := e.find(r.name); c != nil {
			return h(e, c, r)
		}
		return nil, noSuchContainer(r.name)
	}
}

func (c *container) isRunning() bool { return c.run != nil && !isClosed(c.run.ended) }

// checkRunning returns the error of a call that needs a running container.
func (c *container) checkRunning() error {
	switch {
	case !c.isRunning():
		return failure(http.StatusConflict, "container %s is not running", c.id)
	case c.node == nil:
		return refusal("using a container that still waits for a file of the test")
	}
	return nil
}

func (e *engine) removeContainer(c *container, r *request) (any, error) {
	if c.isRunning() && !r.flag("force") {
		return nil, failure(http.StatusConflict, "cannot remove container %q: container is running", "/"+c.name)
	}
	e.kill(c)
	e.remove(c)
	return nil, nil
}

func (e *engine) remove(c *container) {
	if !isClosed(c.removed) {
		close(c.removed)
		e.containers = slices.DeleteFunc(e.containers, func(other *container) bool { return other == c })
	}
}

func (e *engine) removeVolume(r *request) (any, error) {
	switch c := e.volumes[r.name]; {
	case c == nil && !r.flag("force"):
		return nil, failure(http.StatusNotFound, "get %s: no such volume", r.name)
	case c != nil && !isClosed(c.removed):
		return nil, failure(http.StatusConflict, "remove %s: volume is in use - [%s]", r.name, c.id)
	}
	delete(e.volumes, r.name)
	return nil, nil
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
