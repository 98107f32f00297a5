// Kafka speaks the protocol of Apache Kafka 3.9, as a single broker or as a part of a cluster.
//
// A server answers the requests. It has the partitions in package cluster, and coordinates groups and transactions
// itself. It leaves the rest to package kfake, above all keeping and describing settings.
//
// A single broker is such a server with a journal. It adds each change, holds the answer back until what it promises
// is durable, and repeats the journal when it starts. The files of kfake are not used, since it syncs no directory, and
// ignores failed syncs.
//
// A cluster has one server for all brokers, on a node that no fault reaches: the hub. The process of each broker is a
// relay, which passes requests to the hub. It also writes to its disk and polls the other brokers, and tells the hub
// what came of that. So faults of the brokers, their disks and their links decide who leads and what is lost.
//
// The flags have the names of Kafka's settings.
package main

import (
	"log"
	"net"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	log.SetFlags(0)
	c, err := parseFlags(os.Args[1:])
	if err != nil {
		log.Fatal(err)
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, os.Interrupt)
	switch {
	case len(c.members) == 1:
		runAlone(c)
		<-stop
	case c.own < 0:
		runHub(c)
		<-stop
	default:
		r := runRelay(c)
		<-stop
		r.leave()
	}
}

func runAlone(c config) {
	s, err := open(c)
	if err != nil {
		log.Fatal(err)
	}
	for _, l := range c.members[0].Listeners {
		listen(l.Port, func(conn net.Conn) { s.serveAlone(conn, l.Name) })
	}
}

// listen has a function serve each connection to a port.
func listen(port string, serve func(net.Conn)) {
	socket, err := net.Listen("tcp", ":"+port)
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		for {
			conn, err := socket.Accept()
			if err != nil {
				log.Fatal(err)
			}
			go func() {
				defer conn.Close()
				serve(conn)
			}()
		}
	}()
}
