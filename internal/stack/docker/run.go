package docker

import (
	"cmp"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
)

// A run lasts from a start of a container until it has stopped.
type run struct {
	began, finished time.Time
	bindings        []binding
	paused          bool
	health          *health // nil without a check
	code            int
	ended           chan struct{}
	listeners       []net.Listener // that the engine serves for it
}

func (e *engine) startContainer(c *container, _ *request) (any, error) {
	if c.isRunning() {
		return status(http.StatusNotModified), nil
	}
	bindings, err := e.allocate(c)
	if err != nil {
		return nil, err
	}
	before := c.run
	c.run = &run{began: e.world.Now(), bindings: bindings, ended: make(chan struct{})}
	if err = e.launch(c); err != nil {
		c.run = before
	}
	return nil, err
}

// launch starts the process of a container's new run, unless that has to wait for a file.
func (e *engine) launch(c *container) error {
	isNew := c.node == nil
	c.launched.Store(c.run)
	r := c.run
	if c.waits() {
		e.holdPorts(r)
		return nil
	}
	if r.closeListeners(); !isNew {
		c.node.Restart()
	} else if err := e.addNode(c); err != nil {
		return err
	}
	for _, b := range r.bindings {
		hooks.OfHost(c.node.Net()).Publish(uint16(b.published), uint16(b.number))
	}
	e.rewire()
	go e.awaitPort(c, r, isNew)
	if c.prepared.Health != nil {
		r.health = &health{Status: "starting"}
		go e.checkHealth(c, r)
	}
	return nil
}

var policies = map[string]api.Restart{
	"on-failure": api.RestartOnFailure, "always": api.RestartAlways, "unless-stopped": api.RestartAlways,
}

// addNode starts a container for the first time.
func (e *engine) addNode(c *container) error {
	s, err := e.describeService(c)
	if err != nil {
		return err
	}
	if c.prepared, err = e.runtime.Prepare(s); err != nil {
		return &apiError{http.StatusNotImplemented, err.Error(), true}
	}
	n, policy := c.prepared.Container, c.config.HostConfig.RestartPolicy
	n.Name, n.Hostname, n.Restart = c.nodeName, c.config.Hostname, policies[policy.Name]
	n.MaxRestarts = policy.MaximumRetryCount
	if n.Hosts, err = e.hostsOf(c); err != nil {
		return err
	}
	for _, line := range c.prepared.Log.First {
		c.output.add(line)
	}
	added := make(chan *sim.Node, 1)
	n.Started, n.Printed = func(node any) { added <- node.(*sim.Node) }, c.print
	n.OnEnd = func(code int) {
		r := c.launched.Load()
		control.OfWorld(e.world).Go("end of "+c.id+r.began.String(), func() {
			e.mu.Lock()
			defer e.mu.Unlock()
			if e.end(c, r, code); c.config.HostConfig.AutoRemove && c.run == r {
				e.remove(c)
			}
		})
	}
	go c.prepared.Start(e.world, n)
	c.node = <-added
	c.addNames()
	return nil
}

// hostsOf returns the further lines of a container's /etc/hosts.
func (e *engine) hostsOf(c *container) (lines []string, err error) {
	for _, extra := range c.config.HostConfig.ExtraHosts {
		name, address, _ := strings.Cut(strings.Replace(extra, "=", ":", 1), ":")
		if address == "host-gateway" {
			address = addressOf(e.host)
		}
		lines = append(lines, address+"\t"+name)
	}
	for _, link := range c.config.HostConfig.Links {
		name, alias, _ := strings.Cut(link, ":")
		other := e.find(name)
		if other == nil || other.node == nil {
			return nil, failure(http.StatusBadRequest, "Cannot link to a non running container: %s", name)
		}
		lines = append(lines, addressOf(other.node)+"\t"+strings.TrimPrefix(cmp.Or(alias, name), "/"))
	}
	return lines, nil
}

func addressOf(n *sim.Node) string { return n.Net().Addrs()[0].String() }

// awaitPort returns when a run has come up, which is when it listens.
func (e *engine) awaitPort(c *container, r *run, isNew bool) {
	isOpen := func(p hooks.Port) bool { return !p.UDP && !p.Loopback }
	for pause := time.Millisecond; len(c.exposed) > 0; pause = min(2*pause, 50*time.Millisecond) {
		if time.Sleep(pause); isClosed(r.ended) {
			return
		}
		if slices.ContainsFunc(hooks.OfHost(c.node.Net()).Ports().Open, isOpen) {
			break
		}
	}
	e.refuseMissing(c, r)
	for _, line := range c.prepared.Log.Ready {
		c.output.add(line)
	}
	if isNew && !c.prepared.Container.Spared {
		e.runtime.Up(c.node)
	}
}

// end notes that a run is over, unless that is known.
func (e *engine) end(c *container, r *run, code int) {
	if isClosed(r.ended) {
		return
	}
	r.code, r.finished, r.paused = code, e.world.Now(), false
	r.closeListeners()
	if close(r.ended); c.node != nil {
		hooks.OfHost(c.node.Net()).Unpublish()
	}
}

// kill ends the container's process at once.
func (e *engine) kill(c *container) {
	if c.isRunning() {
		if c.node != nil {
			control.OfNode(c.node).Halt(0)
		}
		e.end(c, c.run, control.Killed)
	}
}

// stop sends the container's stop signal, and kills the container if it has not ended in time.
func (e *engine) stop(c *container, q *request) error {
	seconds := 10
	if c.config.StopTimeout != nil {
		seconds = *c.config.StopTimeout
	}
	if text := q.query.Get("t"); text != "" {
		var err error
		if seconds, err = strconv.Atoi(text); err != nil {
			return failure(http.StatusBadRequest, "invalid value for t: %q", text)
		}
	}
	if signal := q.query.Get("signal"); signal != "" {
		return refusal("stopping a container by the signal %s", signal)
	}
	const forEver = 365 * 24 * 60 * 60
	if seconds < 0 || seconds > forEver {
		seconds = forEver
	}
	r, n, grace := c.run, c.node, time.Duration(seconds)*time.Second
	// Programs ignore SIGWINCH, so tests use it to give a container a time to live.
	if isSignal(c.config.StopSignal, "WINCH") || n == nil {
		e.unlocked(func() {
			select {
			case <-r.ended:
			case <-time.After(grace):
			}
		})
		if c.run == r {
			e.kill(c)
		}
		return nil
	}
	var code int
	e.unlocked(func() { code = control.OfNode(n).Halt(grace) })
	e.end(c, r, code)
	return nil
}

// isSignal reports whether a text, such as "SIGKILL" or "9", names a signal.
func isSignal(text, name string) bool {
	got, err := image.SignalOf(text)
	want, _ := image.SignalOf(name)
	return err == nil && got == want
}

func (e *engine) stopContainer(c *container, r *request) (any, error) {
	if !c.isRunning() {
		return status(http.StatusNotModified), nil
	}
	err := e.stop(c, r)
	if err == nil && c.config.HostConfig.AutoRemove && !c.isRunning() {
		e.remove(c)
	}
	return nil, err
}

func (e *engine) restartContainer(c *container, r *request) (any, error) {
	if c.isRunning() {
		if err := e.stop(c, r); err != nil {
			return nil, err
		}
	}
	if isClosed(c.removed) {
		return nil, noSuchContainer(r.name)
	}
	_, err := e.startContainer(c, r)
	return nil, err
}

func (e *engine) killContainer(c *container, r *request) (any, error) {
	switch signal := cmp.Or(r.query.Get("signal"), "KILL"); {
	case !c.isRunning():
		return nil, c.checkRunning()
	case !isSignal(signal, "KILL"):
		return nil, refusal("sending a container the signal %s", signal)
	}
	if e.kill(c); c.config.HostConfig.AutoRemove {
		e.remove(c)
	}
	return nil, nil
}

func (e *engine) pauseContainer(c *container, _ *request) (any, error) {
	if err := c.checkRunning(); err != nil {
		return nil, err
	}
	if c.run.paused {
		return nil, failure(http.StatusConflict, "container %s is already paused", c.id)
	}
	c.run.paused = true
	c.node.Pause()
	return nil, nil
}

func (e *engine) unpauseContainer(c *container, _ *request) (any, error) {
	if !c.isRunning() || !c.run.paused {
		return nil, failure(http.StatusConflict, "container %s is not paused", c.id)
	}
	c.run.paused = false
	c.node.Resume()
	return nil, nil
}

// awaitContainer sends the header at once, because a client waits for that before it starts the container.
func (e *engine) awaitContainer(c *container, q *request) (any, error) {
	condition, before := cmp.Or(q.query.Get("condition"), "not-running"), c.run
	wasRunning := c.isRunning()
	isOver := func() (code int, over bool) {
		e.mu.Lock()
		defer e.mu.Unlock()
		if c.run != nil {
			code = c.run.code
		}
		switch {
		case isClosed(c.removed) || condition == "removed":
			return code, isClosed(c.removed)
		case wasRunning:
			return before.code, isClosed(before.ended)
		}
		return code, condition == "not-running" || c.run != before && !c.isRunning()
	}
	return stream(func(to http.ResponseWriter, from *http.Request) {
		to.Header().Set("Content-Type", "application/json")
		for flush(to); from.Context().Err() == nil; time.Sleep(pollEvery) {
			if code, over := isOver(); over {
				json.NewEncoder(to).Encode(object{"StatusCode": code}) // the client may have gone
				return
			}
		}
	}), nil
}
