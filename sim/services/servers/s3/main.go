// S3 is an object store that speaks the protocol of Amazon S3, with the bucket in the path. What it
// acknowledges survives a power failure. It checks no signature.
//
// Package gofakes3 answers the requests, and all state is in memory. The program keeps a journal of the
// requests that change something, holds each answer back until the journal is durable, and repeats the
// journal when it starts.
package main

import (
	"flag"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/johannesboyne/gofakes3"
)

func main() {
	log.SetFlags(0)
	address := flag.String("address", ":9000", "where to listen")
	dir := flag.String("dir", "/data", "the directory of the journal")
	fsync := flag.Bool("fsync", true, "sync the journal before each answer")
	var first [][]byte
	flag.Func("bucket", "the `name` of a first bucket; may be repeated", func(name string) error {
		first = append(first, (&request{Time: time.Now(), Method: http.MethodPut, Path: "/" + name}).encode())
		return gofakes3.ValidateBucketName(name)
	})
	if flag.Parse(); flag.NArg() > 0 {
		log.Fatal("want only flags")
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, os.Interrupt)
	s, err := open(*dir, *fsync, first)
	if err != nil {
		log.Fatal(err)
	}
	socket, err := net.Listen("tcp", *address)
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(http.Serve(socket, s)) }()
	<-stop
}
