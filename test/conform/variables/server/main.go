// Server is a program as people write them: it knows nothing of simulations.
package main

import (
	"errors"
	"expvar"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
)

var (
	listen   = flag.String("listen", ":80", "the `address` of the server")
	requests = expvar.NewInt("requests")
)

func main() {
	flag.Parse()
	log.SetPrefix(os.Args[0] + ": ")
	if flag.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "%s: no arguments, please\n", os.Args[0])
		os.Exit(2)
	}
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		fmt.Fprint(w, strings.Join(os.Args, " "), " ", requests.Value())
	})
	go func() { log.Fatal(http.ListenAndServe(*listen, nil)) }()
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	if err := os.WriteFile("/stopped", nil, 0o666); err != nil && !errors.Is(err, os.ErrExist) {
		log.Fatal(err)
	}
}
