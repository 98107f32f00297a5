package stacks

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

const locked = "resource temporarily unavailable"

func upVolumes(w *sim.World, profile string, options ...compose.Option) *compose.Stack {
	return compose.Up(w, "testdata/volumes.yaml", append(options, compose.Profiles(profile))...)
}

// ask sends each of some requests once, such as "app/file?/data/a", and compares the answer with the text after " -> ".
// Without one, that has to be "ok".
func ask(w *sim.World, requests ...string) {
	for _, request := range requests {
		url, want, ok := strings.Cut(request, " -> ")
		if !ok {
			want = "ok"
		}
		if got, err := get("http://" + url); err != nil || got != want {
			w.Fatalf("%s answers %q (%v); want %q", url, got, err, want)
		}
	}
}

// awaitAll waits until the probes of some nodes answer.
func awaitAll(w *sim.World, nodes ...string) {
	for _, name := range nodes {
		answers(w, "http://"+name+"/host", name)
	}
}

// running compares the names of the nodes that run with a list.
func running(w *sim.World, stack *compose.Stack, want string) {
	var names []string
	for _, n := range stack.Nodes() {
		if n.Running() {
			names = append(names, n.Name())
		}
	}
	if got := strings.Join(names, " "); got != want {
		w.Fatalf("these nodes run: %q; want %q", got, want)
	}
}

// during begins a fault that lasts for a minute.
func during(w *sim.World, fault string) {
	w.Inject(sim.Plan{fmt.Sprintf("%s at %v for 1m", fault, w.Elapsed())})
	time.Sleep(time.Millisecond)
}

func TestServicesShareOnlyTheirVolume(t *testing.T) {
	worlds(t, func(w *sim.World) {
		stack := upVolumes(w, "pair")
		ask(w, "app/write?/data/a=one", "app/write?/private=one", "sidecar/file?/mnt/app/a -> one",
			"sidecar/file?/private -> none", "sidecar/file?/data/a -> none", "apart/file?/data/a -> none",
			"sidecar/file?/etc/hostname -> sidecar\n", "sidecar/file?/mnt/app/../../starts -> .",
			"sidecar/rename?/mnt/app/a=/mnt/app/b", "app/write?/data/a=two", "app/file?/data/b -> onetwo",
			"app/rename?/private=/data/c -> invalid cross-device link",
			"app/link?/data/b=/c -> invalid cross-device link",
			"sidecar/remove?/mnt/app/b", "app/read?/data/a -> onetwo", "app/remove?/data -> device or resource busy")
		if err := disk.WriteFile(stack.Nodes("sidecar")[0].Disk(), "mnt/app/d", []byte("test"), 0o644); err != nil {
			w.Fatal(err)
		}
		ask(w, "app/file?/data/d -> test")
	})
}

func TestLocksExcludeAcrossServices(t *testing.T) {
	for _, call := range []string{"flock", "fcntl"} {
		t.Run(call, func(t *testing.T) {
			worlds(t, func(w *sim.World) {
				app := upVolumes(w, "pair").Nodes("app")[0]
				ask(w, "app/"+call+"?/data/lock", "sidecar/"+call+"?/mnt/app/lock -> "+locked,
					"apart/"+call+"?/data/lock")
				time.AfterFunc(time.Second, app.Kill)
				if ask(w, "sidecar/"+call+"?/mnt/app/lock=wait"); app.Running() {
					w.Error("the sidecar has got the lock while the application holds it")
				}
				app.Restart()
				awaitAll(w, "app")
				ask(w, "app/"+call+"?/data/lock -> "+locked)
			})
		})
	}
}

func TestMappedMemoryIsShared(t *testing.T) {
	worlds(t, func(w *sim.World) {
		app := upVolumes(w, "pair").Nodes("app")[0]
		ask(w, "app/memory?/data/m=a -> a", "sidecar/memory?/mnt/app/m -> a", "app/memory?/data/m=b -> b",
			"sidecar/memory?/mnt/app/m -> b")
		app.Kill() // the process that has mapped the file first
		ask(w, "sidecar/memory?/mnt/app/m=c -> c", "sidecar/sync?/mnt/app/m")
		app.Restart()
		awaitAll(w, "app")
		ask(w, "app/memory?/data/m -> c")
		app.Crash()
		app.Restart()
		awaitAll(w, "app", "sidecar")
		ask(w, "sidecar/memory?/mnt/app/m -> c")
	})
}

func TestWatchesSeeTheOtherService(t *testing.T) {
	worlds(t, func(w *sim.World) {
		upVolumes(w, "pair")
		ask(w, "sidecar/watch?/mnt/app", "app/write?/data/a=one", "sidecar/events -> created a, modified a")
		// What a process has done in its last call must not go unnoticed.
		for _, c := range []struct{ call, request, events string }{
			{"write", "write?/data/a=two", "modified a, closed a"},
			{"rename", "rename?/data/a=/data/b", "moved b"},
		} {
			w.Inject(sim.Plan{"kill app at end of 1st " + c.call + " of app for 1s"})
			if _, err := get("http://app/" + c.request); err == nil {
				w.Fatalf("the application has survived its %s", c.call)
			}
			ask(w, "sidecar/events -> "+c.events)
			awaitAll(w, "app")
		}
	})
}

func TestNamedPipeInAVolume(t *testing.T) {
	worlds(t, func(w *sim.World) {
		stack := upVolumes(w, "pair")
		ask(w, "app/mkfifo?/data/p", "app/write?/data/p=one", "sidecar/next?/mnt/app/p -> one", "app/write?/data/p=two")
		stack.Nodes("app")[0].Kill()
		ask(w, "sidecar/next?/mnt/app/p -> two", "sidecar/write?/mnt/app/p=lost")
		during(w, "kill sidecar") // a pipe that nobody has open forgets its data
		w.Heal()
		awaitAll(w, "app", "sidecar")
		ask(w, "app/write?/data/p=three", "sidecar/next?/mnt/app/p -> three")
	})
}

func TestKillTakesOneService(t *testing.T) {
	worlds(t, func(w *sim.World) {
		stack := upVolumes(w, "pair")
		ask(w, "app/write?/data/a=one", "sidecar/read?/mnt/app/a -> one", "app/remove?/data/a")
		during(w, "kill app")
		running(w, stack, "apart sidecar")
		ask(w, "sidecar/write?/mnt/app/a=O", "sidecar/read?/mnt/app/a -> One")
	})
}

func TestPowerFailureTakesAllServicesOfADisk(t *testing.T) {
	for _, victim := range []string{"app", "sidecar"} {
		t.Run(victim, func(t *testing.T) {
			oneWorld.Test(t, func(w *sim.World) {
				stack := upVolumes(w, "pair")
				ask(w, "app/write?/data/synced=one", "sidecar/sync?/mnt/app/synced")
				// A power failure keeps all of a new file less than half of the time, so one of these loses something.
				lost := 0
				for i := range 40 {
					ask(w, "app/flock?/data/synced", fmt.Sprintf("app/write?/data/%d=unsynced", i))
					during(w, "crash "+victim)
					running(w, stack, "apart")
					time.Sleep(time.Minute)
					awaitAll(w, "app", "sidecar")
					left, _ := get(fmt.Sprintf("http://app/file?/data/%d", i))
					ask(w, "sidecar/file?/mnt/app/synced -> one")
					if left != "unsynced" {
						lost++
					}
					if seen, _ := get(fmt.Sprintf("http://sidecar/file?/mnt/app/%d", i)); seen != left {
						w.Fatalf("the application finds %q, but the sidecar %q", left, seen)
					}
				}
				if lost == 0 {
					w.Error("no power failure has lost anything")
				}
			})
		})
	}
}

func TestOverlappingFaultsKeepAServiceDown(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		stack := upVolumes(w, "pair")
		during(w, "kill app")
		time.Sleep(30 * time.Second)
		during(w, "crash sidecar")
		time.Sleep(45 * time.Second) // the first fault is over
		running(w, stack, "apart")
		w.Heal()
		running(w, stack, "apart app sidecar")
	})
}

func TestFaultsOfTheMachineReachAllItsServices(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		stack := upVolumes(w, "pair")
		during(w, "disk-full app")
		ask(w, "sidecar/write?/mnt/app/a=one -> no space left on device", "apart/write?/data/a=one")
		stack.Nodes("app")[0].Kill() // the fault outlasts the process
		ask(w, "sidecar/write?/mnt/app/a=one -> no space left on device")
		w.Heal()
		ask(w, "sidecar/write?/mnt/app/a=one", "sidecar/sync?/mnt/app/a")

		during(w, "jump app 1h")
		now := func(name string) time.Time { return stack.Nodes(name)[0].Clock().Now().Round(0) }
		if now("sidecar").Sub(now("app")).Abs() > time.Second || now("sidecar").Sub(now("apart")) < 59*time.Minute {
			w.Errorf("the clocks show %v, %v and %v", now("app"), now("sidecar"), now("apart"))
		}

		during(w, "wipe app")
		w.Heal()
		awaitAll(w, "app", "sidecar")
		ask(w, "sidecar/file?/mnt/app/a -> none", "app/write?/data/b=new", "sidecar/file?/mnt/app/b -> new")
	})
}

func TestReadOnlySideOfAVolume(t *testing.T) {
	worlds(t, func(w *sim.World) {
		reader := upVolumes(w, "reader").Nodes("reader")[0]
		ask(w, "app/write?/data/a=one", "reader/write?/tmp/in/a=two -> read-only file system",
			"reader/write?/tmp/in/b=two -> read-only file system", "reader/remove?/tmp/in/a -> read-only file system",
			"reader/write?/tmp/in/own/c=three", "app/file?/data/own/c -> none")
		reader.Restart() // that empties the tmpfs around the volume
		answers(w, "http://reader/file?/tmp/in/a", "one")
	})
}

func TestReplicasShareAVolume(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		upVolumes(w, "replicas")
		ask(w, "replica-2/flock?/data/leader", "replica-1/flock?/data/leader -> "+locked,
			"replica-3/flock?/data/leader -> "+locked)
	})
}

func TestVolumesChainServicesTogether(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		stack := upVolumes(w, "chain")
		ask(w, "first/write?/data/a=one", "last/write?/more/a=two",
			"middle/file?/data/a -> one", "middle/file?/more/a -> two",
			"middle/rename?/data/a=/more/b -> invalid cross-device link")
		first := stack.Nodes("first")[0]
		first.Crash()
		running(w, stack, "")
		first.Restart()
		running(w, stack, "first last middle")
	})
}

func TestJobFillsASharedVolume(t *testing.T) {
	worlds(t, func(w *sim.World) {
		stack := upVolumes(w, "job")
		during(w, "crash heir-1")
		w.Heal()
		awaitAll(w, "heir-1", "heir-2")
		running(w, stack, "heir-1 heir-2")
		ask(w, "heir-2/file?/data/starts -> .", "heir-2/write?/data/a=one", "heir-2/write?/private=one")
		if err := stack.Upgrade(""); err != nil {
			w.Fatal(err)
		}
		ask(w, "heir-1/file?/data/starts -> ..", "heir-1/file?/data/a -> one", "heir-2/file?/private -> none")
	})
}

func TestBindMountsAreShared(t *testing.T) {
	says(t, fewWorlds, func(w *sim.World) {
		upVolumes(w, "binds")
		ask(w, "inner/write?/data/a=one", "outer/file?/all/inner/a -> one",
			"inner/write?/etc/app/shape=R", "outer/file?/etc/app/shape -> round")
	}, "inner and outer share volumes", "inner: what it writes to /etc/app is not seen by outer")
}

func TestStartScriptsShareAVolume(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		upVolumes(w, "scripts")
		answers(w, "http://waits/args", "ready")
	})
}

func TestIgnoredVolumesAreNotShared(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		stack := upVolumes(w, "pair", compose.Ignore("sidecar", "volumes"))
		ask(w, "app/write?/data/a=one", "sidecar/file?/mnt/app/a -> none")
		stack.Nodes("app")[0].Crash()
		running(w, stack, "apart sidecar")
	})
}

func TestBudgetsCountAllServicesOfADisk(t *testing.T) {
	worlds(t, func(w *sim.World) {
		stack := upVolumes(w, "pair")
		w.Inject(sim.Storm{Kinds: []string{"crash"}, Every: time.Second, Tolerate: sim.AtMost(1, stack.Nodes())})
		w.Run(time.Minute)
		for _, n := range stack.Nodes() {
			if crashed := n.Incarnation() > 0; crashed != (n.Name() == "apart") {
				w.Errorf("%s has started %d times", n.Name(), n.Incarnation()+1)
			}
		}
	})
}

func TestStormsKeepWhatWasSyncedInAVolume(t *testing.T) {
	sim.Config{Runs: 20, AllowLeaks: true}.Test(t, func(w *sim.World) {
		upVolumes(w, "pair", compose.Restart())
		ask(w, "app/save?/data/first=text")
		w.Inject(sim.Storm{Every: 500 * time.Millisecond, Length: 500 * time.Millisecond})
		synced := []string{"first"}
		for i := range 30 {
			name := fmt.Sprint(i)
			// These two may fail. They have faults meet a file that both services have mapped.
			get("http://sidecar/memory?/mnt/app/m=" + name)
			get("http://app/memory?/data/m")
			if got, _ := get("http://app/save?/data/" + name + "=text"); got == "ok" {
				synced = append(synced, name)
			}
			time.Sleep(300 * time.Millisecond)
		}
		w.Heal()
		for _, name := range synced {
			answers(w, "http://sidecar/file?/mnt/app/"+name, "text")
		}
	})
}

func TestMessagesAboutSharedVolumes(t *testing.T) {
	t.Run("a report names the other service", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) {
			upVolumes(w, "pair")
			during(w, "crash app")
			awaitAll(w, "apart")
			ask(w, "sidecar/host -> sidecar")
		}, "the power fails on app; that also takes down sidecar, on the same machine")
	})
	t.Run("Unix sockets", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) {
			upVolumes(w, "pair")
			ask(w, "app/listen?/data/s", "app/connect?/data/s", "sidecar/connect?/mnt/app/s")
		}, "reaching another service by the Unix socket /mnt/app/s is not possible")
	})
	t.Run("swap-disks", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) {
			upVolumes(w, "pair")
			during(w, "swap-disks apart app")
		}, "app shares its disk with other nodes")
	})
	t.Run("files in memory", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { upVolumes(w, "memory") }, "it shares /dev/shm with other nodes")
	})
}
