package s3

import (
	"bytes"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
)

// These are the credentials of the MinIO that a test starts.
const accessKey, secretKey = "terrella", "terrella-test"

// A server is a process that speaks S3 on a port of the loopback.
type server struct {
	t       *testing.T
	address string
	dir     string
	command func(*server) *exec.Cmd
	client  *http.Client
	output  bytes.Buffer // of the process; it may be read after stop
	stop    func()       // kills the process
}

// startMinIO skips the test if MinIO is not installed.
func startMinIO(t *testing.T) *server {
	program, err := installed.MinIO()
	if err != nil {
		t.Skip(err)
	}
	return startServer(t, func(s *server) *exec.Cmd {
		cmd := exec.Command(program, "server", "--quiet", "--address="+s.address, filepath.Join(s.dir, "data"))
		cmd.Env = []string{
			"HOME=" + s.dir, "MINIO_ROOT_USER=" + accessKey, "MINIO_ROOT_PASSWORD=" + secretKey,
			"MINIO_UPDATE=off", "MINIO_BROWSER=off", "MINIO_CALLHOME_ENABLE=off",
			"MINIO_API_DELETE_CLEANUP_INTERVAL=5s", // or the trash of a long run fills the disk
		}
		return cmd
	})
}

// startFake builds the fake, which is in another module. It does not sync, since no test here cuts the power.
func startFake(t *testing.T) *server {
	const source = "../../../sim/services/servers/s3"
	// Reading the directory tells the go command that a cached result of this test depends on the files in it.
	if _, err := os.ReadDir(source); err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(t.TempDir(), "s3.exe")
	build := exec.Command("go", "build", "-C", source, "-buildvcs=false", "-o", program)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("cannot build the fake: %v\n%s", err, out)
	}
	return startServer(t, func(s *server) *exec.Cmd {
		return exec.Command(program, "-address="+s.address, "-dir="+s.dir, "-fsync=false")
	})
}

func startServer(t *testing.T, command func(*server) *exec.Cmd) *server {
	s := &server{t: t, dir: t.TempDir(), command: command, client: &http.Client{
		// MinIO closes some connections after an error without saying so, which would fail the next call.
		Transport: &http.Transport{
			DisableKeepAlives: true, DisableCompression: true, ExpectContinueTimeout: time.Minute,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       2 * time.Minute,
	}}
	t.Cleanup(func() {
		if s.stop != nil {
			s.stop()
		}
	})
	s.start()
	return s
}

// start runs the process on a free port, and waits until it is ready.
func (s *server) start() {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	s.address = free.Addr().String()
	free.Close()
	s.output.Reset()
	cmd, ended := s.command(s), make(chan struct{})
	cmd.Stdout, cmd.Stderr = &s.output, &s.output
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	go func() {
		cmd.Wait()
		close(ended)
	}()
	s.stop = func() {
		cmd.Process.Kill()
		<-ended
	}
	for giveUp := time.After(2 * time.Minute); !s.ready(); {
		select {
		case <-time.After(5 * time.Millisecond):
			continue
		case <-ended:
		case <-giveUp:
		}
		s.stop()
		s.t.Fatalf("%s has not become ready:\n%s", cmd, &s.output)
	}
}

func (s *server) ready() bool {
	response, err := s.client.Get("http://" + s.address + "/minio/health/cluster")
	if err != nil {
		return false
	}
	response.Body.Close()
	return response.StatusCode == http.StatusOK
}

// restart kills the process, and starts another on its directory.
func (s *server) restart() {
	s.stop()
	s.start()
}

// wipe restarts the server with an empty directory.
func (s *server) wipe() {
	s.stop()
	if err := os.RemoveAll(s.dir); err != nil {
		s.t.Fatal(err)
	}
	s.start()
}
