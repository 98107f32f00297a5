package stacks

import (
	"os/exec"
	"strings"
	"testing"
)

// The driver has only a stub without cgo, and the checksum has nothing at all.
var callingC = map[string]string{
	"driver/c.go": "package driver\n\n// int rows(void) { return 7; }\nimport \"C\"\n\n" +
		"func Open() (int, error) { return int(C.rows()), nil }\n",
	"driver/stub.go": "//go:build !cgo\n\npackage driver\n\nimport \"errors\"\n\n" +
		"var errStub = errors.New(\"this driver needs cgo\")\n\nfunc Open() (int, error) { return 0, errStub }\n",
	"checksum/c.go":  "package checksum\n\n// int sum(void) { return 9; }\nimport \"C\"\n\nfunc sum() int { return int(C.sum()) }\n",
	"checksum/go.go": "package checksum\n\nfunc Of() int { return sum() }\n",
	"cmd/sum/main.go": `package main

import (
	"os"

	"example.com/shop/checksum"
)

func main() { os.Exit(checksum.Of()) }
`,
	"cmd/api/main.go": `package main

import (
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"example.com/shop/driver"
)

func main() {
	rows := 0
	if len(os.Args) > 1 {
		for range 20 { // steps that the real program does not take
			runtime.Gosched()
		}
		rows, _ = driver.Open()
	}
	go http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/panic" {
			go panic("on purpose")
		}
		saved, _ := os.ReadFile("/saved")
		fmt.Fprintf(w, "%d rows, alone: %t%s", rows, runtime.NumCPU() == 1 && rows > 0, saved)
	}))
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	os.WriteFile("/saved", []byte(", saved"), 0o644)
}
`,
	"cmd/store/main.go": `package main

import (
	"log/slog"
	"os"
	"time"

	"example.com/shop/checksum"
)

func main() {
	time.Sleep(2 * time.Second)
	err := os.WriteFile("/state", []byte{byte(checksum.Of())}, 0o644)
	if err == nil {
		time.Sleep(time.Hour)
	}
	slog.Error("can't save", "error", err)
	panic(os.Args[1])
}
`,
	"Dockerfile":   "FROM golang\nCOPY . .\nRUN go install ./cmd/api\n",
	"compose.yaml": `services: { api: { build: ., command: sh -c "touch /x; exec api open", restart: always, ports: [80] } }`,
	"e2e/more_test.go": `package e2e

import (
	"net/http"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

func TestUnused(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Main("a", "./cmd/api")
		answers(w, "http://a", "0 rows, alone: false")
	})
}

func TestExit(t *testing.T) {
	sim.Test(t, func(w *sim.World) { w.Main("a", "./cmd/sum"); w.Run(time.Second) })
}

func TestPanicOnFullDisk(t *testing.T) {
	for name, message := range map[string]string{"logged": "can't save", "assertion": "two leaders"} {
		t.Run(name, func(t *testing.T) {
			sim.Test(t, func(w *sim.World) {
				w.Main("a", "./cmd/store", message)
				w.Inject(sim.Plan{"disk-full a at 1s for 2s"})
				w.Run(10 * time.Second)
			})
		})
	}
}

func TestPanic(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		stack := compose.Up(w, "../compose.yaml")
		n := stack.Nodes()[0]
		n.Stop()
		n.Restart()
		answers(w, "http://api", "7 rows, alone: true, saved")
		http.Get("http://api/panic")
		w.Run(time.Second)
	})
}
`,
}

func TestProgramsThatCallC(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds programs with cgo")
	}
	if _, err := exec.LookPath("cc"); err != nil {
		t.Skip("cgo needs a C compiler, and there is no cc on the PATH")
	}
	r := newRepository(t, callingC)
	r.write("e2e/shop_test.go", shopTest("", `n := w.Main("a", "./cmd/api", "open")
		answers(w, "http://a", "7 rows, alone: true")
		n.Stop()
		n.Restart()
		answers(w, "http://a", "7 rows, alone: true, saved")`))
	test := func(flags ...string) (string, error) {
		return r.run("go", append([]string{"test", "-vet=off", "-v", "./e2e", "-sim.shrinktime=0"}, flags...)...)
	}
	const notice = "needs C, so it runs as a real program"
	if out, err := test("-skip=Unused|Exit|Panic", "-sim.verify"); err != nil || !strings.Contains(out, notice) {
		t.Errorf("a program that calls a stub: %v\n%s", err, out)
	}
	if out, err := test("-run=Unused"); err != nil || strings.Contains(out, notice) {
		t.Errorf("a program that only imports a stub: %v\n%s", err, out)
	}
	out, _ := test("-run=Exit")
	contains(t, out, "exit code 9")
	out, _ = test("-run=Panic")
	contains(t, out, "panic in node api: on purpose", "cmd/api/main.go:")
	contains(t, out, "--- PASS: TestPanicOnFullDisk/logged", "excused ", "panic in node a: two leaders")
}
