package sim

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/plan"
)

// noteInstalled notes that a real program, or a library of one, runs in the world.
func (w *World) noteInstalled(f machine.InstalledFile) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !f.Library {
		w.realStarts++
	}
	if !slices.Contains(w.installed, f) {
		w.installed = append(w.installed, f)
	}
}

// noteCall notes a system call of a real program, by the hash of its data.
func (w *World) noteCall(hash uint64) {
	w.log.Mix(hash)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.realCalls++
}

// installation returns the real programs of a world that has ended, nil if it had none.
func (w *World) installation() *plan.Installation {
	if len(w.installed) == 0 {
		return nil
	}
	all := &plan.Installation{Programs: make(map[string]string), Libraries: make(map[string]string)}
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
