package sim

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// noteInstalled notes that a real program, or a library of one, runs in the world.
func (w *World) noteInstalled(f machine.InstalledFile) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !f.Library {
		w.realStarts++
	}
	if f.Path != "" && !slices.Contains(w.installed, f) {
		w.installed = append(w.installed, f)
	}
}

// noteImage notes that a container image runs in the world.
func (w *World) noteImage(image *control.Image) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.images = append(w.images, image)
}

// noteProcessor notes which processor generated code on a node can see.
func (w *World) noteProcessor(n *Node, name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.processor = cmp.Or(name, plan.SimulatedProcessor)
	if c := w.compared; c != nil {
		c.generators = append(c.generators, n)
	}
}

// noteCall notes a system call of a real program on a node.
func (w *World) noteCall(n *Node, c machine.RealCall) {
	w.log.Mix(c.Hash)
	w.halt.called(w, c)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.realCalls++
	w.compared.addCall(n, c)
}

// installation returns the real programs of a world that has ended, nil if it had none.
func (w *World) installation() *plan.Installation {
	if len(w.installed)+len(w.images) == 0 {
		return nil
	}
	all := &plan.Installation{Programs: make(map[string]string), Libraries: make(map[string]string), Processor: w.processor}
	for i, image := range w.images {
		if i == 0 {
			all.Images = make(map[string]string)
		}
		all.Images[image.Name] = image.Digest
	}
	for _, f := range w.installed {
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
