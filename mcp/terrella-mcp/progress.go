package main

import (
	"fmt"
	"sync"
	"time"
)

// heartbeat is how often a tool says that it is still at work. Some clients wait longer for a tool
// that reports progress.
var heartbeat = 5 * time.Second

// A progress tells a client how far a call has come. A nil progress tells nobody.
type progress struct {
	notify func(number int, line string)

	mu     sync.Mutex
	number int
}

func (p *progress) tell(line string) {
	if p == nil {
		return
	}
	p.mu.Lock() // the numbers have to arrive in order
	defer p.mu.Unlock()
	p.number++
	p.notify(p.number, clip(line, shortest))
}

// beat tells of a command at each heartbeat, until stop is called.
func (p *progress) beat(command string) (stop func()) {
	done := make(chan struct{})
	var beating sync.WaitGroup
	beating.Go(func() {
		for began := time.Now(); ; {
			select {
			case <-done:
				return
			case <-time.After(heartbeat):
				p.tell(fmt.Sprintf("%s has run for %v", command, time.Since(began).Round(time.Second)))
			}
		}
	})
	return func() {
		close(done)
		beating.Wait()
	}
}
