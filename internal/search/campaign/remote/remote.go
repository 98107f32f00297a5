// Package remote lets a campaign take its worlds from a queue in another process, so that terrella
// need not be linked with what the queue is made of.
//
// The other process is started with pipes as its standard input and output. It writes a [Hello] as a
// line of JSON, and then serves the methods of a [Backend] by JSON-RPC. It ends when its input does,
// and its leases go back to the queue.
package remote

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/rpc"
	"net/rpc/jsonrpc"
	"os/exec"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// Version is the version of the protocol. Both sides must have the same.
const Version = 3

// callTimeout is how long a call may take: longer than the other process itself tries to reach a
// server that is being restarted.
const callTimeout = 5 * time.Minute

// A Hello is the first line of the other process.
type Hello struct {
	Version int `json:"version"`
	// Error says why there is no queue. It is empty if there is one.
	Error string `json:"error,omitempty"`
	// Seed determines the seeds of all worlds, and Runs is how many worlds each target has, or 0 for
	// no limit. Whoever started the campaign has chosen them.
	Seed plan.Number `json:"seed"`
	Runs uint64      `json:"runs"`
	// Server is where others find the queue.
	Server string `json:"server"`
}

// A Backend is what the other process serves.
type Backend interface {
	campaign.Queue
	campaign.Shared
	// Share stores a file for all who work on the campaign. Its name has slashes. The same file may be
	// given again.
	Share(ctx context.Context, name string, data []byte) error
}

// The arguments and results of calls. Answers are without Checks, Sites and Handlers.
type (
	Lease struct {
		Target campaign.Target
		Size   uint64
	}
	Leased struct {
		Chunk   *campaign.Chunk
		Drained bool
	}
	Settle struct {
		Chunk   campaign.Chunk
		Answers []worker.Answer
		Died    bool
	}
	Share struct {
		Name string
		Data []byte
	}
	Exchanged struct{ All []campaign.Observation }
)

// Serve is the other process's part. It says hello and serves calls until the input ends. Without a
// backend it only says hello.
func Serve(ctx context.Context, b Backend, hello Hello, in io.Reader, out io.Writer) error {
	hello.Version = Version
	if err := json.NewEncoder(out).Encode(hello); err != nil || b == nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s := rpc.NewServer()
	if err := s.RegisterName("Queue", &service{ctx, b}); err != nil {
		return err
	}
	s.ServeCodec(jsonrpc.NewServerCodec(&pipes{in, out, cancel}))
	return nil
}

type pipes struct {
	io.Reader
	io.Writer
	end func() // called when the connection ends
}

func (p *pipes) Read(b []byte) (int, error) {
	n, err := p.Reader.Read(b)
	if err != nil {
		p.end() // calls that go on are of no use any more
	}
	return n, err
}

func (p *pipes) Close() error {
	p.end()
	return nil
}

// A service has the methods that can be called.
type service struct {
	ctx context.Context
	b   Backend
}

func (s *service) Lease(q *Lease, r *Leased) (err error) {
	r.Chunk, err = s.b.Lease(s.ctx, q.Target, q.Size)
	if errors.Is(err, campaign.ErrDrained) {
		r.Drained, err = true, nil
	}
	return err
}

func (s *service) Settle(q *Settle, counted *bool) (err error) {
	*counted, err = s.b.Settle(s.ctx, &q.Chunk, q.Answers, q.Died)
	return err
}

func (s *service) Share(q *Share, _ *bool) error { return s.b.Share(s.ctx, q.Name, q.Data) }

func (s *service) Exchange(own []campaign.Observation, r *Exchanged) (err error) {
	r.All, err = s.b.Exchange(s.ctx, own)
	return err
}

// maxRestarts is how often the other process is started again in a campaign.
const maxRestarts = 20

// A Queue is a [Backend] in another process. The process is started again if it dies; its leases are
// lost then, and their worlds come again.
type Queue struct {
	command func() *exec.Cmd

	mu       sync.Mutex
	process  *process
	restarts int
}

// Start starts the other process and reads its hello. Command returns a new command each time.
func Start(command func() *exec.Cmd) (*Queue, *Hello, error) {
	p, hello, err := start(command())
	if err != nil {
		return nil, nil, err
	}
	return &Queue{command: command, process: p}, hello, nil
}

func (q *Queue) current() *process {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.process
}

// replace starts another process for one that has ended, unless that has been done.
func (q *Queue) replace(dead *process) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.process != dead {
		return nil
	}
	if q.restarts == maxRestarts {
		return fmt.Errorf("%s has ended", dead.cmd.Path)
	}
	q.restarts++
	dead.close()
	p, _, err := start(q.command())
	if err != nil {
		return fmt.Errorf("it has ended and can't be started again: %w", err)
	}
	q.process = p
	return nil
}

// call calls a method. If the process dies, it calls the next one.
func (q *Queue) call(ctx context.Context, method string, args, reply any) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	for {
		p := q.current()
		call := p.client.Go("Queue."+method, args, reply, make(chan *rpc.Call, 1))
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-call.Done:
		}
		if _, answered := call.Error.(rpc.ServerError); answered || call.Error == nil {
			return call.Error
		}
		if err := q.replace(p); err != nil {
			return err
		}
	}
}

// Close ends the other process.
func (q *Queue) Close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.restarts = maxRestarts
	q.process.close()
}

// Lease implements [campaign.Queue].
func (q *Queue) Lease(ctx context.Context, t campaign.Target, size uint64) (*campaign.Chunk, error) {
	var r Leased
	err := q.call(ctx, "Lease", &Lease{t, size}, &r)
	switch {
	case ctx.Err() != nil:
		return nil, nil // the time is over, and nothing is wrong
	case err == nil && r.Drained:
		err = campaign.ErrDrained
	}
	return r.Chunk, err
}

// Settle implements [campaign.Queue]. It goes on after the context is done: what was run has to count.
func (q *Queue) Settle(ctx context.Context, c *campaign.Chunk, answers []worker.Answer, died bool) (counted bool, err error) {
	bare := make([]worker.Answer, len(answers))
	for i, a := range answers {
		a.Checks, a.Sites, a.Handlers = nil, nil, nil
		bare[i] = a
	}
	err = q.call(context.WithoutCancel(ctx), "Settle", &Settle{*c, bare, died}, &counted)
	return counted, err
}

// Exchange implements [campaign.Shared].
func (q *Queue) Exchange(ctx context.Context, own []campaign.Observation) ([]campaign.Observation, error) {
	var r Exchanged
	err := q.call(ctx, "Exchange", own, &r)
	return r.All, err
}

// Share implements [Backend].
func (q *Queue) Share(ctx context.Context, name string, data []byte) error {
	return q.call(ctx, "Share", &Share{name, data}, new(bool))
}

type process struct {
	cmd    *exec.Cmd
	in     io.Closer
	client *rpc.Client
}

func start(cmd *exec.Cmd) (*process, *Hello, error) {
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, nil, err
	}
	p := &process{cmd: cmd, in: in}
	lines := bufio.NewReader(out)
	hello := new(Hello)
	line, err := lines.ReadBytes('\n')
	if err == nil {
		err = json.Unmarshal(line, hello)
	}
	switch {
	case err != nil:
		err = fmt.Errorf("it ended without a word: %w", err)
	case hello.Error != "":
		err = errors.New(hello.Error)
	case hello.Version != Version:
		err = fmt.Errorf("it speaks version %d, this program version %d; "+
			"upgrade the older one, so that both are from the same source", hello.Version, Version)
	}
	if err != nil {
		p.close()
		return nil, nil, fmt.Errorf("%s: %w", cmd.Path, err)
	}
	p.client = jsonrpc.NewClient(&pipes{lines, in, func() {}})
	return p, hello, nil
}

func (p *process) close() {
	_ = p.in.Close()
	late := time.AfterFunc(10*time.Second, func() { _ = p.cmd.Process.Kill() })
	defer late.Stop()
	_ = p.cmd.Wait()
}
