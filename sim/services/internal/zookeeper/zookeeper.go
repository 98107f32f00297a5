// Package zookeeper answers the health checks of a ZooKeeper that a compose file has beside Kafka.
package zookeeper

import (
	"cmp"
	"context"
	"io"
	"net"
	"time"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// Read reads a service with an image of ZooKeeper.
func Read(r *goserver.Reader) {
	r.Note("it only answers health checks, since the fake of Kafka needs no ZooKeeper")
	port := cmp.Or(r.Vars["ZOOKEEPER_CLIENT_PORT"], r.Vars["ZOO_PORT_NUMBER"], r.Vars["ZOO_PORT"], "2181")
	if !goserver.IsPort(port) {
		r.Problem("environment", "its port is %q; want a number", port)
	}
	r.Result.Log = &image.Log{Ready: []string{"INFO binding to port 0.0.0.0/0.0.0.0:" + port}}
	r.Result.Start = func(w *sim.World, c control.Container) *sim.Node {
		return server.Start(w, c, &zooKeeper{goserver.Base{At: port}}).Node
	}
}

// A zooKeeper stores nothing. It is there for the services that wait for it.
type zooKeeper struct{ goserver.Base }

func (z *zooKeeper) Takes() (string, []string)                        { return "ZooKeeper", nil }
func (z *zooKeeper) URL(*server.Instance) string                      { return "" }
func (z *zooKeeper) Prepare(s *server.Instance) (*hooks.Image, error) { return z.Supervise(s) }
func (z *zooKeeper) Step(*server.Instance) control.Step               { return control.Step{Func: z.listen} }

func (z *zooKeeper) Answers(ctx context.Context, s *server.Instance) bool {
	return s.Listens(ctx, z.At)
}

func (z *zooKeeper) listen(ctx context.Context) error {
	socket, err := net.Listen("tcp", ":"+z.At)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { socket.Close() })
	for {
		conn, err := socket.Accept()
		if ctx.Err() != nil {
			return nil
		} else if err != nil {
			return err
		}
		go answerFourLetters(conn)
	}
}

func answerFourLetters(conn net.Conn) {
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(10 * time.Second))
	word := make([]byte, 64) // so that the end of the line is read too
	if _, err := io.ReadAtLeast(conn, word, 4); err != nil {
		return
	}
	switch string(word[:4]) {
	case "ruok":
		io.WriteString(conn, "imok")
	case "srvr", "stat":
		io.WriteString(conn, "Zookeeper version: none\nMode: standalone\n")
	}
}
