package fleet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// memberRole is a server of a cluster. It ends when the test that started it does.
func memberRole() error {
	port, err := strconv.Atoi(os.Getenv("PORT"))
	routePort, routeErr := strconv.Atoi(os.Getenv("ROUTE_PORT"))
	if err := errors.Join(err, routeErr); err != nil {
		return err
	}
	s, err := server.NewServer(&server.Options{
		ServerName: os.Getenv("NAME"), Host: "127.0.0.1", Port: port, NoSigs: true, NoLog: true,
		JetStream: true, StoreDir: os.Getenv("DIR"), Routes: server.RoutesFromStr(os.Getenv("ROUTES")),
		Cluster: server.ClusterOpts{Name: "cluster", Host: "127.0.0.1", Port: routePort},
	})
	if err != nil {
		return err
	}
	s.Start()
	for parent := os.Getppid(); os.Getppid() == parent; {
		time.Sleep(time.Second)
	}
	return nil
}

// startCluster starts three servers, each in a process, and returns them by their names.
func startCluster(t *testing.T) (urls string, members map[string]*process) {
	t.Helper()
	var ports, clients, routes []string
	var listeners []net.Listener
	for range 6 { // all are open at once, so the ports differ
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		listeners, ports = append(listeners, l), append(ports, strconv.Itoa(l.Addr().(*net.TCPAddr).Port))
	}
	for i := range 3 {
		clients, routes = append(clients, "nats://127.0.0.1:"+ports[i]), append(routes, "nats://127.0.0.1:"+ports[3+i])
	}
	for _, l := range listeners {
		l.Close()
	}
	members = make(map[string]*process)
	for i, name := range []string{"a", "b", "c"} {
		members[name] = start(t, role+"=member", "NAME="+name, "PORT="+ports[i], "ROUTE_PORT="+ports[3+i],
			"ROUTES="+strings.Join(routes, ","), "DIR="+t.TempDir())
		t.Cleanup(members[name].kill)
	}
	urls = strings.Join(clients, ",")
	awaitCluster(t, urls)
	return urls, members
}

// awaitCluster waits until all three servers can hold a stream. A new cluster may answer before it can place three
// replicas, and a campaign that begins then gets a single one.
func awaitCluster(t *testing.T, urls string) {
	t.Helper()
	conn, err := nats.Connect(urls, nats.RetryOnFailedConnect(true), nats.ReconnectWait(50*time.Millisecond),
		nats.MaxReconnects(-1))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	for began := time.Now(); time.Since(began) < 2*time.Minute; time.Sleep(50 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		_, err = js.CreateStream(ctx, jetstream.StreamConfig{Name: "probe", Replicas: replicas})
		cancel()
		if err == nil {
			return
		}
	}
	t.Fatalf("the three servers did not become a cluster: %v", err)
}

// streamsOf returns the streams of a campaign. It waits until each has a leader and current replicas.
func streamsOf(ctx context.Context, t *testing.T, f *Fleet) (all []*jetstream.StreamInfo) {
	t.Helper()
	for _, pattern := range []string{"KV_%s-findings", "KV_%s-results", "OBJ_%s-files", "%s-work"} {
		name := fmt.Sprintf(pattern, f.config.Name)
		err := f.try(ctx, "waiting for "+name, func(ctx context.Context) error {
			stream, err := f.js.Stream(ctx, name)
			if err != nil {
				return err
			}
			info := stream.CachedInfo()
			current := info.Cluster.Leader != ""
			for _, r := range info.Cluster.Replicas {
				current = current && r.Current
			}
			if !current {
				return errors.New("a replica lags")
			}
			all = append(all, info)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return all
}

// Eight machines begin a campaign on three servers at once. Half way through, the server that leads
// the findings is killed. Each world still counts once, and each failure and file is there.
func TestClusterLosesServer(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it waits for the elections of three servers")
	}
	t.Parallel() // most of its time is spent waiting for elections
	urls, members := startCluster(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	const runs = 160
	join := func(name string) (*Fleet, error) {
		f, err := Open(ctx, Config{URL: urls, Name: name, Runs: runs,
			Lease: 2 * time.Second, CallTimeout: 2 * time.Second})
		if err == nil {
			t.Cleanup(f.Close)
		}
		return f, err
	}
	large := strings.Repeat("0123456789", 120_000)
	var mu sync.Mutex
	settled := map[uint64]bool{}
	half, killed := make(chan struct{}), make(chan struct{})
	atHalf := sync.OnceFunc(func() { close(half) })
	progress := func(answers []worker.Answer) int {
		mu.Lock()
		defer mu.Unlock()
		for _, a := range answers {
			settled[a.Number] = true
		}
		return len(settled)
	}
	work := func() error {
		f, err := join("night")
		if err != nil {
			return err
		}
		for ctx.Err() == nil {
			c, err := f.Lease(ctx, target, 4)
			if errors.Is(err, campaign.ErrDrained) {
				return nil
			}
			if err != nil {
				return err
			}
			if c == nil { // others have the rest
				time.Sleep(50 * time.Millisecond)
				continue
			}
			answers := answersOf(c, c.Count)
			for i := range answers {
				a := &answers[i]
				if a.Number%5 == 0 {
					a.Failure = &results.Failure{Property: "planted"}
				}
				if a.Number == 0 || a.Number == runs-5 { // one before the kill, and one after it
					a.Failure.Message = large
					name := fmt.Sprint("Test", a.Number)
					if err := f.Share(ctx, name, failureFile(t, name)); err != nil {
						return err
					}
				}
			}
			if c.First >= runs*3/4 { // the campaign must not end before the kill
				atHalf()
				select {
				case <-killed:
				case <-ctx.Done():
				}
			}
			if _, err := f.Settle(ctx, c, answers, false); err != nil {
				return err
			}
			if progress(answers) >= runs/2 {
				atHalf()
			}
		}
		return ctx.Err()
	}
	var workers sync.WaitGroup
	defer workers.Wait()
	defer cancel()
	for range 8 {
		workers.Go(func() {
			if err := work(); err != nil && progress(nil) < runs {
				t.Error(err)
				cancel()
			}
		})
	}
	select {
	case <-half:
	case <-ctx.Done():
		t.FailNow()
	}

	// A campaign with one replica, as earlier releases made it, gets three. Its other settings stay.
	f, err := join("night")
	if err != nil {
		t.Fatal(err)
	}
	err = f.try(ctx, "creating an old bucket", func(ctx context.Context) error {
		_, err := f.js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "old-findings", Description: "by hand"})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	old, err := join("old")
	if err != nil {
		t.Fatal(err)
	}
	streams := append(streamsOf(ctx, t, old), streamsOf(ctx, t, f)...)
	for _, s := range streams {
		if s.Config.Replicas != 3 {
			t.Errorf("%s has %d replicas; want 3", s.Config.Name, s.Config.Replicas)
		}
	}
	if got := streams[0].Config.Description; got != "by hand" {
		t.Errorf("a machine that joined has changed the description to %q", got)
	}

	members[streams[4].Cluster.Leader].kill()
	close(killed)
	for progress(nil) < runs && ctx.Err() == nil {
		time.Sleep(50 * time.Millisecond)
	}
	late, err := join("night")
	if err != nil {
		t.Fatal(err)
	}
	totals, err := late.Totals(ctx)
	want := Total{Target: target, Worlds: runs, Failed: runs / 5}
	if err != nil || len(totals) != 1 || totals[0] != want {
		t.Errorf("%+v, %v; want %+v", totals, err, want)
	}
	failures, err := late.Failures(ctx)
	if err != nil || len(failures) != runs/5 {
		t.Fatalf("%d failures, %v; want %d", len(failures), err, runs/5)
	}
	for i, one := range failures {
		a := one.Answer
		if a.Number != uint64(5*i) || (a.Failure.Message == large) != (i == 0 || i == len(failures)-1) {
			t.Errorf("failure %d is of world %d, and has a message of %d bytes", i, a.Number, len(a.Failure.Message))
		}
	}
	if names, err := late.Fetch(ctx, t.TempDir()); err != nil || len(names) != 2 {
		t.Errorf("fetched %q, %v; want 2 files", names, err)
	}
	err = late.try(ctx, "looking at the findings", func(ctx context.Context) error {
		stream, err := late.js.Stream(ctx, "KV_night-findings")
		if err == nil && stream.CachedInfo().Config.Replicas != 3 {
			t.Error("a machine that joined while a server was down has lowered the replicas")
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// Replicated streams answer with two codes of their own while another write is under way.
func TestWritesUnderWayAreRepeated(t *testing.T) {
	f := &Fleet{config: Config{CallTimeout: time.Minute, Patience: time.Minute}}
	answers := []error{
		&jetstream.APIError{Code: 400, ErrorCode: jetstream.ErrorCode(server.JSStreamWrongLastSequenceConstantErr)},
		&jetstream.APIError{Code: 409, ErrorCode: jetstream.ErrorCode(server.JSStreamDuplicateMessageConflict)},
		&jetstream.APIError{Code: 400, ErrorCode: jetstream.ErrorCode(server.JSStreamWrongLastSequenceErrF)},
	}
	err := f.try(t.Context(), "writing", func(context.Context) (err error) {
		err, answers = answers[0], answers[1:]
		return err
	})
	if !changed(err) {
		t.Errorf("%v; want that the race is lost", err)
	}
}
