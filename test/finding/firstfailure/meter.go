package firstfailure

import (
	"slices"
	"strings"
	"time"
)

// workerSuffix ends the name of a test binary.
const workerSuffix = ".test"

// A process is a snapshot of a running process and its descendants.
type process struct {
	pid      int
	name     string        // of its executable
	cpu      time.Duration // its own, and that of the children that it has waited for
	children []process
}

func (p process) isWorker() bool { return strings.HasSuffix(p.name, workerSuffix) }

func (p process) total() time.Duration {
	sum := p.cpu
	for _, child := range p.children {
		sum += child.total()
	}
	return sum
}

// A meter adds up the CPU time of a campaign from the start of its first worker. It leaves out the
// go commands that run later, such as those with which a worker links the programs of its worlds.
type meter struct {
	used   time.Duration
	before time.Duration         // what the campaign had used when its first worker started
	builds map[int]time.Duration // by the ID of the go command; nil until that start
}

func (m *meter) update(campaign process) {
	if m.builds == nil {
		if !slices.ContainsFunc(campaign.children, process.isWorker) {
			return
		}
		m.before = campaign.cpu
		m.builds = make(map[int]time.Duration)
	}
	m.noteBuilds(campaign)
	used := campaign.total() - m.before
	for _, build := range m.builds {
		used -= build
	}
	// A snapshot lacks a process that ends while it is taken.
	m.used = max(m.used, used)
}

func (m *meter) noteBuilds(p process) {
	if p.name == "go" {
		m.builds[p.pid] = max(m.builds[p.pid], p.total())
		return
	}
	for _, child := range p.children {
		m.noteBuilds(child)
	}
}
