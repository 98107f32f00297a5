package p

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"strings"
	"testing"

	other "other.example"
)

var (
	version = "unset" // by -ldflags
	tags    []string
	fails   bool
)

// TestSeen prints what the test sees of how it was built and started.
func TestSeen(t *testing.T) {
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	_, file, _, _ := runtime.Caller(0)
	inside(func() {
		fmt.Println("seen: folder", filepath.Base(dir))
		fmt.Println("seen: version", version)
		fmt.Println("seen: tags", strings.Join(tags, " "))
		fmt.Println("seen: lib", Twice()/2)
		fmt.Println("seen: other", other.Version)
		fmt.Println("seen:", Kind)
		fmt.Println("seen: trimmed", !filepath.IsAbs(file))
		fmt.Println("seen: args", strings.Join(flag.Args(), " "))
	})
	sample := []metrics.Sample{{Name: "/terrella/offers"}}
	if metrics.Read(sample); sample[0].Value.Kind() != metrics.KindBad {
		fmt.Println("on the patched runtime by", os.Args[0])
	}
	if fails {
		t.Error("seen: it fails")
	}
}

func BenchmarkSeen(b *testing.B) {
	for b.Loop() {
		Twice()
	}
}

func FuzzSeen(f *testing.F) {
	f.Add(1)
	f.Fuzz(func(t *testing.T, n int) {
		if n == Twice() {
			t.Log(n)
		}
	})
}
