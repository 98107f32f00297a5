package console

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// A progress says how far a verb has come: on a terminal in one line that is updated, and in a log
// by a line for each change.
type progress struct {
	to       io.Writer
	terminal bool

	mu    sync.Mutex
	shown bool // the line on the terminal
	busy  bool // something is watched

	log history // only the one that watches uses it
}

// Screen is where all of the command say how far they have come.
var Screen = newProgress(os.Stderr)

func newProgress(to *os.File) *progress {
	return &progress{to: to, terminal: IsTerminal(to)}
}

// IsTerminal reports whether a file is a character device other than the null device.
func IsTerminal(f *os.File) bool {
	info, err := f.Stat()
	if err != nil || info.Mode()&os.ModeCharDevice == 0 {
		return false
	}
	null, err := os.Stat(os.DevNull)
	return err != nil || !os.SameFile(info, null)
}

const (
	progressAfter = 2 * time.Second // until the first line; what is over sooner needs none
	progressLook  = 500 * time.Millisecond
	progressPause = 10 * time.Second // between lines of a log that differ only in their numbers
)

// A history is what a log has been told.
type history struct {
	texts, stages map[string]bool // a stage is a text without its numbers
	last          time.Time
}

var numbers = regexp.MustCompile(`[0-9][0-9.hmsµn]*`)

// admit reports whether a text is worth a line now, and notes it if so. A new stage gets its line at once, new
// numbers get one after a pause, and no text gets a second one.
func (h *history) admit(text string, now time.Time) bool {
	stage := numbers.ReplaceAllString(text, "")
	if h.texts[text] || h.stages[stage] && now.Sub(h.last) < progressPause {
		return false
	}
	if h.texts == nil {
		h.texts, h.stages = make(map[string]bool), make(map[string]bool)
	}
	h.texts[text], h.stages[stage], h.last = true, true, now
	return true
}

// Watch shows what is done until the function that it returns is called, with the time that has
// passed and the time that is left. The status is a text, and the part of the work that is done,
// from 0 to 1; 0 means that nobody knows. While something is watched, nothing is shown of its
// parts.
func (p *progress) Watch(status func() (text string, done float64)) (stop func()) {
	if !p.begin() {
		return func() {}
	}
	began, ended := time.Now(), make(chan struct{})
	var wait sync.WaitGroup
	wait.Go(func() {
		work := pace{since: began}
		for next := progressAfter; ; next = progressLook {
			select {
			case <-ended:
				return
			case <-time.After(next):
				text, done := status()
				now := time.Now()
				if left := work.left(done, now); p.terminal || p.log.admit(text, now) {
					p.show(progressLine(text, now.Sub(began), left))
				}
			}
		}
	})
	return func() {
		close(ended)
		wait.Wait()
		p.mu.Lock()
		defer p.mu.Unlock()
		p.busy = false
		p.clear()
	}
}

// begin reports whether nothing is watched yet. Then something is.
func (p *progress) begin() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	was := p.busy
	p.busy = true
	return !was
}

// Watching reports whether something is watched.
func (p *progress) Watching() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.busy
}

// Write prints lines that stay, as they are.
func (p *progress) Write(lines []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clear()
	return p.to.Write(lines)
}

// A pace tells how long the rest of some work will take.
type pace struct {
	since      time.Time
	from, last float64 // the part that was done then, and at the last look
}

// left returns the time that is left, or 0 if nobody knows. When the part that is done falls far back, another stage has begun,
// and the time of the earlier ones says nothing about it.
func (p *pace) left(done float64, now time.Time) time.Duration {
	if done < p.last/2 {
		p.since, p.from = now, done
	}
	if p.last = done; done <= p.from || done >= 1 {
		return 0
	}
	return time.Duration(float64(now.Sub(p.since)) * (1 - done) / (done - p.from))
}

func progressLine(text string, took, left time.Duration) string {
	line := fmt.Sprintf("%v: %s", took.Round(time.Second), text)
	if left > 0 {
		line += fmt.Sprintf("; about %v left", left.Round(time.Second))
	}
	return line
}

func (p *progress) show(line string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.terminal {
		fmt.Fprintf(p.to, "terrella: %s\n", line)
		return
	}
	p.clear()
	fmt.Fprint(p.to, noWrap+line+wrap) // a line that went on in the next could not be taken away
	p.shown = true
}

// Status shows a line on a terminal, or takes it away if it is empty. It reports false if there is no terminal.
func (p *progress) Status(line string) bool {
	if p.terminal && line != "" {
		p.show(line)
	} else {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.clear()
	}
	return p.terminal
}

// Above returns a writer that takes the line on the terminal away before it writes to another.
func (p *progress) Above(to io.Writer) io.Writer { return above{p, to} }

type above struct {
	*progress
	to io.Writer
}

func (a above) Write(data []byte) (int, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.clear()
	return a.to.Write(data)
}

// What has a terminal cut lines that are too long, and go on with them in the next line again.
const (
	// Control sequences: whether a terminal cuts lines that are too long, or wraps them.
	noWrap = "\x1b[?7l"
	wrap   = "\x1b[?7h"
)

// clear removes the line from the terminal.
func (p *progress) clear() {
	if p.shown {
		fmt.Fprint(p.to, "\r\x1b[K")
		p.shown = false
	}
}

// Note prints a line that stays, after the command's name.
func (p *progress) Note(line string) {
	fmt.Fprintf(p, "terrella: %s\n", outside.Lines(strings.TrimSpace(line)))
}

// A Count says how many of some things are done.
type Count struct {
	Done, Of atomic.Int64
	What     string // that was done with how many things, such as "%d of %d failures replayed"
}

// Status is a status function for Watch.
func (c *Count) Status() (string, float64) {
	done, of := c.Done.Load(), c.Of.Load()
	return fmt.Sprintf(c.What, done, of), float64(done) / float64(max(of, 1))
}
