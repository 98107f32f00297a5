package engine

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/node"
)

// realPrograms is what a world knows of the Linux programs that run in it.
type realPrograms struct {
	w *World

	files         []machine.InstalledFile // that have run
	starts, calls uint64                  // how often one was started, and their system calls
	processor     string                  // see plan.Installation
	loopSeen      time.Duration           // when a thread last waited in a loop without a system call; 0 for never
	unable        string                  // why this machine could not start one; see endIfUnfit
}

// noteInstalled notes that a real program, or a library of one, runs in the world.
func (r *realPrograms) noteInstalled(f machine.InstalledFile) {
	r.w.mu.Lock()
	defer r.w.mu.Unlock()
	if !f.Library {
		r.starts++
	}
	if f.Path != "" && !slices.Contains(r.files, f) {
		r.files = append(r.files, f)
	}
}

// noteProcessor notes which processor generated code on a node can see.
func (r *realPrograms) noteProcessor(n *node.Node, name string) {
	r.w.mu.Lock()
	defer r.w.mu.Unlock()
	r.processor = cmp.Or(name, plan.SimulatedProcessor)
	r.w.compared.Generates(n)
}

// noteCall notes a system call of a real program on a node.
func (r *realPrograms) noteCall(n *node.Node, c machine.RealCall) {
	w := r.w
	w.log.Mix(c.Hash)
	w.halt.called(w, c)
	w.mu.Lock()
	defer w.mu.Unlock()
	r.calls++
	w.compared.Called(n, c)
}

// installation returns the real programs of a world that has ended, nil if it had none.
func (r *realPrograms) installation() *plan.Installation {
	if len(r.files)+len(r.w.containers.Images()) == 0 {
		return nil
	}
	all := &plan.Installation{Programs: make(map[string]string), Libraries: make(map[string]string),
		Processor: r.processor}
	for i, image := range r.w.containers.Images() {
		if i == 0 {
			all.Images = make(map[string]string)
		}
		all.Images[image.Name] = image.Digest
	}
	for _, f := range r.files {
		if f.Library {
			all.Libraries[f.Name] = hashOf(f)
		} else {
			all.Programs[f.Name] = hashOf(f)
		}
	}
	return all
}

// installedHashes keeps the results of hashOf, which reads whole programs.
var installedHashes sync.Map

func hashOf(f machine.InstalledFile) string {
	if hash, ok := installedHashes.Load(f); ok {
		return hash.(string)
	}
	sum := sha256.New()
	file, err := os.Open(f.Path)
	if err == nil {
		defer file.Close()
		_, err = io.Copy(sum, file)
	}
	if err != nil {
		return "unreadable"
	}
	hash := hex.EncodeToString(sum.Sum(nil))
	installedHashes.Store(f, hash)
	return hash
}
