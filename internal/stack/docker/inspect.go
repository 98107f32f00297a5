package docker

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file has the calls that describe containers and networks.

func (c *container) status() string {
	switch {
	case c.run == nil:
		return "created"
	case !c.isRunning():
		return "exited"
	case c.run.paused:
		return "paused"
	}
	return "running"
}

// bindings returns those that hold now.
func (c *container) bindings() []binding {
	if !c.isRunning() {
		return nil
	}
	return c.run.bindings
}

// address returns that of a running container, and otherwise "".
func (c *container) address() string {
	if !c.isRunning() || c.node == nil {
		return ""
	}
	return addressOf(c.node)
}

func (e *engine) inspectContainer(c *container, _ *request) (any, error) {
	r := cmp.Or(c.run, new(run))
	state := object{
		"Status": c.status(), "Running": c.isRunning(), "Paused": r.paused, "ExitCode": r.code,
		"StartedAt": r.began, "FinishedAt": r.finished,
	}
	if r.health != nil {
		state["Health"] = *r.health
	}
	config, host, ports := maps.Clone(c.config.given), make(object), make(map[string][]object)
	config["Hostname"], config["ExposedPorts"] = cmp.Or(c.config.Hostname, c.nodeName), setOf(c.exposed)
	maps.Copy(host, c.config.givenHost)
	host["NetworkMode"] = cmp.Or(c.config.HostConfig.NetworkMode, "default")
	if c.isRunning() {
		for _, p := range c.exposed {
			ports[p.String()] = nil
		}
	}
	for _, b := range c.bindings() {
		ports[b.String()] = append(ports[b.String()], object{"HostIp": "0.0.0.0", "HostPort": strconv.Itoa(b.published)})
	}
	settings := object{"Ports": ports, "Networks": e.endpointsOf(c)}
	if c.isIn(e.networks[0]) {
		settings["IPAddress"], settings["Gateway"] = c.address(), addressOf(e.host)
	}
	return object{
		"Id": c.id, "Name": "/" + c.name, "Created": c.created, "Image": c.image.id, "Platform": "linux",
		"State": state, "Config": config, "HostConfig": host, "NetworkSettings": settings,
	}, nil
}

func (e *engine) endpointsOf(c *container) object {
	all := make(object)
	for _, p := range c.endpoints {
		all[p.name] = object{
			"NetworkID": p.id, "Aliases": p.aliases, "IPAddress": c.address(), "Gateway": addressOf(e.host),
		}
	}
	return all
}

func (e *engine) listContainers(r *request) (any, error) {
	f, err := readFilters(r, "id name label status ancestor")
	if err != nil {
		return nil, err
	}
	list := []object{}
	for _, c := range slices.Backward(e.containers) {
		isShown := c.isRunning() || r.flag("all") || f["status"] != nil
		if !isShown || !f.match(c.id, c.config.Labels, c.name, "/"+c.name) ||
			!f.allow("status", c.status()) || !f.allow("ancestor", c.config.Image) {
			continue
		}
		ports := []object{}
		for _, b := range c.bindings() {
			ports = append(ports, object{
				"IP": "0.0.0.0", "PrivatePort": b.number, "PublicPort": b.published, "Type": "tcp",
			})
		}
		list = append(list, object{
			"Id": c.id, "Names": []string{"/" + c.name}, "Image": c.config.Image, "ImageID": c.image.id,
			"Created": c.created.Unix(), "State": c.status(), "Status": c.status(), "Labels": c.config.Labels,
			"Ports": ports, "NetworkSettings": object{"Networks": e.endpointsOf(c)},
		})
	}
	return list, nil
}

func (e *engine) inspectNetwork(n *network, _ *request) (any, error) {
	members := make(object)
	for _, c := range e.containers {
		if n.isUsedBy(c) && c.node != nil {
			members[c.id] = object{"Name": c.name, "IPv4Address": c.address() + "/32"}
		}
	}
	return object{
		"Id": n.id, "Name": n.name, "Created": n.created, "Driver": "bridge", "Scope": "local", "Labels": n.labels,
		"IPAM": object{"Driver": "default", "Config": []object{{"Gateway": addressOf(e.host)}}}, "Containers": members,
	}, nil
}

func (e *engine) listNetworks(r *request) (any, error) {
	f, err := readFilters(r, "id name label driver")
	if err != nil {
		return nil, err
	}
	list := []any{}
	for _, n := range e.networks {
		if f.match(n.id, n.labels, n.name) && f.allow("driver", "bridge") {
			described, _ := e.inspectNetwork(n, r)
			list = append(list, described)
		}
	}
	return list, nil
}

// filters choose what a list shows. Each has some values.
type filters map[string][]string

// readFilters takes both forms of the parameter, with lists and with sets. It refuses other filters than those named.
func readFilters(r *request, known string) (filters, error) {
	f, text := make(filters), []byte(cmp.Or(r.query.Get("filters"), "{}"))
	if json.Unmarshal(text, &f) != nil {
		var sets map[string]map[string]bool
		if err := json.Unmarshal(text, &sets); err != nil {
			return nil, failure(http.StatusBadRequest, "invalid filter: %v", err)
		}
		for name, set := range sets {
			f[name] = slices.Collect(maps.Keys(set))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(f)) {
		if !slices.Contains(strings.Fields(known), name) {
			return nil, refusal("the filter %q of a list in Docker's API", name)
		}
	}
	return f, nil
}

// allow reports whether a filter is missing, or has a value.
func (f filters) allow(name, value string) bool {
	return len(f[name]) == 0 || slices.Contains(f[name], value)
}

// match applies the filters that containers and networks have in common. One id and one name have to match, and all
// labels.
func (f filters) match(id string, labels map[string]string, names ...string) bool {
	isID := func(prefix string) bool { return strings.HasPrefix(id, prefix) }
	isName := func(pattern string) bool {
		re, err := regexp.Compile(pattern)
		return err == nil && slices.ContainsFunc(names, re.MatchString)
	}
	lacks := func(label string) bool {
		key, want, hasValue := strings.Cut(label, "=")
		got, ok := labels[key]
		return !ok || hasValue && got != want
	}
	return (len(f["id"]) == 0 || slices.ContainsFunc(f["id"], isID)) &&
		(len(f["name"]) == 0 || slices.ContainsFunc(f["name"], isName)) && !slices.ContainsFunc(f["label"], lacks)
}
