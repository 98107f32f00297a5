package worker

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// A worker may find that its binary lacks a program. It then becomes another binary, and its client does not
// notice: the new one serves all requests again, and keeps quiet about those that were answered.

// maxHeard is how much of its requests a worker keeps for that.
const maxHeard = 4 << 20

// A transcript has all requests so far.
type transcript struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (t *transcript) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.text.Len() <= maxHeard {
		t.text.Write(p)
	}
	return len(p), nil
}

// input returns the requests: those that the binary before this one has read, and then the new ones.
func (s *Server) input() (io.Reader, error) {
	var heard []byte
	if s.Heard != "" {
		var err error
		if heard, err = outside.ReadFile(s.Heard, maxHeard); err != nil {
			return nil, err
		}
		os.Remove(s.Heard)
	}
	return io.TeeReader(io.MultiReader(bytes.NewReader(heard), os.Stdin), &s.heard), nil
}

// Busy tells the client that the worker is alive, until the function that it returns is called.
func (s *Server) Busy() (done func()) {
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			s.send(&Answer{Busy: true})
			select {
			case <-stop:
				return
			case <-time.After(time.Second):
			}
		}
	}()
	return func() { close(stop); <-stopped }
}

// HandOver returns the variable with which another binary takes this one's place.
func (s *Server) HandOver() (string, error) {
	s.heard.mu.Lock()
	defer s.heard.mu.Unlock()
	if s.heard.text.Len() > maxHeard {
		return "", errors.New("this worker has served too many requests to start again")
	}
	f, err := os.CreateTemp("", "terrella-requests-")
	if err != nil {
		return "", err
	}
	_, err = f.Write(s.heard.text.Bytes())
	c := s.Config
	c.Heard, c.Answered, c.Answers = f.Name(), max(s.answered, s.Answered), inherit(s.answers)
	text, _ := json.Marshal(c) // it was read from JSON
	return variable + "=" + string(text), errors.Join(err, f.Close())
}
