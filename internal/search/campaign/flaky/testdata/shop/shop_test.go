package shop

import (
	"context"
	"math/rand"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

var stock []string

func TestFill(t *testing.T) {
	stock = append(stock, "apple")
}

// It needs what TestFill has left.
func TestStock(t *testing.T) {
	if len(stock) == 0 {
		t.Error("the stock is empty")
	}
}

// The sleep is too short on a busy machine.
func TestSleep(t *testing.T) {
	q := NewQueue()
	var done atomic.Bool
	go func() {
		q.Next()
		done.Store(true)
	}()
	q.Add("wash")
	time.Sleep(10 * time.Millisecond)
	if !done.Load() {
		t.Error("the job was not done")
	}
}

// freePort returns a port that is free now, and may be somebody's a moment later.
func freePort(t *testing.T) int {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port
}

// Two servers may choose the same port.
func TestPorts(t *testing.T) {
	first, second := freePort(t), freePort(t)
	for _, port := range []int{first, second} {
		l, err := Serve(port)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
	}
}

// The order of a map is any.
func TestNames(t *testing.T) {
	if names := Names(); names[0] != "apple" {
		t.Errorf("the first name is %s", names[0])
	}
}

// Nobody may wait yet when the signal is sent.
func TestSignal(t *testing.T) {
	var mu sync.Mutex
	ready := sync.NewCond(&mu)
	done := make(chan bool)
	go func() {
		mu.Lock()
		ready.Wait()
		mu.Unlock()
		close(done)
	}()
	time.Sleep(time.Millisecond)
	ready.Signal()
	<-done
}

// It passes where the local time is that of London.
func TestZone(t *testing.T) {
	noon := time.Date(2026, 1, 10, 12, 0, 0, 0, time.UTC)
	if got := noon.Local().Format("15:04"); got != "12:00" {
		t.Errorf("noon is at %s", got)
	}
}

// The day may end in between.
func TestDay(t *testing.T) {
	order := Place("apple")
	time.Sleep(5 * time.Millisecond)
	if today := time.Now().Format("2 January"); order.Day() != today {
		t.Errorf("the order is of %s, and today is %s", order.Day(), today)
	}
}

// Who is started first need not be first.
func TestWorkers(t *testing.T) {
	var mu sync.Mutex
	var got []int
	var wg sync.WaitGroup
	for i := range 3 {
		wg.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			got = append(got, i)
		})
	}
	wg.Wait()
	if !slices.IsSorted(got) {
		t.Errorf("the workers came as %v", got)
	}
}

// The time-out is meant to end a test that hangs, and is shorter than a busy machine needs.
func TestTimeout(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
	defer cancel()
	q := NewQueue()
	job := make(chan string)
	go func() { job <- q.Next() }()
	go q.Add("bake")
	select {
	case <-job:
	case <-ctx.Done():
		t.Error(ctx.Err())
	}
}

// Parallel subtests share a file.
func TestFile(t *testing.T) {
	name := filepath.Join(t.TempDir(), "order")
	for _, order := range []string{"apple", "bread"} {
		t.Run(order, func(t *testing.T) {
			t.Parallel()
			if err := os.WriteFile(name, []byte(order), 0o666); err != nil {
				t.Fatal(err)
			}
			if text, err := os.ReadFile(name); err != nil || string(text) != order {
				t.Errorf("the file holds %q, %v", text, err)
			}
		})
	}
}

// Numbers that are drawn may be equal.
func TestNumbers(t *testing.T) {
	a, b := rand.Intn(100), rand.Intn(100)
	if a == b {
		t.Errorf("two orders have the number %d", a)
	}
}
