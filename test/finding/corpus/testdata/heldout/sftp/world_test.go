//go:build ignore

package worlds

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/pkg/sftp"

	"github.com/terrella-go/terrella/sim"
)

// A download that succeeds has the file's content. After the faults, downloads succeed.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		content := strings.Repeat("a line of a report\n", 1+rand.IntN(500))
		w.Node("files", report(content).serve)
		var latest error
		w.Node("importer", func(ctx context.Context, _ *sim.Node) error {
			for ctx.Err() == nil {
				got, err := download()
				if err == nil && string(got) != content {
					w.Errorf("the download differs from the file: they have %d and %d bytes", len(got), len(content))
				}
				latest = err
				time.Sleep(rand.N(2 * time.Second))
			}
			return nil
		})
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
		w.Heal()
		latest = errors.New("no download has ended")
		w.Eventually(time.Minute, "downloads succeed", func() error { return latest })
	})
}

func download() ([]byte, error) {
	conn, err := net.DialTimeout("tcp", "files:22", 2*time.Second)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(10 * time.Second))
	client, err := sftp.NewClientPipe(conn, conn)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	file, err := client.Open("/report")
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(file)
}

// A report is the only file of a server.
type report string

func (r report) Fileread(*sftp.Request) (io.ReaderAt, error) {
	return strings.NewReader(string(r)), nil
}

func (r report) serve(ctx context.Context, _ *sim.Node) error {
	listener, err := net.Listen("tcp", ":22")
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { listener.Close() })
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer conn.Close()
			sftp.NewRequestServer(conn, sftp.Handlers{FileGet: r}).Serve()
		}()
	}
}
