package fleet

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// A Server is a NATS server with JetStream in this process.
type Server struct{ server *server.Server }

// StartServer starts a server on 127.0.0.1 that keeps its data in a folder. Port 0 stands for any that
// is free. If NATS_USER and perhaps NATS_PASSWORD are set, it lets in nobody else.
func StartServer(dir string, port int) (*Server, error) {
	if port == 0 {
		port = server.RANDOM_PORT
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, fmt.Errorf("no place for the data of the NATS server: %w", err)
	}
	options := &server.Options{Host: "127.0.0.1", Port: port, JetStream: true, StoreDir: dir, NoSigs: true, NoLog: true}
	if user, password := os.Getenv("NATS_USER"), os.Getenv("NATS_PASSWORD"); password != "" {
		options.Username, options.Password = user, password
	} else {
		options.Authorization = user
	}
	s, err := server.NewServer(options)
	if err != nil {
		return nil, err
	}
	s.Start()
	if !s.ReadyForConnections(30 * time.Second) {
		s.Shutdown()
		return nil, errors.New("the NATS server was not ready after 30 s: is its port taken, or its directory not writable?")
	}
	return &Server{s}, nil
}

// URL returns where the server is.
func (s *Server) URL() string { return s.server.ClientURL() }

// Close ends the server.
func (s *Server) Close() {
	s.server.Shutdown()
	s.server.WaitForShutdown()
}
