// Probe tells what it finds around itself, and fails as its flags say. It notes each start in a file.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"math"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"example.com/stacks/internal/plugins"
	_ "example.com/stacks/internal/plugins/cards"
)

var (
	listen = flag.String("listen", ":80", "the `address` to listen on")
	wait   = flag.Duration("wait", 0, "how long to work before anything else")
	needs  = flag.String("needs", "", "a `URL` that has to answer")
	fails  = flag.Int("fails", 0, "how many starts fail")
	panics = flag.Bool("panic", false, "panic")
	end    = flag.String("end", "exit", "how a start fails: by exit, by panic, or by a deferred exit during a panic")
	lives  = flag.Duration("lives", 0, "how long it serves before it fails; 0 for ever")
	hangs  = flag.Int("hangs", 0, "from which start on it waits for ever instead of listening; 0 for none")
	udp    = flag.Bool("udp", false, "listen for datagrams")
	job    = flag.Bool("job", false, "end instead of listening")

	first    = flag.String("first", "", "an `address` to serve in the background, before anything is awaited")
	awaits   = flag.String("awaits", "", "a `URL`, or an address, that it tries each second until it answers")
	tries    = flag.Int("tries", math.MaxInt, "after how many attempts it goes on without that")
	exporter = flag.String("exporter", "", "like -awaits, but in the background")

	counter = flag.String("starts", "/starts", "the `file` in which it notes each start")
	saves   = flag.String("saves", "", "a `file` that it writes at SIGTERM, before it ends")
	grpc    = flag.Duration("grpc", 0, "after how long it says SERVING by gRPC, on port 81")

	firstDir, _ = os.Getwd()
)

type answer struct{}

func tell(route string, f func(question string) any) {
	http.HandleFunc(route, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, f(r.URL.RawQuery)) })
}

func either[T any](v T, err error) any {
	if err != nil {
		return "none"
	}
	return v
}

func fetch(url string) (string, error) {
	r, err := (&http.Client{Timeout: time.Second}).Get(url)
	if err != nil {
		log.Print(err)
		return "", err
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	return string(body), err
}

func read(name string) (string, error) {
	text, err := os.ReadFile(name)
	return string(text), err
}

func init() {
	tell("/plugins", func(string) any { return plugins.Names })
	tell("/type", func(string) any { return fmt.Sprintf("%T", answer{}) })
	tell("/dir", func(string) any { return firstDir })
	tell("/env", func(name string) any { return os.Getenv(name) })
	tell("/host", func(string) any { return either(os.Hostname()) })
	tell("/self", func(string) any { return either(os.Executable()) })
	tell("/file", func(name string) any { return either(read(name)) })
	tell("/args", func(string) any { return strings.Join(flag.Args(), " ") })
	tell("/now", func(string) any { return time.Now().Year() })
	tell("/dial", func(address string) any { return either(net.Dial("tcp", address)) })
	tell("/fetch", func(url string) any { return either(fetch(url)) })
}

func fail(why string) {
	switch *end {
	case "exit":
		log.Fatal(why)
	case "deferred":
		defer os.Exit(3)
	}
	panic(why)
}

func await(peer string) {
	for range *tries {
		if strings.HasPrefix(peer, "http:") {
			if _, err := fetch(peer); err == nil {
				return
			}
		} else if c, err := net.Dial("tcp", peer); err == nil {
			c.Close()
			return
		}
		time.Sleep(time.Second)
	}
}

func saveAtStop(file string) {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		<-stop
		os.WriteFile(file, []byte("saved"), 0o644)
		os.Exit(0)
	}()
}

// serveHealth answers as grpc.health.v1 does: NOT_SERVING until a moment, and then SERVING.
func serveHealth(from time.Time) {
	server := &http.Server{Addr: ":81", Protocols: new(http.Protocols)}
	server.Protocols.SetUnencryptedHTTP2(true)
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		status := byte(1)
		if time.Now().Before(from) {
			status = 2
		}
		w.Write([]byte{0, 0, 0, 0, 2, 8, status})
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
	})
	log.Fatal(server.ListenAndServe())
}

func main() {
	flag.Parse()
	starts, _ := read(*counter)
	if err := os.WriteFile(*counter, []byte(starts+"."), 0o644); err != nil {
		log.Fatal(err)
	}
	if *saves != "" {
		saveAtStop(*saves)
	}
	if *grpc > 0 {
		go serveHealth(time.Now().Add(*grpc))
	}
	if *first != "" {
		go func() { log.Fatal(http.ListenAndServe(*first, nil)) }()
	}
	if *exporter != "" {
		go await(*exporter)
	}
	if *awaits != "" {
		await(*awaits)
	}
	time.Sleep(*wait)
	if *needs != "" {
		if _, err := fetch(*needs); err != nil {
			log.Fatal("what it needs is not there")
		}
	}
	if *lives > 0 {
		time.AfterFunc(*lives, func() { fail("worn out") })
	}
	switch {
	case *hangs > 0 && len(starts)+1 >= *hangs:
		log.Print("waiting for the ledger")
		time.Sleep(math.MaxInt64 / 2)
	case *udp:
		c, err := net.ListenPacket("udp", *listen)
		for err == nil {
			_, _, err = c.ReadFrom(make([]byte, 1))
		}
		log.Fatal(err)
	case len(starts) < *fails:
		fail("not yet")
	case *panics:
		panic("on purpose")
	case !*job:
		log.Fatal(http.ListenAndServe(*listen, nil))
	}
}
