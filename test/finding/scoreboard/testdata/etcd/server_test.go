//go:build ignore

package etcd

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"reflect"
	"strings"
	"syscall"
	"testing/fstest"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
	"go.etcd.io/etcd/server/v3/embed"
)

// settings are in a file because its names last from release to release, while the fields of embed.Config do not.
const settings = `
name: %[1]s
data-dir: /var/lib/etcd
log-level: error
listen-peer-urls: http://0.0.0.0:2380
listen-client-urls: http://0.0.0.0:2379
initial-advertise-peer-urls: http://%[1]s:2380
advertise-client-urls: http://%[1]s:2379
initial-cluster: %[2]s
enable-grpc-gateway: false
snapshot-count: 50
compaction-batch-limit: %[3]d
`

// oldName is how 3.5 calls the last setting. Later releases refuse to get both.
const oldName = "experimental-compaction-batch-limit: %d\n"

// start adds the members of a cluster, on disks that behave like ext4.
func start(w *sim.World, members []string) (nodes []*sim.Node) {
	var peers []string
	for _, name := range members {
		peers = append(peers, fmt.Sprintf("%s=http://%[1]s:2380", name))
	}
	batch := []int{1, 4, 16}[w.Rand("compaction").IntN(3)]
	files := make(fstest.MapFS)
	for _, name := range members {
		text := fmt.Appendf(nil, settings, name, strings.Join(peers, ","), batch)
		if _, ok := reflect.TypeFor[embed.Config]().FieldByName("CompactionBatchLimit"); !ok {
			text = fmt.Appendf(text, oldName, batch)
		}
		files["etc/"+name+".yaml"] = &fstest.MapFile{Data: text, Mode: 0o644}
	}
	w.SetDisks(disk.Options{Personality: disk.Ext4Ordered, Files: files, Latency: latency})
	for _, name := range members {
		nodes = append(nodes, w.Program(name, serve, "/etc/"+name+".yaml"))
	}
	return nodes
}

// latency is what a world's disks have by default.
var latency = disk.Latency{Write: 20 * time.Microsecond, Sync: time.Millisecond}

// serve runs a member. Before 3.6, only package embed can set how many entries are kept behind a snapshot.
func serve() {
	config, err := embed.ConfigFromFile(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	config.SnapshotCatchUpEntries = 10
	e, err := embed.StartEtcd(config)
	if err != nil {
		log.Fatal(err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	select {
	case <-ctx.Done():
		e.Close()
	case err := <-e.Err():
		log.Fatal(err)
	case <-e.Server.StopNotify():
		log.Fatal("the server has stopped")
	}
}
