package sim_test

import (
	"context"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

const redisIncrement, redisCount = "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n", ":1\r\n"

func serveCount(context.Context, *sim.Node) error {
	l, err := net.Listen("tcp", ":6379")
	if err != nil {
		return err
	}
	conn, err := l.Accept()
	if err != nil {
		return err
	}
	io.ReadFull(conn, make([]byte, len(redisIncrement)))
	io.WriteString(conn, redisCount)
	select {}
}

func countVisit() error {
	conn, err := net.Dial("tcp", "db:6379")
	if err != nil {
		return err
	}
	defer conn.Close()
	io.WriteString(conn, redisIncrement)
	count := make([]byte, len(redisCount))
	io.ReadFull(conn, count)
	return os.WriteFile("count", count, 0o666)
}

func TestFaultsAreToldInTheUsersTerms(t *testing.T) {
	for _, c := range []struct{ name, fault, want string }{
		{"sent", "kill api at end of 1st request of api", "api gets SIGKILL just after countVisit has sent its INCR"},
		{"unsent", "kill api at start of 1st request of api", "just before countVisit sends a request to db"},
		{"received", "kill api at end of 1st receive of api", "countVisit has received the response to its INCR"},
		{"served", "kill api at end of 1st answer of db", "serveCount on db has sent its response to api's INCR"},
		{"file", "kill api at start of 1st write of api", "just before countVisit writes to count"},
	} {
		t.Run(c.name, func(t *testing.T) {
			fail := func(w *sim.World) {
				done := false
				w.Node("db", serveCount)
				w.Node("api", func(context.Context, *sim.Node) error {
					time.Sleep(time.Second)
					done = countVisit() == nil
					select {}
				})
				w.Inject(sim.Plan{c.fault})
				time.Sleep(5 * time.Second)
				if !done {
					w.Fatal("the visit is not counted")
				}
			}
			if os.Getenv("TERRELLA_ROLE") != "" {
				sim.Config{Runs: 1}.Test(t, fail)
				return
			}
			out, _ := again(t, "fails", "-sim.dir=none", "-sim.shrinktime=0").CombinedOutput()
			wantAll(t, string(out), c.want)
		})
	}
}
