package brokers

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
	"github.com/terrella-go/terrella/sim/services"
)

// runs returns how many worlds a test has. The flag -sim.runs asks for more.
func runs() int {
	if testing.Short() {
		return 2
	}
	return 20
}

// A ledger has what a server has acknowledged, as keys and values.
type ledger struct {
	mu    sync.Mutex
	acked map[string]string
}

func newLedger() *ledger { return &ledger{acked: make(map[string]string)} }

func (l *ledger) acknowledge(key, value string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acked[key] = value
}

func (l *ledger) copy() map[string]string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.acked)
}

// check fails the world if the server does not come back, or if what read returns differs from the ledger.
func (l *ledger) check(w *sim.World, read func(context.Context) (map[string]string, error)) (found map[string]string) {
	acked := l.copy()
	w.Eventually(5*time.Minute, "the server answers again", func() (err error) {
		ctx, stop := context.WithTimeout(context.Background(), 30*time.Second)
		defer stop()
		defer http.DefaultClient.CloseIdleConnections()
		found, err = read(ctx)
		return err
	})
	for _, key := range slices.Sorted(maps.Keys(acked)) {
		detail := fmt.Sprintf("%s was acknowledged as %q, and is %q", key, acked[key], found[key])
		prop.Always(found[key] == acked[key], "what is acknowledged stays", detail)
	}
	prop.Sometimes(len(acked) > 0, "writes are acknowledged")
	return found
}

// repeat calls a function with new keys until the context ends.
func repeat(ctx context.Context, n *sim.Node, do func(key string)) {
	r := n.World().Rand(n.Name())
	for i := 0; ctx.Err() == nil; i++ {
		do(fmt.Sprintf("%s-%d", n.Name(), i))
		time.Sleep(time.Duration(r.IntN(400)) * time.Millisecond)
	}
}

// A trouble is what a server goes through while its clients work.
type trouble func(*sim.World, *services.Server)

func storm(w *sim.World, _ *services.Server) {
	w.Inject(sim.Storm{})
	w.Run(30 * time.Second)
	w.Heal()
}

// powerFailures strike while the disk is slow and has errors, and once more at the end.
func powerFailures(w *sim.World, s *services.Server) {
	w.Inject(sim.Storm{
		Kinds: []string{"crash", "kill", "slow-disk", "disk-full", "short-write", "fsync-error"},
		Every: 2 * time.Second, Length: 300 * time.Millisecond, Damage: sim.AtMost(1, []*sim.Node{s.Node}),
	})
	w.Run(30 * time.Second)
	w.Heal()
	for _, n := range s.Nodes() {
		n.Crash()
	}
	for _, n := range s.Nodes() {
		n.Restart()
	}
}

// strictDisks keep only what POSIX promises.
func strictDisks(w *sim.World) { w.SetDisks(disk.Options{Personality: disk.Strict}) }

func must(w *sim.World, err error) {
	if err != nil {
		w.Fatal(err)
	}
}

// Two processes run the same worlds of Kafka and S3.
func TestSeedsAreTheSameRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("long: starts the tests twice more")
	}
	hashes := func() []string {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^Test(Kafka|Cluster|S3)InStorms$", "-sim.runs=4")
		out, err := cmd.CombinedOutput()
		found := regexp.MustCompile(`schedule hash .*`).FindAllString(string(out), -1)
		if err != nil || len(found) < 3 {
			t.Fatalf("%v\n%s", err, out)
		}
		return found[len(found)-3:] // tests start again when a server is linked
	}
	if first, second := hashes(), hashes(); !slices.Equal(first, second) {
		t.Errorf("the hashes are %q, and then %q", first, second)
	}
}
