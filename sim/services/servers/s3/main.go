// S3 is an object store that speaks the protocol of Amazon S3, with the bucket in the path. What it
// acknowledges survives a power failure. It checks when a signature is valid, but not who has made it.
//
// All state is in memory. The program keeps a journal of the requests that change something, holds each answer
// back until the journal is durable, and repeats the journal when it starts.
//
// Where Amazon and MinIO differ, the program follows Amazon's documentation. The test in test/conform/s3
// compares it with MinIO, and lists those differences.
package main

import (
	"errors"
	"flag"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	log.SetFlags(0)
	address := flag.String("address", ":9000", "where to listen")
	dir := flag.String("dir", "/data", "the directory of the journal")
	fsync := flag.Bool("fsync", true, "sync the journal before each answer")
	var first [][]byte
	flag.Func("bucket", "the `name` of a first bucket; may be repeated", func(name string) error {
		if !isBucketName(name) {
			return errors.New(bucketNameRule)
		}
		first = append(first, (&request{time: time.Now(), method: http.MethodPut, bucket: name}).encode())
		return nil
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
