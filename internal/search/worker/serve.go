package worker

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"

	"github.com/terrella-go/terrella/internal/base/inputs"
)

// A Server is the worker's side of the conversation.
type Server struct {
	Config
	// Requests are those that were not served yet, in order.
	Requests chan Request
	// Ended is set when the tests are to end: calls of sim.Config.Test that are still to come have
	// nothing to do.
	Ended    bool
	answers  *os.File
	answered int
	heard    transcript

	mu       sync.Mutex
	cases    uint64          // requests for a Case that were served, the present one included
	skip     map[uint64]bool // those to come that are not wanted
	unwanted atomic.Bool
}

// Serve returns the server of this process, or nil if the process is no worker. It is called once,
// before any test runs. When the client hangs up, the process calls cleanUp, and ends.
func Serve(cleanUp func()) (*Server, error) {
	text := os.Getenv(variable)
	if text == "" {
		return nil, nil
	}
	os.Unsetenv(variable) // for processes that the tests start
	s := &Server{Requests: make(chan Request, 64), skip: make(map[uint64]bool)}
	if err := json.Unmarshal([]byte(text), &s.Config); err != nil {
		return nil, fmt.Errorf("%s is for processes that terrella starts; it holds %q", variable, text)
	}
	keep(s.Config.Answers)
	s.answers = os.NewFile(s.Config.Answers, "answers")
	input, err := s.input()
	if err != nil {
		return nil, err
	}
	go func() {
		s.read(input)
		cleanUp()
		os.Exit(1)
	}()
	return s, nil
}

// read hands on requests until there are no more.
func (s *Server) read(from io.Reader) {
	lines := json.NewDecoder(bufio.NewReader(from))
	for {
		var q Request
		if err := lines.Decode(&q); err != nil {
			if !errors.Is(err, io.EOF) {
				fmt.Fprintf(os.Stderr, "sim: a request to this worker can't be read: %v\n", err)
			}
			return
		}
		if q.Skip > 0 {
			s.mu.Lock()
			if q.Skip == s.cases {
				s.unwanted.Store(true)
			} else if q.Skip > s.cases {
				s.skip[q.Skip] = true
			}
			s.mu.Unlock()
			continue
		}
		s.Requests <- q
	}
}

// Unwanted is called before the world of a Run.Case. It returns what is set when nobody wants to know
// any more what comes of it.
func (s *Server) Unwanted() *atomic.Bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cases++
	s.unwanted.Store(s.skip[s.cases])
	delete(s.skip, s.cases)
	return &s.unwanted
}

// Answer sends an answer. If nobody reads it, the process ends.
func (s *Server) Answer(a *Answer) {
	if a.Progress != nil || a.Slow != "" || a.Warning != "" || a.Forks { // it does not count, since the next binary may say more or less
		s.send(a)
		return
	}
	if s.answered++; s.answered > s.Answered {
		s.send(a)
	}
	s.Ended = s.Ended || a.Spent
}

func (s *Server) send(a *Answer) {
	if a.Verdict != "" {
		if read, err := inputs.Own(); err == nil {
			a.Inputs = &read
		}
	}
	line, err := json.Marshal(a)
	if err == nil {
		_, err = s.answers.Write(append(line, '\n'))
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "sim: this worker can't answer: %v\n", err)
		os.Exit(1)
	}
}
