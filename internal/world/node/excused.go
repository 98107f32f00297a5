package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/place"
)

// To exit is often the right answer to a failing disk, so such an exit fails no world. But a bug in the handling
// of that error often ends in a panic or a failed audit soon afterwards. So an end is excused only if it is about
// the error.

const (
	// superviseAfter is how long a process is down that gave up because of its disk.
	superviseAfter = time.Second
	// giveUpWithin is how long after an error of its disk a process may exit without naming that error. A process
	// that is asked to stop has as long.
	giveUpWithin = stopGrace
	// checkWithin is how long after a read of damaged data a panic counts as the check of that data, and how long
	// after a logger's line as that logger's.
	checkWithin = time.Second
)

// A diskHarm is what faults of its disk have done to a node's process.
type diskHarm struct {
	hooks.DiskHarm
	node *Node
}

// diskHarm returns what faults of a plan or a storm have done to the present process, and to its guests. What a test
// injects by itself is its own business.
func (n *Node) diskHarm() (h diskHarm) {
	c := n.cluster
	c.mu.Lock()
	// Any node counts, since disks may be swapped.
	planned := slices.ContainsFunc(c.nodes, func(n *Node) bool { return n.faults.disk })
	d, p, last := n.disk, n.process, n.lastGuest
	c.mu.Unlock()
	if h.node = n; !planned || d == nil {
		return h
	}
	groups := n.groups(p)
	if last != nil {
		groups = append(groups, last.Group)
	}
	for _, g := range groups {
		h.Add(hooks.OfDisk(d).HarmTo(g))
	}
	return h
}

// within reports whether the process has run for at most so long since a time.
func (h diskHarm) within(limit time.Duration, t time.Time) bool {
	h.node.cluster.mu.Lock()
	thawed := h.node.faults.thawed
	h.node.cluster.mu.Unlock()
	since := kernel.WorldTime().Sub(t)
	if !thawed.from.Before(t) { // a pause does not count
		since -= thawed.to.Sub(thawed.from)
	}
	return !t.IsZero() && since <= limit
}

// isIn reports whether a value wraps or quotes one of the errors. Libraries keep such an error, and return
// it from a later call.
func (h diskHarm) isIn(value any) bool {
	err, _ := value.(error)
	text := fmt.Sprint(value)
	return slices.ContainsFunc(h.Errnos, func(errno syscall.Errno) bool {
		return errors.Is(err, errno) || strings.Contains(text, errno.Error()) || holds(reflect.ValueOf(value), errno, deepestError)
	})
}

// deepestError ends the search in errors that refer to each other.
const deepestError = 16

// holds reports whether a value is an errno, or a struct that leads to it through fields that are errors. Neither
// errors.Is nor fmt looks into a field that is not exported, as in panic(abort{err}).
func holds(v reflect.Value, errno syscall.Errno, depth int) bool {
	switch {
	case !v.IsValid() || depth == 0:
	case v.Type() == reflect.TypeOf(errno):
		return v.Uint() == uint64(errno)
	case v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface:
		return holds(v.Elem(), errno, depth-1)
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); f.Type().Implements(reflect.TypeFor[error]()) && holds(f, errno, depth-1) {
				return true
			}
		}
	}
	return false
}

// BlamesDisk reports whether a fault of its disk explains that the node's process ends with an error. Panics
// has the values with which it has panicked, if any.
func (n *Node) BlamesDisk(err error, panics ...any) bool {
	h := n.diskHarm()
	if !h.Any() || slices.ContainsFunc(panics, IsMistake) {
		return false
	}
	if len(panics) == 0 || n.Server { // the panics of a server that Terrella supplies are not the user's to fix
		return h.explainsExit(err)
	}
	for i, later := range panics[1:] { // a deferred call may pass a panic on, or may have a bug of its own
		if !h.isIn(later) && !strings.Contains(fmt.Sprint(later), fmt.Sprint(panics[i])) {
			return false
		}
	}
	return h.isIn(panics[0]) || h.isLoggedWith(panics[0]) || h.within(checkWithin, h.Damaged)
}

// explainsExit is BlamesDisk for a process that has not panicked.
func (h diskHarm) explainsExit(err error) bool {
	named := h.node.Process().System.SaidLast(func(lines string) bool { return h.isIn(lines) })
	now, _ := kernel.Now()
	switch {
	case h.isIn(err):
		return true
	case h.within(h.Busy+kernel.LongestHold, named): // it names the error as it exits
		return true
	case h.within(checkWithin, named) && !h.VictimWrote: // only other goroutines have finished their work
		return true
	case h.within(giveUpWithin, named) && !h.Wrote.After(named): // it has only cleaned up since
		return true
	case h.within(giveUpWithin, named) && h.hasShutDown():
		return true
	case h.within(giveUpWithin, h.Damaged): // damaged data comes with no error that it could name
		return true
	case !h.within(giveUpWithin, h.Failed):
		return false
	case h.node.Server: // the user can't change how it gives up
		return true
	case h.Reported: // its log is a file
		return true
	case h.Victim == now.Goroutine && !h.VictimWrote: // only other goroutines have written since
		return true
	case h.within(h.Busy+kernel.LongestHold, h.Failed): // it has only rolled back or closed its files, as SQLite does
		return true
	}
	// A program that has gone on writing has got over the error, or has dropped it. So this exit has another reason.
	return h.Wrote.IsZero()
}

// hasShutDown reports whether the process had stopped listening before it wrote again, as a graceful shutdown does.
func (h diskHarm) hasShutDown() bool {
	shut := hooks.OfHost(h.node.Host).Ports().Shut
	return h.within(giveUpWithin, shut) && !h.Resumed.Before(shut)
}

// isLoggedWith reports whether the value of a panic is the message of a line that has one of the errors too.
// A structured logger writes such a line, and then panics with the message alone.
func (h diskHarm) isLoggedWith(value any) bool {
	system := h.node.Process().System
	line, at := system.SaidBeforePanic()
	message, isText := value.(string)
	switch v := value.(type) {
	case goproc.Crash: // a program with C has printed the panic's stack since
		line, isText = v.Logged, true
		message, _, _ = strings.Cut(v.Report, "\n")
		_, at = system.Said()
	case error:
		message, isText = v.Error(), true
	}
	if !isText || !h.isIn(line) || !h.within(checkWithin, at) {
		return false
	}
	if message = strings.TrimSpace(message); message == "" { // a logger may have none, but any line would match
		return !place.IsOwn(place.PanicFrame(h.node.exitStack()))
	}
	inJSON, _ := json.Marshal(message) // any string has such a form
	return hasField(line, message) || strings.Contains(line, strconv.Quote(message)) || strings.Contains(line, string(inJSON))
}

// hasField reports whether a text is a whole field of a line, and not some words of a longer sentence. What may
// stand directly before it is a level in capitals or a time, and what may follow it is a key with its value.
func hasField(line, text string) bool {
	const before, after = `(^|[^\pL\pN ]|[^\p{Ll} ] +)`, `($|[^\pL\pN ]| +($|[^\pL\pN ]|[\w.-]+=))`
	const colour = `\x1b\[[0-9;]*m`
	line = regexp.MustCompile(colour).ReplaceAllString(line, "")
	is, _ := regexp.MatchString(before+regexp.QuoteMeta(text)+after, line) // a text that is no UTF-8 is quoted in the line
	return is
}

// IsMistake reports whether the value of a panic stands for a bug whatever has led to it, as a nil pointer does.
func IsMistake(value any) bool {
	_, is := value.(runtime.Error)
	crash, _ := value.(goproc.Crash)
	return is || crash.Mistake
}

// gaveUp reports whether a process that ends with an error has given up because of its disk, or because time was
// skipped. It is then started again, as an init system does, until it stays.
func (n *Node) gaveUp(err error, panics ...any) bool {
	c, blamesDisk := n.cluster, n.BlamesDisk(err, panics...)
	excused := blamesDisk || n.blamesSkip(panics)
	var incarnation int
	n.locked(func() { n.faults.restart, incarnation = excused, n.incarnation })
	if !excused {
		n.explainNoExcuse(panics)
		return false
	}
	if blamesDisk {
		n.noteExcused(results.Exit{})
	}
	c.World.Logf("node %s gives up: %v", n.Name, err)
	healed := c.Injector.Healed()
	c.System.Go(n.Key.Name("supervisor").Num(uint64(incarnation)), func() {
		if !faults.Wait(superviseAfter, healed) {
			return // Heal has started it
		}
		again := false
		n.locked(func() {
			again = n.incarnation == incarnation && n.faults.restart && n.faults.holds == 0 && !n.process.Ending
		})
		if again {
			n.comeBack()
		}
	})
	return true
}

// explainNoExcuse tells the reader of a report why the end of a process fails the world although its disk has just
// failed.
func (n *Node) explainNoExcuse(panics []any) {
	if slices.ContainsFunc(panics, IsMistake) {
		return
	}
	note := "sim: the disk has just failed, but this panic does not name that error. " +
		"If the program means to give up, let it panic with the error."
	if len(panics) == 0 {
		note = "sim: the disk has just failed, but the program has written again since, and its last words " +
			"do not name that error. If it means to give up, let it print the error as it exits."
	}
	kernel.Unmarked(0, func() {
		if h := n.diskHarm(); h.within(giveUpWithin, h.Failed) {
			n.cluster.World.Note(note)
		}
	})
}

// noteExcused counts the end of the current process, so that a test which passes can say what it has let pass.
func (n *Node) noteExcused(exit results.Exit) {
	exit.Where = "node " + n.Name
	exit.Server = n.Server
	exit.Times = 1
	stack := n.exitStack()
	isWanted := place.IsOwn // its line says more than that of a logger
	if !slices.ContainsFunc(stack.Frames, place.IsOwn) {
		isWanted = func(f kernel.Frame) bool { return !source.Standard(f.Func, source.TestPackage()) }
	}
	stack.Frames = slices.DeleteFunc(slices.Clone(stack.Frames), func(f kernel.Frame) bool {
		return f != kernel.DeferredFrame && !isWanted(f)
	})
	if site := place.OfPanic(stack); site.File != "" && !exit.Server {
		exit.Where = fmt.Sprintf("%s:%d", site.File, site.Line)
	}
	n.locked(func() { n.cluster.excused.Add(exit) })
}

// noteEarlyStart counts the panic of a process whose server was not up. Several callers may ask about the same panic.
func (n *Node) noteEarlyStart() {
	var isNew bool
	n.locked(func() {
		isNew = n.earlyStart != n.incarnation+1
		n.earlyStart = n.incarnation + 1
	})
	if isNew {
		n.noteExcused(results.Exit{TooEarly: true})
	}
}
