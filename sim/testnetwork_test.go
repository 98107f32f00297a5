package sim_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// What follows is about the test's function, which runs on no node: the network that it finds is the world's.

func greeting(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "hello") }

func get(url string) (string, error) {
	resp, err := http.Get(url)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return string(body), err
}

func TestServersOfTheTest(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		s := httptest.NewServer(http.HandlerFunc(greeting))
		defer s.Close()
		var wait sync.WaitGroup
		for range 3 {
			wait.Go(func() {
				if got, err := get(s.URL); got != "hello" {
					w.Errorf("got %q, %v", got, err)
				}
			})
		}
		wait.Wait()
		secure := httptest.NewTLSServer(http.HandlerFunc(greeting))
		defer secure.Close()
		resp, err := secure.Client().Get(secure.URL)
		if err != nil {
			w.Fatal(err)
		}
		resp.Body.Close()
	})
}

// An HTTP client may still be dialling a server that the test has closed. Terrella's hint about that port
// is no call of t.Log, so it may come after the test has completed.
func TestDialAfterTheTestHasCompleted(t *testing.T) {
	sim.Config{Runs: 32}.Test(t, func(w *sim.World) {
		go func() {
			if _, err := net.Dial("tcp", "127.0.0.1:49152"); err == nil {
				w.Error("a closed port takes a connection")
			}
		}()
	})
}

// A program under test is given the URL of a service that the test plays.
func TestNodesReachServersOfTheTest(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		s := httptest.NewServer(http.HandlerFunc(greeting))
		defer s.Close()
		asked := w.Node("program", func(context.Context, *sim.Node) error {
			if got, err := get(s.URL); got != "hello" {
				return fmt.Errorf("got %q, %w", got, err)
			}
			http.HandleFunc("/", greeting)
			return http.ListenAndServe(":80", nil)
		})
		w.Eventually(time.Second, "the program answers", func() error {
			_, err := get("http://program/")
			return err
		})
		asked.Kill()
		if _, err := get("http://program/"); err == nil {
			w.Error("a program that does not run answers")
		}
	})
}

// A node's own server comes before one of the test, and another node's is out of reach.
func TestLoopbackIsTheNodesOwn(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		test, err := net.Listen("tcp", "127.0.0.1:40000")
		if err != nil {
			w.Fatal(err)
		}
		defer test.Close()
		serve := func(port int) {
			l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
			if err != nil {
				w.Fatal(err)
			}
			conn, err := l.Accept()
			if err != nil {
				w.Fatal(err)
			}
			conn.Close()
		}
		own, other := false, error(nil)
		w.Node("a", func(context.Context, *sim.Node) error {
			go func() { serve(40000); own = true }()
			time.Sleep(time.Second)
			conn, err := net.Dial("tcp", "127.0.0.1:40000")
			if err != nil {
				return err
			}
			defer conn.Close()
			_, other = net.Dial("tcp", "127.0.0.1:40001")
			return nil
		})
		w.Node("b", func(context.Context, *sim.Node) error { serve(40001); return nil })
		time.Sleep(2 * time.Second)
		if !own || other == nil {
			w.Errorf("a reached its own server: %v; error of the dial to that of b: %v", own, other)
		}
	})
}

func TestUnixSocketOfTheTest(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		l, err := net.Listen("unix", filepath.Join(w.T().TempDir(), "socket"))
		if err != nil {
			w.Fatal(err)
		}
		defer l.Close()
		go func() {
			if conn, err := l.Accept(); err == nil {
				conn.Close()
			}
		}()
		conn, err := net.Dial("unix", l.Addr().String())
		if err != nil {
			w.Fatal(err)
		}
		if _, err := io.ReadAll(conn); err != nil {
			w.Error(err)
		}
	})
}

// The usual way to see what a function prints.
func TestPipeOfTheTest(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		r, end, err := os.Pipe()
		if err != nil {
			w.Fatal(err)
		}
		printed := make(chan string)
		go func() {
			text, _ := io.ReadAll(r)
			printed <- string(text)
		}()
		time.Sleep(time.Second)
		fmt.Fprint(end, "hello")
		end.Close()
		if got := <-printed; got != "hello" {
			w.Errorf("got %q", got)
		}
	})
}

// A program that is started runs outside of the world, which can't wait for what it says.
func TestProgramsStartedByTheTest(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		if err := exec.Command(os.Args[0], "-test.run=^$").Run(); err != nil {
			w.Error(err)
		}
		_, err := exec.Command(os.Args[0], "-test.run=^$").Output()
		if want := "not possible"; err == nil || !strings.Contains(err.Error(), want) {
			w.Errorf("err %v; want %q", err, want)
		}
	})
}

// Descriptors of many machines have to be told apart by 31 bits.
func TestManyNodes(t *testing.T) {
	const nodes = 300
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		for i := range nodes {
			w.Node(fmt.Sprint("n", i), func(context.Context, *sim.Node) error {
				http.HandleFunc("/", greeting)
				return http.ListenAndServe(":80", nil)
			})
		}
		time.Sleep(time.Second)
		for i := range nodes {
			if _, err := get(fmt.Sprintf("http://n%d/", i)); err != nil {
				w.Fatal(err)
			}
		}
	})
}
