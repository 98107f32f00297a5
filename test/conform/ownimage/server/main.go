// Server says what it finds in its container. With the argument "check" it is the health check of that.
package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
)

// origin is set by the linker in the binary of the image.
var origin = "source"

func main() {
	if len(os.Args) > 1 && os.Args[1] == "check" {
		if _, err := http.Get("http://localhost:8080"); err != nil {
			log.Fatal(err)
		}
		return
	}
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		page, _ := os.ReadFile("page.txt")
		fmt.Fprintf(w, "%s %q %q %s uid %d", origin, os.Args[1:], page, os.Getenv("COLOUR"), os.Getuid())
	})))
}
