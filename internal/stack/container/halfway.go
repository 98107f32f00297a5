package container

import (
	"bytes"
	"fmt"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A service that opens one port and leaves another closed may be stuck halfway through its start, as when it serves
// its metrics and then waits for a database. More often the closed port is that of a feature which is turned off.
// This file tells the two apart by the attempts to connect that the network has noted. Where that is not certain, the user
// only gets a warning.

// A lineage recognizes the goroutines that work for the main goroutine of a process. Libraries such as net/http
// dial in a new goroutine while their caller waits, and package net starts further ones for each address. So the
// newest child of the main goroutine counts too, with its own children, but only while it is new: one that goes on
// trying by itself is a background task, such as an exporter of traces.
type lineage struct {
	main, child string    // as stack traces name them
	childNumber uint64    // in the world's order of creation
	childSeen   time.Time // for the first time
}

// childIsNew is how long a child has from its first look-up until it dials.
const childIsNew = time.Second

// forMain reports whether the calling goroutine works for the main goroutine. The network's lock is held.
func (l *lineage) forMain() bool {
	self, parent := selfAndParent()
	if self == l.main {
		return true
	}
	if m, _ := kernel.Now(); parent == l.main && m.Goroutine > l.childNumber {
		l.child, l.childNumber, l.childSeen = self, m.Goroutine, kernel.WorldTime()
	}
	return l.child != "" && (self == l.child || parent == l.child) && kernel.WorldTime().Sub(l.childSeen) < childIsNew
}

// selfAndParent returns the ids of the calling goroutine and of the one that has started it.
func selfAndParent() (self, parent string) {
	var stack []byte
	kernel.Unmarked(0, func() { stack = debug.Stack() })
	word := []byte("goroutine ") // it begins a stack trace, and comes again where that names the creator
	idAt := func(i int) string {
		rest := stack[i+len(word):]
		return string(rest[:len(rest)-len(bytes.TrimLeft(rest, "0123456789"))])
	}
	return idAt(0), idAt(bytes.LastIndex(stack, word))
}

// watchStart is the first call of a process's main goroutine.
func (c *Container) watchStart() {
	c.watchEarlyStart()
	if c.Listen.Service == "" {
		return
	}
	listen := &c.Listen
	kernel.Unmarked(0, func() {
		self, _ := selfAndParent()
		m, _ := kernel.Now()
		c.locked(func() { c.mainGoroutine = m.Goroutine })
		hooks.OfHost(c.node.Host).WatchDemand(listen.Ports, (&lineage{main: self}).forMain)
	})
}

// neverOpened returns those of some ports that the node has never opened to other nodes.
func (c *Container) neverOpened(ports []int) []int {
	ever := c.ports().Ever
	return slices.DeleteFunc(slices.Clone(ports), func(port int) bool {
		return slices.ContainsFunc(ever, func(p hooks.Port) bool { return p.Number == port && !p.Loopback })
	})
}

// insistent is how many refused connections show that a test needs a port. A test that checks that a port is closed
// asks once for each of the node's two addresses.
const insistent = 10

// stuckHalfway returns the evidence that the node has not finished its start, and the ports that are missing for
// that reason. It returns "" if there is no such evidence.
func (c *Container) stuckHalfway() (evidence string, missing []int) {
	listen := &c.Listen
	closed := c.neverOpened(listen.Promised)
	if len(closed) == 0 {
		return "", nil
	}
	demand := c.demand()
	var asked []int // by anybody
	byTest := make(map[int]int)
	for dial, times := range demand.Dials {
		if !slices.Contains(closed, dial.Port) {
			continue
		}
		asked = append(asked, dial.Port)
		if Of(c.runtime.Nodes.Named(dial.From)) == nil {
			byTest[dial.Port] += times
		}
	}
	slices.Sort(asked)
	// A service that somebody uses, or that nobody needs, may have any reason to leave a port closed.
	if missing = slices.Compact(asked); missing == nil || c.serviceIsUsed() {
		return "", nil
	}
	if i := slices.IndexFunc(demand.Waits, goesOnTrying); i >= 0 && !c.mainAccepts() {
		return "its main goroutine still tries to reach " + demand.Waits[i].Peer + ", and has never succeeded", missing
	}
	missing = slices.DeleteFunc(missing, func(port int) bool { return byTest[port] < insistent })
	if len(missing) > 0 {
		return "the test keeps dialling it there, and nobody has used its other ports", missing
	}
	return "", nil
}

// goesOnTrying reports whether another attempt is to be expected. Pauses between attempts often double, and are
// rarely longer than a minute at first.
func goesOnTrying(w hooks.Wait) bool {
	return w.Last <= min(max(2*(w.First-w.Last), 75*time.Second), ReadyWithin/2)
}

// waitsInVain reports whether the node runs, has no port open, and its main goroutine keeps trying to reach a peer
// that it has never reached. That is how a worker looks whose queue is missing.
func (c *Container) waitsInVain() (yes bool) {
	kernel.Unmarked(0, func() {
		keepsTrying := func(w hooks.Wait) bool { return w.First-w.Last > childIsNew && goesOnTrying(w) }
		yes = c.node.Running() && c.everOpened() == nil && slices.ContainsFunc(c.demand().Waits, keepsTrying)
	})
	return yes
}

// servesElsewhere reports whether the ports of the container are evidently out of date: nobody has asked for
// them, and the node has opened another one that is used, or that its settings have put in the place of a hint.
func (c *Container) servesElsewhere() (yes bool) {
	kernel.Unmarked(0, func() {
		listen, open := &c.Listen, c.everOpened()
		if open == nil {
			return
		}
		demand := c.demand()
		for dial := range demand.Dials {
			if slices.Contains(listen.Ports, dial.Port) {
				return
			}
		}
		yes = c.serviceIsUsed() || listen.Hinted && c.isSetUpFor(open, demand) && !c.isSetUpFor(listen.Ports, demand)
	})
	return yes
}

func (c *Container) everOpened() (ports []int) {
	for _, p := range c.ports().Ever {
		if !p.Loopback {
			ports = append(ports, p.Number)
		}
	}
	return ports
}

// serviceIsUsed reports whether another node has turned to an open port of the node, or of one of its replicas.
func (c *Container) serviceIsUsed() bool {
	return slices.ContainsFunc(c.runtime.All(), func(replica *Container) bool {
		if replica.Listen.Service != c.Listen.Service {
			return false
		}
		demand, open := replica.demand(), replica.everOpened()
		for dial := range demand.Dials {
			if dial.From != replica.Name && slices.Contains(open, dial.Port) {
				return true
			}
		}
		return demand.Datagrams > 0
	})
}

// isSetUpFor reports whether the node's variables or arguments name one of some ports, or its health check dials one.
func (c *Container) isSetUpFor(ports []int, demand hooks.Demand) bool {
	var settings []string
	c.locked(func() {
		settings = slices.Concat(c.Env, c.launched.Env, c.launched.Args)
		for _, p := range c.node.Sidecars() {
			if p.Serves {
				settings = slices.Concat(settings, p.Step.Env, p.Step.Args)
			}
		}
	})
	words := strings.FieldsFunc(strings.Join(settings, " "), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
	return slices.ContainsFunc(ports, func(port int) bool {
		return slices.Contains(words, strconv.Itoa(port)) || demand.Dials[hooks.Dial{From: c.Name, Port: port}] > 0
	})
}

// mainAccepts reports whether the node's main goroutine waits for connections. It has then finished its start, and
// its children are handlers of requests.
func (c *Container) mainAccepts() bool {
	var main uint64
	c.locked(func() { main = c.mainGoroutine })
	return slices.ContainsFunc(kernel.Stacks(), func(s kernel.Stack) bool {
		return s.Goroutine == main && slices.ContainsFunc(s.Frames, func(f kernel.Frame) bool {
			return f.Func == "net.(*netFD).accept"
		})
	})
}

// halfway describes a node that is stuck in its start although it may have opened some ports. It returns "" for others.
func (c *Container) halfway() (text string) {
	kernel.Unmarked(0, func() {
		evidence, missing := c.stuckHalfway()
		if evidence == "" {
			return
		}
		listen := &c.Listen
		text = fmt.Sprintf("it has never listened on %s: %s%s\nIf that is intended, %s.", anyOf(missing), evidence,
			c.LastWords(), results.WaivePorts(listen.Service, listen.Composed, missing))
	})
	return text
}
