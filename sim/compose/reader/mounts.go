package main

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/script"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// needless are places that a node does without: the host's time zone, and the caches of tools.
const needless = "/etc/localtime /etc/timezone /go/pkg /root/go/pkg /root/.cache"

// dataDirs are the places where the images of servers keep their data.
const dataDirs = `/var/lib/postgresql /var/lib/mysql /var/lib/redis /var/lib/kafka /var/lib/zookeeper /var/lib/etcd
	/var/lib/rabbitmq /var/lib/clickhouse /bitnami /data /etcd-data /tmp/kraft-combined-logs`

// below reports whether name is one of the directories in list, or lies in one.
func below(name, list string) bool {
	return slices.ContainsFunc(strings.Fields(list), func(dir string) bool {
		return strings.HasPrefix(name+"/", dir+"/")
	})
}

// mounts lays volumes, configs and secrets over the files of the image.
func (s *service) mounts() {
	type mount struct {
		target string
		node   *tree.Node
		from   stack.Attached
	}
	var list []mount
	attach := func(target string, n *tree.Node, from stack.Attached) {
		if n != nil {
			list = append(list, mount{tree.Abs("/", target), n, from})
		}
	}
	add := func(target string, n *tree.Node) { attach(target, n, stack.Attached{}) }
	volumes := slices.Clone(s.config.Volumes)
	for _, spec := range s.config.Tmpfs {
		target, _, _ := strings.Cut(spec, ":")
		volumes = append(volumes, types.ServiceVolumeConfig{Type: types.VolumeTypeTmpfs, Target: target})
	}
	for _, target := range s.image.Volumes {
		s.Volumes = append(s.Volumes, tree.Abs("/", target))
		add(target, s.volume(types.ServiceVolumeConfig{Target: target}))
	}
	for _, v := range volumes {
		switch v.Target = tree.Abs("/", v.Target); {
		case below(v.Target, needless), slices.Contains(s.Env, "GOCACHE="+v.Target),
			slices.Contains(s.Env, "GOMODCACHE="+v.Target):
		case v.Type == types.VolumeTypeBind, v.Type == types.VolumeTypeVolume:
			s.Volumes = append(s.Volumes, v.Target)
			n, from := s.attach(v)
			attach(v.Target, n, from)
		case v.Type == types.VolumeTypeTmpfs:
			s.Tmpfs = append(s.Tmpfs, v.Target)
			add(v.Target, tree.Dir())
		default:
			s.problem("volumes", "it mounts %s with the type %s, which a node does not have", v.Target, v.Type)
		}
	}
	for _, c := range s.config.Configs {
		object := types.FileObjectConfig(s.project.Configs[c.Source])
		add(cmp.Or(c.Target, c.Source), s.object("configs", types.FileReferenceConfig(c), object))
	}
	for _, c := range s.config.Secrets {
		object := types.FileObjectConfig(s.project.Secrets[c.Source])
		target := tree.Abs("/run/secrets", cmp.Or(c.Target, c.Source))
		add(target, s.object("secrets", types.FileReferenceConfig(c), object))
	}
	slices.SortStableFunc(list, func(a, b mount) int { return cmp.Compare(len(a.target), len(b.target)) })
	for _, m := range list {
		s.image.Files.Put(m.target, m.node)
		s.mounted = append(s.mounted, s.describeMount(m.target, volumes))
		m.from.Path = m.target
		hidden := func(a stack.Attached) bool { return a.Path == m.target }
		s.Attached = append(slices.DeleteFunc(s.Attached, hidden), m.from)
	}
}

// attach returns the files of a volume or a bind mount, and what other services need to know of it.
func (s *service) attach(v types.ServiceVolumeConfig) (n *tree.Node, from stack.Attached) {
	from = stack.Attached{Source: s.project.sourceOf(v), ReadOnly: v.ReadOnly}
	if v = s.project.asBind(v); v.Type == types.VolumeTypeBind {
		n = s.bind(v, &from)
	} else if n = s.volume(v); s.project.Volumes[v.Source].DriverOpts["type"] != "" {
		from.Notes = []string{"the volume " + v.Source + " lies on the machine's disk, whatever its driver_opts say"}
	}
	if n.IsDir() {
		s.inherit(from.Source, v.Target)
	}
	return n, from
}

// volume returns a named or an anonymous volume. It starts with what the image has at its place.
func (s *service) volume(v types.ServiceVolumeConfig) *tree.Node {
	if s.project.Volumes[v.Source].External {
		s.note("the external volume %s starts empty", v.Source)
	}
	n := tree.Dir()
	n.Open = s.image.Files.Unsure(v.Target) && !s.image.Plain
	if old := s.image.Files.Get(v.Target); old.IsDir() && (v.Volume == nil || !v.Volume.NoCopy) {
		n = old.Clone()
	}
	n.Volume, n.Base = true, false
	return n
}

// asBind returns the bind mount that a named volume stands for, and any other mount as it is.
func (p *project) asBind(v types.ServiceVolumeConfig) types.ServiceVolumeConfig {
	options := p.Volumes[v.Source].DriverOpts
	if v.Type == types.VolumeTypeVolume && options["device"] != "" && strings.Contains(options["o"], "bind") {
		v.Type, v.Source = types.VolumeTypeBind, absolute(p.WorkingDir, options["device"])
	}
	return v
}

// bind returns the files of a bind mount, and notes in from whether they can be shared.
func (s *service) bind(v types.ServiceVolumeConfig, from *stack.Attached) *tree.Node {
	if strings.HasSuffix(v.Source, ".sock") || path.Base(v.Target) == "docker.sock" {
		s.Problems = append(s.Problems, stack.Problem{
			Key: "volumes", Text: "it mounts the socket " + v.Source + ", which a world does not have",
			Docker: path.Base(v.Source) == "docker.sock" || path.Base(v.Target) == "docker.sock",
		})
		return nil
	}
	n := tree.Dir()
	if s.project.holds(v.Source) {
		v.Source = s.orSample(v.Source)
	}
	switch _, err := os.Stat(v.Source); {
	case !s.project.holds(v.Source):
		if script.IsSystemFile(v.Target) {
			return nil
		}
		s.note("%s starts empty, since its source lies outside of the project", v.Target)
	case s.keepsData(v):
		if entries, _ := os.ReadDir(v.Source); len(entries) > 0 || err == nil && !readable(v.Source) {
			s.note("%s starts empty, and not with the data in %s", v.Target, v.Source)
		}
	case err == nil:
		if n, err = tree.Read(v.Source, nil); err != nil {
			s.problem("volumes", "%s can't be read: %v", v.Source, err)
			return nil
		}
	case path.Ext(v.Target) != "" && path.Ext(v.Target) != ".d":
		s.omit("%s does not exist, so %s is an empty directory, as under Docker", v.Source, v.Target)
		from.Source = ""
		return n
	}
	if !hasGoCode(n) {
		s.dropDataOfServers(n, from.Source)
	}
	// An empty directory is there to be written. One with files is, as a rule, there to be read.
	hasFiles := slices.ContainsFunc(n.Names(), func(name string) bool { return !strings.HasPrefix(name, ".git") })
	empty := n.IsDir() && !hasFiles
	n.Volume = empty && !v.ReadOnly
	from.Copied = !empty
	return n
}

func readable(dir string) bool {
	_, err := os.ReadDir(dir)
	return err == nil
}

// keepsData reports whether a bind mount is the data directory of a published server. What lies there is left over
// from runs under Docker.
func (s *service) keepsData(v types.ServiceVolumeConfig) bool {
	if info, err := os.Stat(v.Source); err == nil && !info.IsDir() {
		return false
	}
	job := s.Entrypoint != nil || script.IsShell(s.Command)
	if s.image.Plain || v.ReadOnly || job && below(v.Target, "/data") {
		return false
	}
	return below(v.Target, dataDirs) || slices.Contains(s.Env, "PGDATA="+v.Target)
}

// holds reports whether a real path belongs to the project: to its repository or module, to a build context, or to
// the directory above the compose file.
func (p *project) holds(name string) bool {
	roots := []string{p.WorkingDir}
	for dir := p.WorkingDir; filepath.Dir(dir) != dir; dir = filepath.Dir(dir) {
		marked := slices.ContainsFunc([]string{".git", "go.mod", "go.work"}, func(mark string) bool {
			return exists(filepath.Join(dir, mark))
		})
		// The parent does not count if it is as general as /tmp or /home.
		if marked || dir == filepath.Dir(p.WorkingDir) && strings.Count(filepath.ToSlash(dir), "/") > 1 {
			roots = append(roots, dir)
		}
	}
	for _, s := range p.Services {
		if s.Build != nil {
			roots = append(roots, s.Build.Context)
		}
	}
	return slices.ContainsFunc(roots, func(root string) bool {
		rel, err := filepath.Rel(root, name)
		return err == nil && filepath.IsLocal(rel)
	})
}

// object returns the file of a config or a secret.
func (s *service) object(key string, ref types.FileReferenceConfig, o types.FileObjectConfig) *tree.Node {
	n := tree.File(o.Content)
	value, set := s.project.Environment[o.Environment]
	switch {
	case o.File != "":
		n, err := tree.Read(s.orSample(o.File), nil)
		if err != nil {
			s.problem(key, "the file %s of %s can't be read; create it, as Docker needs it too", o.File, ref.Source)
		}
		return n
	case o.Environment != "" && !set:
		s.problem(key, "%s comes from the variable %s, which is not set", ref.Source, o.Environment)
		s.Problems[len(s.Problems)-1].Variable = o.Environment
		return nil
	case o.Environment != "":
		n.Data = value
	case bool(o.External) || o.Name == "":
		s.problem(key, "%s is not among the %s that the compose file holds", ref.Source, key)
		return nil
	}
	if n.Mode = 0o444; ref.Mode != nil {
		n.Mode = fs.FileMode(*ref.Mode) & fs.ModePerm
	}
	return n
}
