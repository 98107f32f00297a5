package docker

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// A command is a further process of a container, as with docker exec.
type command struct {
	Cmd                                     words
	Env                                     []string
	WorkingDir, User                        string
	Tty                                     bool
	AttachStdin, AttachStdout, AttachStderr bool

	id        string
	container *container
	running   bool
	code      *int // nil until it has ended
}

func (e *engine) createCommand(c *container, r *request) (any, error) {
	x := &command{id: e.newID(), container: c}
	switch err := cmp.Or(r.decode(x), c.checkRunning()); {
	case err != nil:
		return nil, err
	case c.run.paused:
		return nil, failure(http.StatusConflict, "container %s is paused, unpause the container before exec", c.id)
	case x.Cmd == nil:
		return nil, failure(http.StatusBadRequest, "No exec command specified")
	}
	e.commands = append(e.commands, x)
	return created{"Id": x.id}, nil
}

func (e *engine) findCommand(id string) (*command, error) {
	if i := slices.IndexFunc(e.commands, func(x *command) bool { return x.id == id }); i >= 0 {
		return e.commands[i], nil
	}
	return nil, failure(http.StatusNotFound, "No such exec instance: %s", id)
}

func (e *engine) inspectCommand(r *request) (any, error) {
	x, err := e.findCommand(r.name)
	if err != nil {
		return nil, err
	}
	return object{"ID": x.id, "ContainerID": x.container.id, "Running": x.running, "ExitCode": x.code}, nil
}

// startCommand takes over the connection. The command gets its input once that is complete, and the client gets the
// output when the command has ended.
func (e *engine) startCommand(r *request) (any, error) {
	var how struct{ Detach bool }
	x, err := e.findCommand(r.name)
	if err = cmp.Or(err, r.decode(&how)); err != nil {
		return nil, err
	}
	if x.running || x.code != nil {
		return nil, failure(http.StatusConflict, "exec command %s has already run", x.id)
	}
	x.running = true
	run := func(input []byte) []byte {
		code, output := e.execute(x, input, 0)
		e.mu.Lock()
		defer e.mu.Unlock()
		x.running, x.code = false, &code
		return output
	}
	if how.Detach {
		go run(nil)
		return status(http.StatusOK), nil
	}
	return stream(func(to http.ResponseWriter, from *http.Request) {
		conn, buffered, err := http.NewResponseController(to).Hijack()
		if err != nil {
			return
		}
		defer conn.Close()
		header := "200 OK"
		if from.Header.Get("Upgrade") != "" {
			header = "101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp"
		}
		fmt.Fprintf(conn, "HTTP/1.1 %s\r\nContent-Type: %s\r\n\r\n", header, contentType(x.Tty))
		var input bytes.Buffer
		if x.AttachStdin {
			io.CopyN(&input, buffered, maxBody) // it ends early
		}
		conn.Write(run(input.Bytes()))
	}), nil
}

// The exit codes of a command that can't be run, and of one that is not found.
const cannotExecute, notFound = 126, 127

// execute runs a command, and returns its exit code and the frames of its output. A limit of 0 means none.
func (e *engine) execute(x *command, input []byte, limit time.Duration) (code int, output []byte) {
	c := x.container
	step := c.prepared.Shell
	step.Args, step.Env, step.Dir = x.Cmd, slices.Concat(step.Env, x.Env), x.WorkingDir
	all := &streams{input: *bytes.NewReader(input)}
	out, errs := frames{all, x.Tty, stdout, x.AttachStdout}, frames{all, x.Tty, stderr, x.AttachStderr}
	code, err := control.OfNode(c.node).Exec(control.Command{
		Step: step, User: x.User, Stdin: all, Stdout: out, Stderr: errs, Limit: limit,
	})
	if err != nil {
		fmt.Fprintln(errs, err)
		code = cmp.Or(code, cannotExecute)
	}
	if code == notFound && c.image.standIn {
		e.noteDifference(c, "its stand-in lacks a program for the command %.80q", strings.Join(x.Cmd, " "))
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	return code, all.output
}

// streams are the standard streams of a command. Its processes use them inside system calls.
type streams struct {
	mu     turn.Lock
	input  bytes.Reader
	output []byte
}

func (s *streams) Read(to []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.input.Read(to)
}

// frames is the standard output or error of a command.
type frames struct {
	*streams
	tty      bool
	number   byte
	attached bool
}

func (f frames) Write(data []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.attached && len(f.output) < maxBody {
		f.output = append(f.output, frame(f.tty, f.number, data)...)
	}
	return len(data), nil
}

// A health is the state of a container's health check, as the API shows it.
type health struct {
	Status        string
	FailingStreak int
}

// checkHealth runs the health check of a container as often as Docker does, until the run is over.
func (e *engine) checkHealth(c *container, r *run) {
	const usualStartInterval = 5 * time.Second
	check, now := c.prepared.Health, health{Status: "starting"}
	isStarting := func() bool { return now.Status == "starting" && e.world.Now().Sub(r.began) < check.StartPeriod }
	for {
		pause := check.Interval
		if isStarting() {
			pause = cmp.Or(c.config.Healthcheck.StartInterval, usualStartInterval)
		}
		select {
		case <-r.ended:
			return
		case <-time.After(pause):
		}
		switch code, _ := e.execute(&command{Cmd: check.Args, container: c}, nil, check.Timeout); {
		case code == 0:
			now = health{Status: "healthy"}
		case !isStarting():
			if now.FailingStreak++; now.FailingStreak >= check.Retries {
				now.Status = "unhealthy"
			}
		}
		e.mu.Lock()
		*r.health = now
		e.mu.Unlock()
	}
}
