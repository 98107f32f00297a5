// Package docker answers the part of the Docker Engine API that testcontainers-go and dockertest use, so that each
// container of a test becomes a node of its world. It follows version 1.44 of that API. A call or a setting that it
// lacks is refused by name.
//
// The API is served on a Unix socket of the test's node. Its goroutines belong to the simulator, so
// faults don't target them and no packet shows them. Each container is described as a stack.Service,
// as the reader of compose files would do it, and a [Runtime] chooses what runs for it. The test is
// the judge of its own containers, so their exits fail no world.
//
// If a server runs in the place of an image, an image.Log adds or rewords the lines that tests wait
// for, and requests to each image.MissingAPI are refused by name.
package docker

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
)

// Socket is where clients look for Docker.
const Socket = "/var/run/docker.sock"

const apiVersion = "1.44"

// A Runtime decides what runs for an image. Its errors say why a world can't run something.
type Runtime interface {
	// Inspect returns the TCP ports that an image exposes, and whether something else stands in for the image.
	Inspect(image string) (ports []int, standIn bool, err error)
	// Prepare works out what runs for a container. The service's problems only keep the image itself from running.
	Prepare(s *stack.Service) (*Prepared, error)
	// Up is called when a new node has come up, unless storms spare it.
	Up(n *sim.Node)
}

// A Prepared container can be started in any number of worlds.
type Prepared struct {
	Container control.Container
	// Start adds the node. It may return long after it has called the container's Started.
	Start func(w *sim.World, c control.Container)
	// Shell is the step that runs a command on the node. It only lacks the arguments.
	Shell  control.Step
	Health *stack.Health // nil without a check
	// Log and Missing say how a stand-in differs from its image.
	Log     image.Log
	Missing []image.MissingAPI
}

// An engine is the Docker daemon of one world.
type engine struct {
	world   *sim.World
	host    *sim.Node // whose tests use it
	runtime Runtime

	mu         sync.Mutex // held by each handler, unless it waits
	random     *rand.Rand
	containers []*container
	networks   []*network
	commands   []*command
	volumes    map[string]*container // by name, with the container that has mounted each
	lastPort   int
	endCuts    func() // see rewire
}

// Listen serves the API at the usual socket of a node. It calls used before it answers the first request.
func Listen(host *sim.Node, runtime Runtime, used func()) {
	w := host.World()
	e := &engine{
		world: w, host: host, runtime: runtime, random: w.Rand("docker"),
		volumes: make(map[string]*container), lastPort: firstPort - 1, endCuts: func() {},
	}
	e.networks = []*network{{id: e.newID(), name: defaultNetwork, created: w.Now()}}
	d := host.Disk()
	hooks.OfDisk(d).Equip(func() {
		d.MkdirAll(path.Dir(Socket[1:]), 0o755)
		hooks.OfDisk(d).MakeSpecialFile(Socket[1:], fs.ModeSocket|0o666) // a client that misses it says so
	})
	listener, err := host.Net().Listen("unix", Socket)
	if err != nil {
		w.Fatalf("docker: %v", err)
	}
	used = sync.OnceFunc(used)
	serve := func(to http.ResponseWriter, r *http.Request) {
		defer func() { // package http would only log it
			if v := recover(); v != nil {
				w.Fatalf("docker: %s %s: %v\n%s", r.Method, r.URL.Path, v, debug.Stack())
			}
		}()
		used()
		e.serve(to, r)
	}
	control.OfWorld(w).Go("docker", func() { http.Serve(listener, http.HandlerFunc(serve)) })
}

// A request is a call of the API.
type request struct {
	name  string // what stands for {} in its route
	query url.Values
	body  []byte
}

// flag returns a parameter that is true or false.
func (r *request) flag(name string) bool {
	value := strings.ToLower(r.query.Get(name))
	return value != "" && value != "0" && value != "no" && value != "false" && value != "none"
}

// decode reads the request's JSON, if it has any.
func (r *request) decode(to any) error {
	if len(r.body) == 0 {
		return nil
	}
	if err := json.Unmarshal(r.body, to); err != nil {
		return failure(http.StatusBadRequest, "invalid JSON: %v", err)
	}
	return nil
}

// A handler returns nil for an answer without content, a status, a created object, a stream, or what is sent as JSON.
type handler func(*engine, *request) (any, error)

type (
	object  = map[string]any
	status  int
	created object
	// A stream writes its answer by itself, and without the engine's lock.
	stream func(http.ResponseWriter, *http.Request)
)

// routes has the calls that are answered. An http.ServeMux would not do, since it follows the test's GODEBUG.
var routes = []struct {
	pattern string
	handler handler
}{
	{"GET /_ping", (*engine).ping},
	{"HEAD /_ping", (*engine).ping},
	{"GET /version", (*engine).version},
	{"GET /info", (*engine).info},
	{"GET /images/{}/json", (*engine).inspectImage},
	{"POST /images/create", (*engine).pullImage},

	{"GET /containers/json", (*engine).listContainers},
	{"POST /containers/create", (*engine).createContainer},
	{"GET /containers/{}/json", onContainer((*engine).inspectContainer)},
	{"POST /containers/{}/start", onContainer((*engine).startContainer)},
	{"POST /containers/{}/stop", onContainer((*engine).stopContainer)},
	{"POST /containers/{}/restart", onContainer((*engine).restartContainer)},
	{"POST /containers/{}/kill", onContainer((*engine).killContainer)},
	{"POST /containers/{}/pause", onContainer((*engine).pauseContainer)},
	{"POST /containers/{}/unpause", onContainer((*engine).unpauseContainer)},
	{"POST /containers/{}/wait", onContainer((*engine).awaitContainer)},
	{"DELETE /containers/{}", onContainer((*engine).removeContainer)},
	{"GET /containers/{}/logs", onContainer((*engine).logs)},
	{"PUT /containers/{}/archive", onContainer((*engine).putArchive)},
	{"GET /containers/{}/archive", onContainer((*engine).getArchive)},
	{"POST /containers/{}/exec", onContainer((*engine).createCommand)},
	{"POST /exec/{}/start", (*engine).startCommand},
	{"GET /exec/{}/json", (*engine).inspectCommand},

	{"GET /networks", (*engine).listNetworks},
	{"POST /networks/create", (*engine).createNetwork},
	{"GET /networks/{}", onNetwork((*engine).inspectNetwork)},
	{"POST /networks/{}/connect", onNetwork((*engine).connect)},
	{"POST /networks/{}/disconnect", onNetwork((*engine).disconnect)},
	{"DELETE /networks/{}", onNetwork((*engine).removeNetwork)},
	{"DELETE /volumes/{}", (*engine).removeVolume},
}

// route returns the handler of a call such as "GET /info", and what stands for {} in its pattern.
func route(call string) (h handler, name string) {
	for _, r := range routes {
		before, after, hasName := strings.Cut(r.pattern, "{}")
		rest, begins := strings.CutPrefix(call, before)
		name, ends := strings.CutSuffix(rest, after)
		if begins && ends && hasName == (name != "") && (!strings.Contains(name, "/") || before == "GET /images/") {
			return r.handler, name
		}
	}
	return func(*engine, *request) (any, error) { return nil, refusal("the call %s of Docker's API", call) }, ""
}

var versionPrefix = regexp.MustCompile(`^/v[0-9.]+/`)

// maxBody is the size of the largest request, and of the largest archive once it is unpacked.
const maxBody = 256 << 20

func (e *engine) serve(to http.ResponseWriter, from *http.Request) {
	h, name := route(from.Method + " " + path.Clean(versionPrefix.ReplaceAllString(from.URL.Path, "/")))
	var body bytes.Buffer
	_, err := body.ReadFrom(http.MaxBytesReader(to, from.Body, maxBody))
	var answer any
	if errors.As(err, new(*http.MaxBytesError)) {
		err = refusal("a request to Docker of more than %d MiB", maxBody>>20)
	} else if err == nil {
		e.mu.Lock()
		answer, err = h(e, &request{name, from.URL.Query(), body.Bytes()})
		e.mu.Unlock()
	}
	to.Header().Set("Api-Version", apiVersion)
	to.Header().Set("Ostype", "linux")
	code := http.StatusOK
	switch a := answer.(type) {
	case nil:
		code = http.StatusNoContent
	case status:
		code, answer = int(a), nil
	case created:
		code = http.StatusCreated
	case stream:
		a(to, from)
		return
	}
	if err != nil {
		code, answer = e.describe(err)
	}
	to.Header().Set("Content-Type", "application/json")
	if to.WriteHeader(code); answer != nil {
		json.NewEncoder(to).Encode(answer) // the client may have gone
	}
}

// An apiError is one that Docker would return, or a refusal.
type apiError struct {
	status  int
	text    string
	refuses bool
}

func (e *apiError) Error() string { return e.text }

func failure(status int, format string, args ...any) error {
	return &apiError{status: status, text: fmt.Sprintf(format, args...)}
}

// refusal returns the error for something that Docker does, and worlds don't.
func refusal(format string, args ...any) error {
	return &apiError{http.StatusNotImplemented, fmt.Sprintf(format, args...) + " is not simulated", true}
}

// describe returns the answer for an error. The world notes a refusal, because the test may go on in another way.
func (e *engine) describe(err error) (code int, answer any) {
	known := &apiError{status: http.StatusInternalServerError, text: err.Error()}
	text := known.text
	if errors.As(err, &known) && known.refuses {
		control.OfWorld(e.world).NoteRefusal(err)
		text = "terrella: " + text
	}
	return known.status, object{"message": text}
}

// noteDifference tells the world how a container differs from a real one. That may explain why a test fails.
func (e *engine) noteDifference(c *container, format string, args ...any) {
	control.OfWorld(e.world).NoteDifference(c.config.Image + ": " + fmt.Sprintf(format, args...))
}

// unlocked calls f, which waits for something, while other requests are answered.
func (e *engine) unlocked(f func()) {
	e.mu.Unlock()
	defer e.mu.Lock()
	f()
}

func (e *engine) newID() string {
	next := e.random.Uint64
	return fmt.Sprintf("%016x%016x%016x%016x", next(), next(), next(), next())
}
