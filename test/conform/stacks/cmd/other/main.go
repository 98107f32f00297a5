// Other could not share a process with probe: both have the same flag and the same route.
package main

import (
	"flag"
	"fmt"
	"log"
	"net/http"
	_ "net/http/pprof"

	"example.com/stacks/internal/plugins"
	_ "example.com/stacks/internal/plugins/audit"
)

var listen = flag.String("listen", ":80", "the `address` to listen on")

func init() {
	http.HandleFunc("/plugins", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, plugins.Names) })
}

func main() {
	flag.Parse()
	log.Fatal(http.ListenAndServe(*listen, nil))
}
