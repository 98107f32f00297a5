package toolchain

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/orphans"
	"github.com/terrella-go/terrella/internal/base/processes"
)

// A Progress says what a go command that builds is doing, from the first second on, if that is what
// takes long the first time: compiling the standard library and downloading modules.
type Progress struct {
	// Ordinary has it tell of ordinary builds, too, if they take longer than two seconds.
	Ordinary bool

	to    io.Writer
	began time.Time

	mu   sync.Mutex
	once string // what is being built that is built only once, if that is known
}

// A Screen is a writer with a line of status. On a terminal each status replaces the one before.
type Screen interface {
	io.Writer
	// Status shows a line, or takes it away if it is empty. It reports false if the screen is no terminal.
	Status(line string) bool
}

// Notices is where the making of a toolchain is told. A command may set it to its Screen.
var Notices io.Writer = os.Stderr

// status shows what is done on a terminal. It reports false if there is none.
func (p *Progress) status(line string) bool {
	s, ok := p.to.(Screen)
	return ok && s.Status(line)
}

// NewProgress returns a Progress that writes lines to a writer.
func NewProgress(to io.Writer) *Progress { return &Progress{to: to, began: time.Now()} }

// Times between looks at what a go command does, and between lines about it.
const (
	look  = time.Second
	pause = 20 * time.Second
	// ordinary is how long an ordinary build takes before it is told of.
	ordinary = 2 * time.Second
)

func (p *Progress) say(format string, args ...any) {
	fmt.Fprintf(p.to, "terrella: "+format+"\n", args...)
}

// Run runs a go command that builds, and returns what it prints.
func (p *Progress) Run(cmd *exec.Cmd) ([]byte, error) {
	out := &downloads{progress: p}
	cmd.Stdout, cmd.Stderr = out, out
	defer orphans.Tie(cmd)()
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	defer p.Watch(cmd.Process.Pid)()
	err := cmd.Wait()
	return append(out.rest.Bytes(), out.line...), err
}

// Watch looks at a go command that runs, or at all that this process has started if id is its own,
// until the function that it returns is called.
func (p *Progress) Watch(id int) (stop func()) {
	ended := make(chan struct{})
	var wait sync.WaitGroup
	wait.Go(func() {
		tick := time.NewTicker(look)
		defer tick.Stop()
		var said time.Time
		shown, logged := false, make(map[string]bool)
		hide := func() {
			if shown {
				shown = !p.status("")
			}
		}
		defer hide()
		for {
			select {
			case <-ended:
				return
			case <-tick.C:
			}
			children := processes.Children(id)
			if id == os.Getpid() {
				for _, c := range children {
					children = append(children, processes.Children(c.ID)...)
				}
			}
			step, std := stepOf(children)
			if std {
				p.begin("compiling the standard library with the patched runtime")
			}
			told := p.isOnce() || p.Ordinary && time.Since(p.began) >= ordinary
			switch line := fmt.Sprintf("%v: %s", time.Since(p.began).Round(time.Second), step); {
			case !told || step == "":
				hide()
			case p.status(line):
				shown = true
			case time.Since(said) >= pause && !logged[step]:
				p.say("%s", line)
				said, logged[step] = time.Now(), true
			}
		}
	})
	return func() { close(ended); wait.Wait() }
}

// begin says that something is built which is built only once. Until end, what else begins is a part of that.
func (p *Progress) begin(what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.once == "" {
		p.once = what
		p.say("%s, which is done once; it usually takes about a minute", what)
	}
}

func (p *Progress) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.once = ""
}

func (p *Progress) isOnce() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.once != ""
}

// stepOf says what the children of a go command do, and whether that is compiling the standard
// library.
func stepOf(children []processes.Process) (step string, std bool) {
	for _, c := range children {
		tool := strings.TrimSuffix(filepath.Base(c.Args[0]), exeSuffix)
		switch i := slices.Index(c.Args, "-p"); {
		case tool == "compile" && i > 0 && i+1 < len(c.Args):
			step = "compiling " + c.Args[i+1]
			std = std || slices.Contains(c.Args, "-std")
		case tool == "link":
			step = "linking"
		}
	}
	return step, std
}

// downloads is the output of a go command. What it says of modules that it downloads is shown at
// once.
type downloads struct {
	progress *Progress
	line     []byte
	rest     bytes.Buffer
}

func (d *downloads) Write(data []byte) (int, error) {
	for part := range bytes.Lines(data) {
		d.line = append(d.line, part...)
		if !bytes.HasSuffix(part, []byte("\n")) {
			break
		}
		if text, ok := bytes.CutPrefix(d.line, []byte("go: downloading ")); ok {
			d.progress.say("downloading %s", bytes.TrimSpace(text))
		} else {
			d.rest.Write(d.line)
		}
		d.line = d.line[:0]
	}
	return len(data), nil
}
