package schedules

import (
	"context"
	"expvar"
	"io"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/sim"
)

// twice runs a function in two goroutines, and reports whether it returns true in both.
func twice(f func() bool) bool {
	var results [2]bool
	together(func() { results[0] = f() }, func() { results[1] = f() })
	return results[0] && results[1]
}

// bothClaim reports whether two goroutines both find something free before they take it.
func bothClaim(taken func() bool, take func()) bool {
	return twice(func() bool {
		if taken() {
			return false
		}
		take()
		return true
	})
}

type boolean interface {
	Load() bool
	Store(bool)
}

//go:noinline
func claimThrough[B boolean](b B) bool { return bothClaim(b.Load, func() { b.Store(true) }) }

var (
	loadPointer  = atomic.LoadPointer
	storePointer = atomic.StorePointer
)

// gaps are programs with a bug between two operations. Each reports whether its bug has shown.
var gaps = map[string]func(dir string) bool{
	"an interface":       func(string) bool { return claimThrough[boolean](new(atomic.Bool)) },
	"a generic function": func(string) bool { return claimThrough(new(atomic.Bool)) },
	"an embedded value": func(string) bool {
		return claimThrough[boolean](new(struct {
			n int
			atomic.Bool
		}))
	},
	"an embedded interface": func(string) bool { return claimThrough[boolean](struct{ boolean }{new(atomic.Bool)}) },
	"values of functions": func(string) bool {
		var p unsafe.Pointer
		return bothClaim(func() bool { return loadPointer(&p) != nil }, func() { storePointer(&p, unsafe.Pointer(new(int))) })
	},
	"a generic pointer behind an interface": func(string) bool {
		var p interface {
			Load() *int
			Store(*int)
		}
		reflect.ValueOf(&p).Elem().Set(reflect.ValueOf(new(atomic.Pointer[int])))
		return bothClaim(func() bool { return p.Load() != nil }, func() { p.Store(new(int)) })
	},
	"reflection": func(string) bool {
		b := reflect.ValueOf(new(atomic.Bool))
		load, store := b.MethodByName("Load"), b.MethodByName("Store")
		return bothClaim(func() bool { return load.Call(nil)[0].Bool() }, func() { store.Call([]reflect.Value{reflect.ValueOf(true)}) })
	},
	"methods of a sync.Map as values": func(string) bool {
		m := new(sync.Map)
		load, store := m.Load, m.Store
		return bothClaim(func() bool { _, ok := load(1); return ok }, func() { store(1, 1) })
	},
	"a counter of the standard library": func(string) bool {
		var n expvar.Int
		return bothClaim(func() bool { return n.Value() > 0 }, func() { n.Add(1) })
	},
	"a goroutine's hundredth load": func(string) bool {
		var mine, taken atomic.Bool
		return bothClaim(func() bool {
			for range 100 {
				mine.Load()
			}
			return taken.Load()
		}, func() { taken.Store(true) })
	},
	"inside a Once":     func(string) bool { return inside(func(f func()) { new(sync.Once).Do(f) }) },
	"inside a OnceFunc": func(string) bool { return inside(func(f func()) { sync.OnceFunc(f)() }) },
	"a timer": func(string) bool {
		timer := time.AfterFunc(time.Hour, func() {})
		defer timer.Stop()
		return !twice(func() bool { return timer.Stop() && !timer.Reset(time.Hour) })
	},
	"a file's name": func(dir string) bool {
		name := filepath.Join(dir, "owner")
		os.Remove(name)
		return bothClaim(func() bool { _, err := os.Lstat(name); return err == nil }, func() { os.Symlink("me", name) })
	},
	"a file's offset": func(dir string) bool {
		f, _ := os.Create(filepath.Join(dir, "records"))
		defer f.Close()
		twice(func() bool { f.Seek(0, io.SeekStart); f.WriteString("record"); return true })
		info, _ := f.Stat()
		return info.Size() > int64(len("record"))
	},
	"the environment": func(string) bool {
		defer os.Unsetenv("OWNER")
		return bothClaim(func() bool { return os.Getenv("OWNER") != "" }, func() { os.Setenv("OWNER", "me") })
	},
	"a pipe": func(string) bool {
		r, w, _ := os.Pipe()
		defer r.Close()
		return torn(w, r)
	},
	"a connection": func(string) bool {
		l, _ := net.Listen("tcp", "127.0.0.1:0")
		defer l.Close()
		w, _ := net.Dial("tcp", l.Addr().String())
		r, _ := l.Accept()
		defer r.Close()
		return torn(w, r)
	},
}

// inside reports whether a goroutine has come between two operations of a function that once calls.
func inside(once func(func())) (between bool) {
	var x atomic.Int32
	together(func() { once(func() { x.Store(1); x.Store(2) }) }, func() { between = x.Load() == 1 })
	return between
}

// torn has two goroutines write a frame each, in two parts.
func torn(w io.WriteCloser, r io.Reader) bool {
	twice(func() bool { io.WriteString(w, "<"); io.WriteString(w, ">"); return true })
	w.Close()
	all, _ := io.ReadAll(r)
	return strings.HasPrefix(string(all), "<<")
}

// Each operation that another goroutine can see is a scheduling point, on a node and beside one.
// Random worlds and Exhaustive both find a bug between two of them, and both have runs without it.
func TestGapsAreFound(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it searches all schedules of many programs")
	}
	for name, shows := range gaps {
		for _, place := range []string{"on a node", "beside a node"} {
			for search, test := range map[string]func(*testing.T, func(*sim.World)){
				"random": sim.Config{Runs: 200, Parallel: 1}.Test, "exhaustive": sim.Exhaustive,
			} {
				t.Run(name+"/"+place+"/"+search, func(t *testing.T) {
					dir, seen := t.TempDir(), make(map[bool]bool)
					test(t, func(w *sim.World) {
						result := make(chan bool, 1)
						w.Node("a", func(context.Context, *sim.Node) error {
							if place == "on a node" {
								result <- shows(".")
							}
							return nil
						})
						if place != "on a node" {
							result <- shows(dir)
						}
						seen[<-result] = true
					})
					if !seen[true] || !seen[false] {
						t.Errorf("some run shows the bug: %t; some run does not: %t", seen[true], seen[false])
					}
				})
			}
		}
	}
}
