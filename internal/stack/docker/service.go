package docker

import (
	"cmp"
	"io/fs"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
)

// describeService returns a container as the reader of compose files would describe it. What differs from world to
// world, such as its name, is left out, so that worlds can share its preparation.
func (e *engine) describeService(c *container) (*stack.Service, error) {
	from, health := c.config, &c.config.Healthcheck
	o := &stack.Overrides{
		Entrypoint: from.Entrypoint, Command: from.Cmd, Dir: from.WorkingDir, User: from.User,
		Groups: from.HostConfig.GroupAdd, Init: from.HostConfig.Init, StopSignal: from.StopSignal,
		Test: health.Test, Interval: health.Interval, Timeout: health.Timeout, StartPeriod: health.StartPeriod,
		Retries: health.Retries,
	}
	s := &stack.Service{Image: from.Image, Dir: from.WorkingDir, Replicas: 1, Overrides: o}
	env := from.Env
	if script := c.awaitedScript(); script != "" {
		o.Entrypoint, o.Command, env = nil, nil, slices.Concat(env, c.exportsOf(script))
		e.noteDifference(c, "of the script %s, only the exports count", script)
	} else if _, _, program := c.awaitedSettings(); program != "" {
		o.Entrypoint, o.Command = []string{program}, slices.Concat(from.Entrypoint, from.Cmd)[1:]
	}
	o.Env = slices.Sorted(slices.Values(control.MergeEnv(env)))
	if err := e.addMounts(c, s); err != nil {
		return nil, err
	}
	o.Files = append(o.Files, c.files...)
	s.Entrypoint, s.Command, s.Env, s.Files = o.Entrypoint, o.Command, o.Env, o.Files
	if from.StopSignal != "" {
		signal, err := image.SignalOf(from.StopSignal)
		if err != nil {
			return nil, failure(http.StatusBadRequest, "%v", err)
		}
		s.StopSignal = int(signal)
	}
	return s, nil
}

// mounts returns all that is mounted into the container, an outer one before those in it.
func (c *container) mounts() []mount {
	host := &c.config.HostConfig
	all := slices.Clone(host.Mounts)
	for _, bind := range host.Binds {
		part := strings.Split(bind+"::", ":")
		m := mount{"volume", part[0], part[1], slices.Contains(strings.Split(part[2], ","), "ro")}
		if m.Target == "" {
			m.Source, m.Target = "", m.Source
		} else if path.IsAbs(m.Source) {
			m.Type = "bind"
		}
		all = append(all, m)
	}
	for _, dir := range slices.Sorted(maps.Keys(host.Tmpfs)) {
		all = append(all, mount{Type: "tmpfs", Target: dir})
	}
	slices.SortStableFunc(all, func(a, b mount) int { return cmp.Compare(len(a.Target), len(b.Target)) })
	return all
}

// addMounts gives a service those of its container. A bind mount is a copy, because only the services of a
// compose file share disks.
func (e *engine) addMounts(c *container, s *stack.Service) error {
	o := s.Overrides
	for _, m := range c.mounts() {
		m.Target = path.Join("/", m.Target)
		files := []stack.File{{Path: m.Target, Mode: fs.ModeDir | 0o755}}
		switch {
		case m.Type == "bind" && path.Base(m.Source) == path.Base(Socket):
			s.Problems = append(s.Problems, stack.Problem{Key: "volumes", Text: "it mounts Docker's socket"})
			continue
		case m.Type == "bind":
			found, err := readTree(e.host.Disk(), m.Source, m.Target)
			if err != nil {
				return err
			}
			if found != nil { // else Docker makes a directory
				files = found
			}
			if len(files) == 1 && files[0].Mode.IsDir() && !m.ReadOnly {
				e.noteDifference(c, "the test does not see what is written to %s", m.Target)
			}
		case m.Type == "tmpfs":
			s.Tmpfs = append(s.Tmpfs, m.Target)
		case m.Type != "volume":
			return refusal("a mount of the type %q", m.Type)
		case m.Source != "" && cmp.Or(e.volumes[m.Source], c) != c:
			return refusal("mounting the volume %s in a second container", m.Source)
		case m.Source != "":
			e.volumes[m.Source] = c
		}
		o.Files = append(o.Files, files...)
		o.Mounts = append(o.Mounts, stack.Mount{
			Path: m.Target, Hides: m.Type != "volume", ReadOnly: m.ReadOnly, Tmpfs: m.Type == "tmpfs",
		})
	}
	return nil
}
