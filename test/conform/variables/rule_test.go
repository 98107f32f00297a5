package variables

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/gob"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/test/conform/variables/backtest"
)

// on returns what f returns in a new process.
func on[T any](w *sim.World, node string, f func() T) T {
	result := make(chan T, 1)
	w.Node(node, func(context.Context, *sim.Node) error {
		result <- f()
		return nil
	})
	return <-result
}

var few = sim.Config{Runs: 3}

func TestNameOfAPackage(t *testing.T) {
	few.Test(t, func(w *sim.World) {
		if got := []int{on(w, "a", backtest.Run), on(w, "b", backtest.Run), backtest.Run()}; slices.Max(got) != 1 {
			w.Errorf("the processes count %v", got)
		}
	})
}

// A module may be called like a directory of the standard library.
func TestNameOfAModule(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	mod, _ := os.ReadFile("go.mod")
	sum, _ := os.ReadFile("go.sum")
	_, requires, _ := strings.Cut(string(mod), "\n")
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":   "module database/store\n" + strings.Replace(requires, "../../..", root, 1),
		"go.sum":   string(sum),
		"store.go": "package store\n\nvar opened int\n",
		"store_test.go": `package store

import (
	"testing"

	"github.com/terrella-go/terrella/sim"
)

func TestOpened(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		if opened++; opened != 1 {
			w.Error("a variable has outlived its world")
		}
	})
}
`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.Command("go", "test", "-vet=off")
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestErrorsThatNeverChangeAreEqual(t *testing.T) {
	all := func() []error {
		return append([]error{ErrPlain, Wrapped, ErrLiteral, ErrBoxed, Made, ErrLate, os.ErrNotExist}, Constant...)
	}
	want := all()
	few.Test(t, func(w *sim.World) {
		for _, got := range [][]error{on(w, "a", all), all()} {
			for i := range want {
				if got[i] != want[i] {
					w.Errorf("error %d, %q, differs between processes", i, want[i])
				}
			}
		}
	})
}

func TestErrorsThatCompareThemselvesStayInTheirProcess(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		for _, name := range []string{"a", "b"} {
			got := on(w, name, func() error {
				for _, err := range []error{ErrCoded, errors.Unwrap(ErrWrappedCoded)} {
					if seen := err.(*Coded).SeenOn(); seen != name {
						w.Errorf("%s has the error %q of %s", name, err, seen)
					}
				}
				return ErrCoded
			})
			if !errors.Is(got, ErrCoded) {
				w.Errorf("the error of %s is not the test's", name)
			}
		}
	})
}

func TestErrorsThatChangeStayInTheirProcess(t *testing.T) {
	few.Test(t, func(w *sim.World) {
		for _, name := range []string{"a", "b"} {
			if got, want := on(w, name, func() string { return Fail(io.EOF) }), "<nil> status 200 [] on "+name; got != want {
				w.Errorf("%s begins with %q; want %q", name, got, want)
			}
		}
	})
}

type (
	ofOneNode  struct{ N int }
	ofTheTest  struct{ N int }
	anyMessage struct{ Body any }
)

func init() { gob.Register(ofTheTest{}) }

func encodes(body any) bool { return gob.NewEncoder(io.Discard).Encode(anyMessage{body}) == nil }

type zeros struct{}

func (zeros) Read(b []byte) (int, error) { clear(b); return len(b), nil }

func TestStandardLibraryIsChangedInOneProcess(t *testing.T) {
	state := func() string {
		return fmt.Sprint(encodes(ofOneNode{}), time.Now().Location(), rand.Reader == zeros{},
			runtime.GOMAXPROCS(0), debug.SetMemoryLimit(-1) == 1<<30, runtime.SetMutexProfileFraction(-1))
	}
	few.Test(t, func(w *sim.World) {
		first := on(w, "before", state)
		changed := on(w, "a", func() string {
			gob.Register(ofOneNode{})
			time.Local = time.FixedZone("East", 3600)
			rand.Reader = zeros{}
			runtime.GOMAXPROCS(1)
			debug.SetMemoryLimit(1 << 30)
			runtime.SetMutexProfileFraction(5)
			return state()
		})
		if want := "true East true 1 true 5"; changed != want {
			w.Errorf("the process that has changed it has %q; want %q", changed, want)
		}
		if other, own := on(w, "b", state), state(); first != "false Local false 4 false 0" || other != first || own != first {
			w.Errorf("first %q, then another node has %q, and the test %q", first, other, own)
		}
	})
}

// What init functions have registered, those of test files too, each process finds.
func TestRegistriesAreFilled(t *testing.T) {
	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 1, 1))); err != nil {
		t.Fatal(err)
	}
	few.Test(t, func(w *sim.World) {
		got := on(w, "a", func() string {
			_, format, _ := image.Decode(bytes.NewReader(picture.Bytes()))
			return fmt.Sprint(format, " ", encodes(ofTheTest{}))
		})
		if got != "png true" {
			w.Errorf("a node finds %q", got)
		}
	})
}

// What is random on a real machine differs between processes and between worlds.
func TestWhatIsDrawn(t *testing.T) {
	for name, draw := range map[string]func() string{
		"an id that is made once": func() string { return Instance() },
		"an id in a variable with a Once": func() string {
			var once sync.Once
			var id string
			once.Do(func() { id = rand.Text() })
			return id
		},
		"the order of a sync.Map": func() (order string) {
			var m sync.Map
			for i := range 20 {
				m.Store(i, nil)
			}
			for key := range m.Range {
				order += fmt.Sprint(key, " ")
			}
			return order
		},
		"which keys of a map are neighbours": func() string {
			m := make(map[int]bool)
			for i := range 200 {
				m[i] = true
			}
			var order []int
			for key := range m {
				order = append(order, key)
			}
			var far []int // keys in the half of the circle that begins at 0
			for i, at := 0, slices.Index(order, 0); i < len(order)/2; i++ {
				if key := order[(at+i)%len(order)]; key%10 == 0 {
					far = append(far, key)
				}
			}
			return fmt.Sprint(far)
		},
	} {
		t.Run(name, func(t *testing.T) {
			seen := make(map[string]bool)
			few.Test(t, func(w *sim.World) { seen[on(w, "a", draw)], seen[on(w, "b", draw)] = true, true })
			if len(seen) != 2*few.Runs {
				t.Errorf("%d processes have drawn %v", 2*few.Runs, seen)
			}
		})
	}
}
