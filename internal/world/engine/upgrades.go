package engine

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// noteUpgrade keeps for reports that a node is about to get another release, whose name may be "". An upgrade by a fault
// has an event instead.
func (w *World) noteUpgrade(n *node.Node, release string) {
	kernel.Aside(func() {
		w.upgrades = append(w.upgrades, trace.Upgrade{Node: n.Name, At: w.now(), Release: release})
	})
}

func (c worldControl) NoteUpgrade(node, release string) {
	c.w.noteUpgrade(c.w.nodes.Named(node), release)
}

func (c worldControl) NoteRolloutOrder(nodes []string) {
	kernel.Aside(func() { c.w.rolloutOrder = append(c.w.rolloutOrder, nodes...) })
}

// namedBoot returns the last of some versions that World.Version has named. Its boot function is nil if there is none.
func (w *World) namedBoot(versions []string) (name string, boot api.Boot) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, version := range versions {
		if w.versions[version] != nil {
			name, boot = version, w.versions[version]
		}
	}
	return name, boot
}

func (c serialControl) Upgradable(names, versions []string) (nodes []api.Node, err error) {
	w := c.w
	for _, version := range versions {
		if (cluster{w}).Version(version) == nil {
			return nil, fmt.Errorf("no version is called %q; World.Version makes one known", version)
		}
	}
	_, boot := w.namedBoot(versions)
	all := slices.Clone(w.nodes.All())
	place := func(n *node.Node) int { return slices.Index(w.rolloutOrder, n.Name) }
	slices.SortStableFunc(all, func(a, b *node.Node) int { return place(a) - place(b) })
	for _, n := range all {
		isOwn := !n.Client && !n.IsExternal() && !n.Server
		if names != nil && !slices.Contains(names, n.Name) || names == nil && !isOwn {
			continue
		}
		if _, programs := w.containers.InRelease(n, versions); boot != nil || programs != nil {
			nodes = append(nodes, nodeOf(n))
		}
	}
	if nodes == nil {
		return nil, errors.New("no node would get another program, so there is no deploy to check; " +
			"start the nodes with the old release, and name the new one last")
	}
	return nodes, nil
}

func (c serialControl) IsJob(name string) bool {
	own := container.Of(c.w.nodes.Named(name))
	return own != nil && own.Finished()
}

func (c serialControl) Upgrade(name string, versions []string) {
	w, n := c.w, c.w.nodes.Named(name)
	if release, boot := w.namedBoot(versions); boot != nil {
		w.noteUpgrade(n, release)
		nodeOf(n).restartWith(boot)
		return
	}
	steps, programs := w.containers.InRelease(n, versions)
	w.noteUpgrade(n, strings.Join(programs, " and "))
	container.Of(n).ReplaceSteps(steps)
}
