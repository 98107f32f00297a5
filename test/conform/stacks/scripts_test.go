package stacks

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

func upScripts(w *sim.World, profile string) *compose.Stack {
	return compose.Up(w, "testdata/scripts.yaml", compose.Profiles(profile))
}

func TestScriptRunsAtEachStart(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		stack := upScripts(w, "each")
		answers(w, "http://tidy/file?/before", "none")
		answers(w, "http://tidy/file?/filled", "a b\n")
		stack.Nodes("tidy")[0].Restart()
		answers(w, "http://tidy/file?/before", ".")
		answers(w, "http://tidy/file?/starts", ".")
		for _, n := range stack.Nodes("member") {
			answers(w, "http://"+n.Name()+"/args", n.Name()+" "+n.Net().Addrs()[0].String()+" round")
		}
	})
}

func TestStopSignalGoesToProcessOne(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		for _, n := range upScripts(w, "signals").Nodes() {
			began, want := w.Now(), "saved"
			n.Stop()
			if n.Name() == "child" {
				want = "none"
			}
			if killed := w.Now().Sub(began) >= 10*time.Second; killed != (want == "none") {
				w.Errorf("was %s killed after its grace period? %t", n.Name(), killed)
			}
			n.Restart()
			answers(w, "http://"+n.Name()+"/file?/saved", want)
		}
	})
}

func TestFaultsStrikeTheProgramsOfAScript(t *testing.T) {
	worlds(t, func(w *sim.World) {
		stack := upScripts(w, "pair")
		n := stack.Nodes()[0]
		answers(w, "http://pair/file?/said", "not yet\n")
		n.Pause()
		for _, url := range []string{"http://pair/host", "http://pair:8080/host"} {
			if got, err := get(url); err == nil {
				w.Errorf("%s says %q during a pause", url, got)
			}
		}
		n.Resume()
		n.Clock().Jump(400 * 24 * time.Hour)
		answers(w, "http://pair:8080/now", "2028")
		w.Inject(sim.Storm{Kinds: []string{"kill", "stop", "pause", "crash"}})
		w.Run(10 * time.Second)
		w.Heal()
		w.Eventually(time.Minute, "it is healthy", stack.Healthy)
	})
}

// A shell that can't read a program would take it for a script.
func TestDiskFaultsSpareTheProgramsOfAScript(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		n := upScripts(w, "signals").Nodes("replaced")[0]
		n.Kill()
		if _, err := n.Disk().(*disk.Disk).Inject(disk.Fault{Effect: disk.Fail, Path: "usr/local/bin/*"}); err != nil {
			w.Fatal(err)
		}
		n.Restart()
		answers(w, "http://replaced/file?/starts", "..")
	})
}

func TestProgramOfAScriptFails(t *testing.T) {
	t.Run("by its exit code", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { upScripts(w, "exits") }, "exit code 1", "not yet", "probe/main.go")
	})
	t.Run("by a panic that the script would hide", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { upScripts(w, "panics") }, "panic in node panics: on purpose")
	})
	t.Run("unless the script tries it again", func(t *testing.T) {
		oneWorld.Test(t, func(w *sim.World) {
			upScripts(w, "retries")
			if got, err := get("http://retries/file?/starts"); got != "....." {
				w.Errorf("Up has returned after the starts %q (%v); want five", got, err)
			}
		})
	})
}

// The second process exits without a word. The error of the first must not pass for its reason.
func TestLastLineOfAnEarlierProcessIsMarked(t *testing.T) {
	failsWith(t, oneWorld, func(w *sim.World) {
		stack := upScripts(w, "silent")
		w.Run(20 * time.Second)
		w.Eventually(time.Second, "it is healthy", stack.Healthy)
	}, "exited with code 0; the last line of an earlier process is: ", "worn out")
}
