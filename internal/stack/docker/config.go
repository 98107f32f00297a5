package docker

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
)

// A config is the body of a request that creates a container.
type config struct {
	Image, Hostname, User, WorkingDir, StopSignal string

	Entrypoint, Cmd words
	Env             []string
	Labels          map[string]string
	ExposedPorts    map[string]struct{}
	Tty             bool
	StopTimeout     *int
	Healthcheck     struct {
		Test                                          []string
		Interval, Timeout, StartPeriod, StartInterval time.Duration
		Retries                                       int
	}
	HostConfig       hostConfig
	NetworkingConfig struct {
		EndpointsConfig map[string]*endpointConfig
	}

	given, givenHost object // as the client has sent them
}

type hostConfig struct {
	NetworkMode                       string
	AutoRemove, PublishAllPorts, Init bool
	Binds, Links, ExtraHosts          []string
	GroupAdd                          []string
	Tmpfs                             map[string]string
	PortBindings                      map[string][]struct{ HostPort string }
	Mounts                            []mount
	RestartPolicy                     struct {
		Name              string
		MaximumRetryCount int
	}
}

type mount struct {
	Type, Source, Target string
	ReadOnly             bool
}

type endpointConfig struct {
	Aliases, Links []string
	IPAMConfig     struct{ IPv4Address, IPv6Address string }
}

// words are the arguments of a command. The API takes one string for a list of one.
type words []string

func (w *words) UnmarshalJSON(data []byte) error {
	var one string
	var list []string
	if json.Unmarshal(data, &one) != nil {
		if err := json.Unmarshal(data, &list); err != nil {
			return err
		}
	} else if one != "" {
		list = []string{one}
	}
	if len(list) > 0 { // else the image decides
		*w = list
	}
	return nil
}

// A setting has to be in one of these lists. Those after the blank line have no effect in a world.
const (
	knownSettings = `Image Hostname User WorkingDir StopSignal Entrypoint Cmd Env Labels ExposedPorts Tty StopTimeout
		Healthcheck HostConfig NetworkingConfig

		AttachStdin AttachStdout AttachStderr Domainname Volumes Mounts MacAddress`
	knownHostSettings = `NetworkMode AutoRemove PublishAllPorts Init Binds Links ExtraHosts GroupAdd Tmpfs PortBindings
		Mounts RestartPolicy

		Privileged CapAdd CapDrop SecurityOpt Sysctls Ulimits ShmSize LogConfig Annotations Dns DnsOptions DnsSearch
		Memory MemorySwap MemoryReservation MemorySwappiness OomKillDisable OomScoreAdj PidsLimit
		NanoCpus CpuShares CpuPeriod CpuQuota CpuCount CpusetCpus`
)

// readConfig reads the settings of a new container, and refuses those that a world can't honour.
func readConfig(r *request) (*config, error) {
	c := new(config)
	if err := cmp.Or(r.decode(c), r.decode(&c.given)); err != nil {
		return nil, err
	}
	if c.Image == "" {
		return nil, failure(http.StatusBadRequest, "no image was named")
	}
	c.givenHost, _ = c.given["HostConfig"].(object)
	if name := unknownIn(c.given, knownSettings); name != "" {
		return nil, refusal("the setting %s of a container", name)
	}
	if name := unknownIn(c.givenHost, knownHostSettings); name != "" {
		return nil, refusal("the setting HostConfig.%s of a container", name)
	}
	if mode := c.HostConfig.NetworkMode; mode == "host" || strings.HasPrefix(mode, "container:") {
		return nil, refusal("the network mode %s of a container", mode)
	}
	switch p := c.HostConfig.RestartPolicy; {
	case policies[p.Name] == api.RestartNever && p.Name != "" && p.Name != "no":
		return nil, failure(http.StatusBadRequest, "invalid restart policy: unknown policy '%s'", p.Name)
	case p.MaximumRetryCount < 0 || p.MaximumRetryCount > 0 && p.Name != "on-failure" && p.Name != "":
		return nil, failure(http.StatusBadRequest,
			"invalid restart policy: a maximum retry count needs on-failure, and cannot be negative")
	}
	delete(c.given, "HostConfig")
	delete(c.given, "NetworkingConfig")
	return c, nil
}

// unknownIn returns the first setting that has a value and is not in a list, or "".
func unknownIn(settings object, known string) string {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		isIt := func(k string) bool { return strings.EqualFold(k, name) }
		if !isZero(settings[name]) && !slices.ContainsFunc(strings.Fields(known), isIt) {
			return name
		}
	}
	return ""
}

// isZero reports whether a value of JSON says nothing. Clients send all fields of their structures.
func isZero(v any) bool {
	says := func(v any) bool { return !isZero(v) }
	switch v := v.(type) {
	case []any:
		return !slices.ContainsFunc(v, says)
	case object:
		return !slices.ContainsFunc(slices.Collect(maps.Values(v)), says)
	}
	return v == nil || v == false || v == "" || v == 0.0
}
