// Package orphans ends the processes that a killed program has started.
//
// A program that gets SIGKILL can do nothing more, so another process has to. That is the guard: a copy of the program
// in a session of its own, which waits at a pipe. When the pipe is closed, the guard kills every process
// that has the program's mark in its environment. Children inherit the mark, so it also finds the compilers of a go
// command and the workers of a test, whatever their process groups, and after they have lost their parents.
//
// Processes that have begun a session of their own stay. They are daemons that others may use, such as the agents of
// git, or they see to their own end, as other guards and the keepers of real programs do.
//
// There are no guards on Windows.
package orphans

import (
	"crypto/rand"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/base/processes"
)

// Variable holds the mark. Code that chooses the environment of a child has to pass it on.
const Variable = "TERRELLA_OWNER"

// guardVariable makes a process a guard. It holds the session of the guarded program, a space, and the mark.
const guardVariable = "TERRELLA_GUARD"

func init() {
	if order := os.Getenv(guardVariable); order != "" {
		guard(order)
		os.Exit(0)
	}
}

// guardsAll is true once Guard has been called.
var guardsAll atomic.Bool

// Guard has all processes that this one starts from now on killed when it ends, unless it calls release first.
func Guard() (release func()) {
	mark := rand.Text()
	guardsAll.Store(true)
	os.Setenv(Variable, mark)
	return startGuard(mark)
}

// Tie is Guard for one command that is about to start. It is for test binaries, whose environment belongs to the tests.
// Call release when the command has ended.
func Tie(cmd *exec.Cmd) (release func()) {
	if guardsAll.Load() {
		return func() {}
	}
	mark := rand.Text()
	cmd.Env = append(cmd.Environ(), Variable+"="+mark)
	return startGuard(mark)
}

// startGuard does nothing if no guard can be started, since the program's own work does not depend on one.
func startGuard(mark string) (release func()) {
	session, ok := processes.Session(os.Getpid())
	self, err := os.Executable()
	if !ok || err != nil {
		return func() {}
	}
	cmd := exec.Command(self)
	cmd.Args[0] = "terrella-guard"
	cmd.Env = append(os.Environ(), guardVariable+"="+strconv.Itoa(session)+" "+mark)
	cmd.SysProcAttr = ownSession()
	pipe, err := cmd.StdinPipe()
	if err != nil || cmd.Start() != nil {
		return func() {}
	}
	return func() {
		// The guard has to be gone before its pipe is closed.
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		pipe.Close()
	}
}

// guard waits for the end of the guarded program, and kills what it has left.
func guard(order string) {
	number, mark, _ := strings.Cut(order, " ")
	session, err := strconv.Atoi(number)
	if err != nil || mark == "" {
		return
	}
	_, _ = os.Stdin.Read(make([]byte, 1)) // nothing is ever written
	// A process may start another while it is killed, and one that is in the middle of exec shows no environment.
	const emptyRounds, maxRounds, pause = 3, 200, 50 * time.Millisecond
	for round, empty := 0, 0; round < maxRounds && empty < emptyRounds; round++ {
		if killMarked(session, mark) {
			empty = 0
		} else {
			empty++
		}
		time.Sleep(pause)
	}
}

// killMarked kills the processes of a session that have a mark, with all their descendants in it. It reports whether
// there were any.
func killMarked(session int, mark string) (found bool) {
	all := processes.WithVariable(Variable + "=" + mark)
	seen := make(map[int]bool)
	var doomed []int
	for i := 0; i < len(all); i++ {
		id := all[i]
		if its, _ := processes.Session(id); its != session || seen[id] {
			continue
		}
		seen[id] = true
		doomed = append(doomed, id)
		for _, child := range processes.Children(id) { // a test may have given it an environment without the mark
			all = append(all, child.ID)
		}
	}
	for _, id := range doomed {
		if p, err := os.FindProcess(id); err == nil {
			_ = p.Kill() // it may have ended meanwhile
			_ = p.Release()
		}
	}
	return doomed != nil
}
