// Outside hashes a password with the algorithm that its argument names, and prints the CPU time of that.
package main

import (
	"fmt"
	"log"
	"os"
	"runtime"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/examples/real/passwords"
)

func main() {
	hash() // gets memory from the system, which a server has already
	runtime.GC()
	began := cpu()
	hash()
	fmt.Print(cpu() - began)
}

func hash() {
	if _, err := passwords.Hashes[os.Args[1]](); err != nil {
		log.Fatal(err)
	}
}

// cpu is like measure.CPU, whose package would bring the simulator into this program.
func cpu() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		log.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
