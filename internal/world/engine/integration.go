package engine

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/node"
)

// An integration is what a world has for an existing test.
type integration struct {
	w *World

	servers    control.Servers // nil if it has none
	test       *node.Node      // nil unless the world runs an existing test
	mayLookFor func() bool     // see machine.Machine

	// What follows is guarded by the world's lock.
	noted     results.Servers
	unknown   []string // the names that the test has looked up in vain
	lookedFor []string // the same for variables, whoever has asked
	refusal   error    // the first of Docker's API, which says more than what a client does on its way there
}

// runIntegration implements [control.Integration].
func runIntegration(
	t *testing.T, c api.Config, test func(*testing.T), probe bool, earlier []string, begin func(any) control.Servers,
) {
	t.Helper()
	testConfig{Config: c, servers: !probe}.runExisting(t, test, earlier, begin)
}

// serversNoted returns what the test has asked for. A difference may quote its settings.
func (it *integration) serversNoted() results.Servers {
	s := it.noted
	s.Unreached = append(it.missedPorts(), s.Unreached...)
	s.Listened = it.openedPorts()
	s.Differences = slices.Clone(s.Differences)
	for i, text := range s.Differences {
		s.Differences[i] = it.w.masking.secrets().Mask(text)
	}
	return s
}

// addNodeWithServers starts the servers of a test, and returns its node. Only that gets a disk with these options.
func (it *integration) addNodeWithServers(servers control.Servers, o disk.Options) *Node {
	it.servers = servers
	env, name := servers.Start(), "test"
	if it.w.config.suite != nil { // reports take what that node sends for the checks of a test
		name = "test-process"
	}
	n := it.w.addNode(node.Options{Name: name, DiskOptions: &o})
	n.node.Machine.Variables = append(n.node.Machine.Variables, env...)
	servers.Attach(n.handle)
	return n
}

// repositoryFiles is packageFiles for an integration test, whose migrations and settings may lie anywhere in its
// repository.
var repositoryFiles = sync.OnceValues(func() (*hooks.Image, error) {
	files, err := packageFiles()
	module := cmp.Or(project.ModuleRoot(packageFolder), packageFolder)
	if err != nil {
		return nil, err
	}
	return hooks.Images.Extend(files, func(to any) error {
		return copyFolder(to.(*disk.Disk), cmp.Or(project.RepositoryRoot(module), module), func(name string) bool {
			const maxOutside = 1 << 20 // the repository may have much else
			if filepath.Ext(name) == ".go" || strings.HasPrefix(name, filepath.Join(module, "vendor")+"/") {
				return false
			}
			info, err := os.Lstat(name)
			return err == nil && (info.Size() <= maxOutside || strings.HasPrefix(name, module+"/"))
		})
	})
})
