package simnet

import (
	"testing"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// cutOff reports whether a packet from a to b would be lost to a cut.
func (w *world) cutOff() bool {
	w.net.lock()
	defer w.net.unlock()
	l, err := w.net.linkNamed("a", "b")
	w.must(err)
	reason, _ := w.net.cutOff(l)
	return reason == LostToCut
}

// Each way to heal a cut heals it, unless cuts are kept; then each is counted.
func TestKeepCuts(t *testing.T) {
	for name, test := range map[string]struct {
		cut  func(*world) (end func(), err error)
		heal func(w *world, end func())
	}{
		"partition healed": {
			func(w *world) (func(), error) { return w.net.Partition([]string{"a"}, []string{"b"}) },
			func(w *world, _ func()) { w.net.Heal() }},
		"partition ended": {
			func(w *world) (func(), error) { return w.net.Partition([]string{"a"}, []string{"b"}) },
			func(_ *world, end func()) { end() }},
		"partition spared": {
			func(w *world) (func(), error) { return w.net.Partition([]string{"a"}, []string{"b"}) },
			func(w *world, _ func()) { w.net.HealAmong([]string{"a", "b"}) }},
		"cut healed": {
			func(w *world) (func(), error) { return w.net.Cut(there) },
			func(w *world, _ func()) { w.net.Heal() }},
		"cut ended": {
			func(w *world) (func(), error) { return w.net.Cut(there) },
			func(_ *world, end func()) { end() }},
		"cut spared": {
			func(w *world) (func(), error) { return w.net.Cut(there) },
			func(w *world, _ func()) { w.net.HealAmong([]string{"a", "b"}) }},
	} {
		for _, keep := range []bool{false, true} {
			inWorld(t, Config{}, func(w *world) {
				used := 0
				if keep {
					hooks.OfNetwork(w.net).Configure(hooks.NetworkConfig{Log: w.log, KeepCuts: func() { used++ }})
				}
				end := w.begin(test.cut(w))
				if !w.cutOff() {
					w.Errorf("%s: not cut", name)
				}
				test.heal(w, end)
				if w.cutOff() != keep {
					w.Errorf("%s: cut after it was healed: %t; want %t", name, w.cutOff(), keep)
				}
				if counted := used > 0; counted != keep {
					w.Errorf("%s: counted %t; want %t", name, counted, keep)
				}
				// What else lies on a link ends all the same, and can come again.
				end = w.begin(w.net.Clog(there))
				w.net.Heal()
				end()
				w.begin(w.net.Slow(there, 2))
				w.net.Heal()
				if l := w.net.links[[2]int{0, 1}]; l.clog.on || l.slow.on {
					w.Errorf("%s: clogged %t, slow %t after Heal", name, l.clog.on, l.slow.on)
				}
			})
		}
	}
}
