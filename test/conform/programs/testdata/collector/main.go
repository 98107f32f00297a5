// Collector makes garbage in several goroutines, and writes its output as the programs in C do.
package main

import (
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"
)

func main() {
	var wg sync.WaitGroup
	kept := make([][]byte, 8)
	for i := range kept {
		wg.Go(func() {
			for range 20 {
				kept[i] = make([]byte, 100_000)
				time.Sleep(time.Microsecond)
			}
		})
	}
	wg.Wait()
	runtime.GC()
	text := fmt.Sprintf("== collector\nCPUs: %d\n# %v %p\n", runtime.NumCPU(), time.Now().UnixNano(), kept[0])
	if err := os.WriteFile(os.Args[1]+"/output", []byte(text), 0o644); err != nil {
		panic(err)
	}
}
