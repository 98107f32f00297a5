package planted

import (
	"context"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
	"pgregory.net/rapid"
)

// TestSeats sells a seat twice in about one schedule of some hundred. An edit adds a goroutine that
// logs, and moves the check to a function of another name.
func TestSeats(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var mu sync.Mutex
		var buyers sync.WaitGroup
		sold, check := 0, checkSeats
		if changed == "edited" {
			check = auditSeats
			buyers.Go(func() { log.Print("the sale opens") })
		}
		for range 2 {
			buyers.Go(func() {
				time.Sleep(rand.N(400 * time.Second))
				mu.Lock()
				free := sold == 0
				mu.Unlock()
				time.Sleep(time.Second)
				mu.Lock()
				defer mu.Unlock()
				if free && (changed != "repaired" || sold == 0) {
					sold++
				}
			})
		}
		buyers.Wait()
		check(w, sold)
	})
}

func checkSeats(w *sim.World, sold int) {
	if sold > 1 {
		w.Errorf("the seat is sold %d times", sold)
	}
}

func auditSeats(w *sim.World, sold int) {
	if sold > 1 {
		w.Errorf("the seat is sold %d times", sold)
	}
}

// TestMove loses a parcel if its server is killed between the two steps of a move, which a client
// asks for. An edit has the server take seconds longer to start.
func TestMove(t *testing.T) {
	sim.Config{Runs: 5000}.Test(t, func(w *sim.World) {
		w.Node("depot", func(context.Context, *sim.Node) error {
			if _, err := os.Stat("loading"); err == nil && changed != "repaired" {
				w.Fatal("a parcel is lost")
			}
			if changed == "edited" {
				time.Sleep(3700 * time.Millisecond)
			}
			conn, err := net.ListenPacket("udp", ":7")
			for err == nil {
				if _, _, err = conn.ReadFrom(make([]byte, 1)); err == nil {
					os.WriteFile("loading", nil, 0o600)
					time.Sleep(20 * time.Millisecond)
					os.Remove("loading")
				}
			}
			return err
		})
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for ; ctx.Err() == nil; time.Sleep(time.Second) {
				parcel := sim.Draw(w, rapid.Byte(), "parcel")
				if conn, err := net.Dial("udp", "depot:7"); err == nil {
					conn.Write([]byte{parcel})
					conn.Close()
				}
			}
		})
		w.Inject(sim.Storm{Kinds: []string{"kill"}, Every: 3 * time.Second, Length: 100 * time.Millisecond})
		w.Run(15 * time.Second)
		w.Heal()
		w.Run(time.Second)
	})
}

// TestStamp is as TestMove, but the test itself says when the server is killed. So no search may
// move the fault far, and no seed draws another.
func TestStamp(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Node("office", func(context.Context, *sim.Node) error {
			if _, err := os.Stat("wet"); err == nil && changed != "repaired" {
				w.Fatal("a stamp is smudged")
			}
			if changed == "edited" {
				time.Sleep(7 * time.Second)
			}
			time.Sleep(2 * time.Second)
			os.WriteFile("wet", nil, 0o600)
			time.Sleep(time.Second)
			os.Remove("wet")
			select {}
		})
		w.Inject(sim.Plan{"kill office at 2.5s for 1s"})
		w.Run(20 * time.Second)
	})
}

// TestRetry fails when a fault point fires. An edit renames the point, and takes it out of the storm.
func TestRetry(t *testing.T) {
	point, storm := "retry", sim.Storm{Kinds: []string{"fire"}}
	if changed == "edited" {
		point, storm = "queue/retry", sim.Storm{Kinds: []string{"pause"}}
	}
	sim.Config{Runs: 500}.Test(t, func(w *sim.World) {
		w.Node("a", func(ctx context.Context, _ *sim.Node) error {
			for ; ctx.Err() == nil; time.Sleep(time.Second) {
				if prop.Fault(point) && changed != "repaired" {
					w.Error("a retry is counted twice")
				}
			}
			return nil
		})
		w.Inject(storm)
		w.Run(5 * time.Second)
	})
}

// TestTwoCalls fails in its second call of Test, which alone has a node and a fault.
func TestTwoCalls(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(*sim.World) {})
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		w.Node("a", func(ctx context.Context, n *sim.Node) error {
			if n.Incarnation() > 0 && changed != "repaired" {
				w.Error("it does not start again")
			}
			<-ctx.Done()
			return nil
		})
		w.Inject(sim.Plan{"kill a at 1s for 1s"})
		w.Run(3 * time.Second)
	})
}
