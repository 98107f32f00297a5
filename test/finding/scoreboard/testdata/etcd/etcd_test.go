//go:build ignore

// Package etcd tests any release of etcd from 3.5 on.
package etcd

import (
	"context"
	"errors"
	"math"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

func TestOneMember(t *testing.T)    { sim.Test(t, world(true, "a")) }
func TestThreeMembers(t *testing.T) { sim.Test(t, world(true, "a", "b", "c")) }

// TestNoOperator keeps out the bugs of compaction and defragmentation, which make members disagree too.
func TestNoOperator(t *testing.T) { sim.Test(t, world(false, "a", "b", "c")) }

// TestOneMemberNoOperator keeps out a bug of compaction that makes the revision go back too.
func TestOneMemberNoOperator(t *testing.T) { sim.Test(t, world(false, "a")) }

// TestOneMemberRestarts is TestOneMember, but it says whether the member was restarted in a world whose watch misses
// a delete. Two bugs have that symptom, and one of them needs a restart.
func TestOneMemberRestarts(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Accept("watch misses a delete", "two bugs break it, and the test tells them apart")
		switch member := run(w, true, "a")[0]; {
		case !w.Failed():
		case member.Incarnation() == 0:
			w.Errorf("a delete is left out without a restart") // any other failure is reported first
		default:
			w.Errorf("a delete is left out in a world with a restart")
		}
	})
}

// A client talks to one member.
type client struct {
	*clientv3.Client
	asks    bool // for notices of progress
	watches int  // on each of its streams
}

func world(operator bool, members ...string) func(*sim.World) {
	return func(w *sim.World) { run(w, operator, members...) }
}

// run runs the workloads on a cluster, and returns its members.
func run(w *sim.World, operator bool, members ...string) []*sim.Node {
	nodes := start(w, members)
	asks := w.Rand("progress").IntN(3) == 0
	watches := []int{1, 16}[w.Rand("watches").IntN(2)]
	connect := func(_ context.Context, _ *sim.Node, member string) (client, error) {
		c, err := clientv3.New(clientv3.Config{
			Endpoints: []string{member + ":2379"}, Logger: zap.NewNop(),
			// Without keep-alive, a watch on a half-open connection is silent for ever.
			DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 5 * time.Second,
		})
		return client{c, asks, watches}, err
	}
	loads := []workload.Workload[client]{workload.Watch[client]{Put: put, Delete: remove, Read: read, Watch: watch}}
	if operator {
		loads = append(loads, workload.Operator[client]{"compact": compact, "defragment": defragment})
	}
	w.Inject(sim.Storm{})
	workload.Run(w, workload.System[client]{Servers: members, Connect: connect, MaxValue: 32 << 10,
		Duration: 20 * time.Second, Recovery: 30 * time.Second}, loads...)
	return nodes
}

func put(ctx context.Context, c client, key, value string) (int64, error) {
	r, err := c.Put(ctx, key, value)
	if err != nil {
		return 0, err
	}
	return r.Header.Revision, nil
}

func remove(ctx context.Context, c client, key string) (int64, error) {
	r, err := c.Delete(ctx, key)
	if err != nil || r.Deleted == 0 {
		return 0, err
	}
	return r.Header.Revision, nil
}

func read(ctx context.Context, c client) (map[string]string, int64, error) {
	r, err := c.Get(ctx, "key-", clientv3.WithPrefix())
	if err != nil {
		return nil, 0, err
	}
	values := make(map[string]string)
	for _, pair := range r.Kvs {
		values[string(pair.Key)] = string(pair.Value)
	}
	return values, r.Header.Revision, nil
}

// watch uses the gRPC stream. The client library would buffer without limit, so the server would never see
// a slow watcher. That library puts many watches on one stream, so some worlds add watches that nobody reads.
func watch(ctx context.Context, c client, from int64, deliver func(workload.Event)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// The client library lifts gRPC's limit of 4 MiB too. One answer can hold the whole history.
	stream, err := pb.NewWatchClient(c.ActiveConnection()).Watch(ctx, grpc.MaxCallRecvMsgSize(math.MaxInt32))
	if err != nil {
		return err
	}
	create := &pb.WatchCreateRequest{Key: []byte("key-"), RangeEnd: []byte("key."), StartRevision: from}
	for i := 0; i < c.watches && err == nil; i++ {
		err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
	}
	for err == nil {
		var r *pb.WatchResponse
		switch r, err = stream.Recv(); {
		case err != nil, r.WatchId > 0:
		case r.CompactRevision != 0:
			return workload.Compacted(r.CompactRevision)
		case r.Canceled:
			return errors.New("the server ends the watch: " + r.CancelReason)
		case r.Created:
			if c.asks {
				go askForProgress(stream)
			}
		case len(r.Events) == 0:
			deliver(workload.Event{Revision: r.Header.Revision})
		default:
			for _, e := range r.Events {
				deliver(workload.Event{Revision: e.Kv.ModRevision, Key: string(e.Kv.Key), Value: string(e.Kv.Value)})
			}
		}
	}
	return err
}

func askForProgress(stream pb.Watch_WatchClient) {
	ask := &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}
	for stream.Send(&pb.WatchRequest{RequestUnion: ask}) == nil {
		time.Sleep(time.Second)
	}
}

// compact drops all revisions before the present one.
func compact(ctx context.Context, c client) error {
	r, err := c.Get(ctx, "none")
	if err == nil {
		_, err = c.Compact(ctx, r.Header.Revision)
	}
	return err
}

func defragment(ctx context.Context, c client) error {
	_, err := pb.NewMaintenanceClient(c.ActiveConnection()).Defragment(ctx, &pb.DefragmentRequest{})
	return err
}
