// Counter writes to a file how many seconds it has run.
package main

import (
	"fmt"
	"log"
	"os"
	"time"
)

func main() {
	for seconds := 0; ; seconds++ {
		write(seconds)
		time.Sleep(time.Second)
	}
}

// write is small enough to be inlined, unless the program is built for a debugger.
func write(seconds int) { save(fmt.Sprintln("seconds:", seconds)) }

func save(text string) {
	if err := os.WriteFile("/tmp/count", []byte(text), 0o644); err != nil {
		log.Fatal(err)
	}
}
