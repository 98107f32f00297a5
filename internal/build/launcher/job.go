package launcher

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// A Job is a command to run in the container, with this process's environment, input and output.
type Job struct {
	Dir  string // an absolute path
	Args []string
	// Package, unless it is "", is a main package that is built for Linux in the directory Source, and gets Args.
	// Otherwise the first of Args is a program of the container.
	Package, Source string
	// Uses has further arguments, whose files the container has to see.
	Uses []string
	// Notices, unless it is nil, gets what the job writes to [Notices]. Its standard error then joins its output.
	Notices io.Writer
	// Terminal says that input and output are one. Ports says that the job's ports are to be open on this machine too.
	Terminal, Ports bool
	// Output, unless it is nil, replaces the standard output.
	Output io.Writer
	// Fetch says that the job may need modules which no go command on this machine has downloaded yet.
	Fetch bool
	// Trusted says that the job runs no code but Terrella's, so that it may write its files even to the home directory.
	Trusted bool
	// Ready, unless it is nil, is called after the job has called [ReportReady]. Until then the caller handles SIGQUIT.
	Ready func()
}

// A container is one that has been chosen for a job.
type container struct {
	*setup
	name string
}

// Run runs the job, passes signals on to it, and returns its exit code.
func (j Job) Run() (int, error) {
	if runtime.GOOS == "windows" {
		return 0, errors.New("paths of Windows mean nothing in a container, so run the tests in WSL")
	}
	w, err := readWorkplace(j.Dir, slices.Concat(j.Args, j.Uses))
	if err != nil {
		return 0, err
	}
	s, err := load()
	if err != nil || !slices.Contains(s.Releases, w.release) {
		return 0, fmt.Errorf("the tests are to run in a Linux container, and there is none for %s yet. "+
			"To set it up, run this once:\n    %s", w.release, SetupCommand)
	}
	if j.Fetch {
		w.fetchPrivate()
	}
	id := "terrella-job-" + rand.Text()
	env, err := s.translate(slices.Concat(os.Environ(), w.env, []string{Variable + "=off", jobVariable + "=" + id}))
	if err != nil {
		return 0, err
	}
	w.inputs = slices.Concat(w.inputs, env.files, []string{j.Source})
	allowed := s.Writable
	if j.Trusted {
		allowed = slices.Concat(allowed, w.outputs)
	}
	mounts := w.mounts(allowed)
	c := container{s, fmt.Sprintf("%s-%s-%.4x", owner, w.release, hashOf(fmt.Sprint(mounts)))}
	watch, err := c.watch(id)
	if err != nil {
		watch, err = c.startAndWatch(w.release, mounts, id)
	}
	if err != nil {
		return 0, fmt.Errorf("the container for the tests does not start: %w\nStart your container engine, "+
			"or run %s again. With %s=off the tests stay on this system", err, SetupCommand, Variable)
	}
	ports := forwarder{container: c}
	defer ports.close()
	ready := make(chan struct{})
	markReady := sync.OnceFunc(func() { close(ready) })
	defer watch.follow(func(line string) {
		if line == readyLine && j.Ready != nil {
			markReady()
		} else if j.Ports {
			ports.open(line)
		}
	})()
	probes, cleanUp := w.probes(mounts)
	defer cleanUp()
	code, err := watch.run(j.command(c, w.release, env, probes), ready, j.Ready)
	fmt.Fprint(cmp.Or[io.Writer](j.Notices, os.Stderr), hints(code, w, mounts))
	return code, err
}

// exitKilled is the engines' exit code for a job that SIGKILL has ended.
const exitKilled = 128 + 9

// hints returns lines about the limits of the container that a job with this exit code may have met.
func hints(code int, w *workplace, mounts []mount) (text string) {
	if code == exitKilled {
		text = "terrella: the process in the container was killed. If the engine still runs, give it more memory\n"
	}
	for _, dir := range directories(w.outputs) {
		if code != 0 && !isWritable(dir, mounts) {
			return text + fmt.Sprintf("terrella: the container can't write to %s itself. If it has to, "+
				"use an existing directory below it, or run %s --writable %s\n", dir, SetupCommand, shell.File(dir))
		}
	}
	return text
}

func hashOf(texts ...string) [sha256.Size]byte {
	return sha256.Sum256([]byte(strings.Join(texts, "\x00")))
}

// startAndWatch is watch for a container that may not run. Go test starts several jobs at once, so they take turns.
func (c container) startAndWatch(release string, mounts []mount, id string) (*watcher, error) {
	dir, _ := home() // load has found it
	unlock, err := wholefile.Lock(filepath.Join(dir, "start"), 10*time.Minute)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if watch, err := c.watch(id); err == nil {
		return watch, nil
	}
	_, _ = c.ask("rm", c.name) // an engine that has crashed may have left it
	if err := c.start(release, mounts); err != nil {
		return nil, err
	}
	return c.watch(id)
}

// start starts the container. It removes itself when it ends.
func (c container) start(release string, mounts []mount) error {
	args := []string{
		"run", "--detach", "--rm", "--pull=never", "--name", c.name, "--label", label,
		"--security-opt", "label=disable", "--volume", volume + ":/cache",
	}
	if c.User != "" {
		args = append(args, "--user", c.User)
	}
	for _, m := range mounts {
		if strings.Contains(m.dir, ":") {
			return fmt.Errorf("container engines can't share %s, since its name has a colon", m.dir)
		}
		args = append(args, "--volume", m.volume())
	}
	_, err := c.ask(slices.Concat(args, []string{imageOf(release)}, bash(idleScript))...)
	return err
}

// exec returns a command that runs in the container. The keyboard's signals do not reach it.
func (c container) exec(flags, args []string) *exec.Cmd {
	cmd := exec.Command(c.Engine, slices.Concat([]string{"exec", "--interactive"}, flags, []string{c.name}, args)...)
	cmd.SysProcAttr = ownSession()
	return cmd
}

// command returns the engine's command for the job.
func (j Job) command(c container, release string, env environment, probes []string) *exec.Cmd {
	args := j.Args
	if j.Package != "" {
		name := fmt.Sprintf("%.8x/%s", hashOf(j.Source, release), filepath.Base(j.Package))
		args = bash(buildScript, append([]string{name, j.Source, j.Package}, args...)...)
	}
	if j.Notices != nil {
		args = bash(noticesScript, args...)
	}
	var flags []string
	for _, name := range env.names {
		flags = append(flags, "--env", name)
	}
	if j.Terminal {
		flags = append(flags, "--tty")
	}
	cmd := c.exec(flags, bash(jobScript, slices.Concat(probes, []string{"--", j.Dir}, args)...))
	cmd.Env = env.ofEngine
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, cmp.Or[io.Writer](j.Output, os.Stdout), os.Stderr
	if j.Notices != nil {
		cmd.Stderr = j.Notices
	}
	if j.Terminal { // the engine sends Ctrl-C to the container's terminal as a character
		cmd.SysProcAttr = nil
	}
	return cmd
}

// A watcher is the control script of a job.
type watcher struct {
	cmd     *exec.Cmd
	signals io.WriteCloser
	lines   *bufio.Scanner
}

// watch starts the control script, and waits for its first line. It fails if the container does not run.
func (c container) watch(id string) (*watcher, error) {
	var said bytes.Buffer
	w := &watcher{cmd: c.exec(nil, bash(controlScript, id))}
	w.cmd.Stderr = &said
	out, err := w.cmd.StdoutPipe()
	if err == nil {
		w.signals, err = w.cmd.StdinPipe()
	}
	if err == nil {
		err = w.cmd.Start()
	}
	if err != nil {
		return nil, err
	}
	if w.lines = bufio.NewScanner(out); !w.lines.Scan() {
		err := w.cmd.Wait()
		return nil, fmt.Errorf("%s exec: %v\n%s", filepath.Base(c.Engine), err, bytes.TrimSpace(said.Bytes()))
	}
	return w, nil
}

// follow calls f with each line of the script. The result has the script kill what is left of the job, and waits.
func (w *watcher) follow(f func(line string)) (end func()) {
	var reading sync.WaitGroup
	reading.Go(func() {
		for w.lines.Scan() {
			f(w.lines.Text())
		}
	})
	return func() {
		w.signals.Close()
		reading.Wait()
		_ = w.cmd.Wait() // the job's own result is known
	}
}

// run runs the job's command to its end. These signals have the same numbers on macOS and on Linux. If there is a
// function onReady, it is called when ready is closed, and SIGQUIT is only passed on from then.
func (w *watcher) run(cmd *exec.Cmd, ready <-chan struct{}, onReady func()) (int, error) {
	signals, ended := make(chan os.Signal, 4), make(chan error, 1)
	signal.Notify(signals, syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM)
	if onReady == nil {
		signal.Notify(signals, syscall.SIGQUIT)
	}
	defer signal.Stop(signals)
	go func() { ended <- cmd.Run() }()
	for {
		select {
		case <-ready:
			ready = nil
			signal.Notify(signals, syscall.SIGQUIT)
			onReady()
		case sig := <-signals:
			fmt.Fprintf(w.signals, "%d\n", sig) // if the script is gone, so is the container
		case err := <-ended:
			if cmd.ProcessState == nil || !cmd.ProcessState.Exited() {
				return 0, fmt.Errorf("the container engine has failed: %w", err)
			}
			return cmd.ProcessState.ExitCode(), nil
		}
	}
}
