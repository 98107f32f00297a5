//go:build linux

package native

import (
	"fmt"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// answerFault does what an instruction with a trap would have done, or sends the thread the signal of its fault.
func (t *Thread) answerFault(stop stub.Stop) {
	if t.emulate(stop) {
		return
	}
	s := process.Signal{Number: stop.Signal, Code: stop.Code, Value: stop.Fault}
	if t.actions[s.Number].handler <= _SIG_IGN || t.blocked.has(s.Number) {
		t.crash(s)
		return
	}
	t.own.add(s)
}

// crash ends the process by a signal that would leave a core. The log says where the thread was.
func (t *Thread) crash(s process.Signal) {
	where := " at " + t.Place()
	if isFault(s) && s.Code != process.FromKernel {
		where += fmt.Sprintf(", for the address %#x", s.Value)
	}
	t.kill(s.Number, where)
	t.Print(fmt.Sprintf("terrella: process %d: %s", t.Pid, t.ending.Fate))
}

// noteInstruction is called when an instruction has been answered that reads no counter.
func (t *Thread) noteInstruction(pauses bool) {
	if t.notePolling(pauses); pauses {
		time.Sleep(callTakes) // whatever the strategy, the thread that it waits for gets to run
	}
}

// tellOfGeneratedCode tells the world once that a program has generated code.
func (t *Thread) tellOfGeneratedCode() {
	if tell := t.Machine.Supervisor.Generates; t.space.generates && !t.system.generates && tell != nil {
		t.system.generates = true
		tell(t.realProcessor())
	}
}
