package services_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/services/internal/bson"
	"github.com/terrella-go/terrella/sim/services/internal/mongodb"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/workload"
)

// These tests show what workload.Serial sees of MongoDB. They need mongod on the PATH.

var mongod = []string{"mongod", "--dbpath", "/data", "--bind_ip_all", "--setParameter", "diagnosticDataCollectionEnabled=false"}

// installMongoDB stores an image that runs the installed mongod.
func installMongoDB(t *testing.T) string {
	files := imagetest.Programs(t, "mongod")
	for i, f := range files[1:] { // a build of conda-forge looks for its libraries beside its directory
		if !strings.HasPrefix(f.Name, "lib") && !strings.HasPrefix(f.Name, "usr/lib") {
			files[i+1].Name = "usr/lib/" + path.Base(f.Name)
		}
	}
	return installImage(t, "terrella.test/documents", images.Config{Cmd: mongod, ExposedPorts: []string{"27017/tcp"}}, files...)
}

// askMongoDB sends a command on a connection of its own.
func askMongoDB(host, database string, command ...any) (bson.Document, error) {
	conn, err := net.DialTimeout("tcp", host+":27017", 5*time.Second)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(5 * time.Second))
	return mongodb.Run(conn, database, bson.New(command...))
}

func tellMongoDB(w *sim.World, host, database string, command ...any) {
	w.Eventually(2*time.Minute, fmt.Sprint(command[0]), func() error {
		_, err := askMongoDB(host, database, command...)
		return err
	})
}

func TestTablesOfMongoDB(t *testing.T) {
	long(t)
	name := installMongoDB(t)
	sim.Config{Runs: 1, MaxTime: 9 * time.Hour}.Test(t, func(w *sim.World) {
		s := services.Image(w, "db", name,
			services.Variable("MONGO_INITDB_ROOT_USERNAME", "ann"), services.Variable("MONGO_INITDB_ROOT_PASSWORD", "secret"))
		tellMongoDB(w, "db", "admin", "createUser", "ann", "pwd", "secret", "roles", []any{"root"})
		shop := func(command ...any) { tellMongoDB(w, "db", "shop", command...) }
		shop("insert", "orders", "documents", []any{bson.New("_id", int32(1), "to", bson.New("name", "ann"), "sum", 2.5)})
		shop("create", "seen", "viewOn", "orders")
		shop("createIndexes", "holds", "indexes", []any{bson.New("name", "ends", "key", bson.New("ends", int32(1)),
			"expireAfterSeconds", int32(0), "partialFilterExpression", bson.New("paid", false))})
		soon, later := time.Now().Add(time.Hour).Truncate(time.Second), time.Now().Add(4*time.Hour).Truncate(time.Second)
		shop("insert", "holds", "documents", []any{
			bson.New("_id", "short", "paid", false, "ends", soon), bson.New("_id", "long", "paid", false, "ends", later),
			bson.New("_id", "paid", "paid", true, "ends", soon), bson.New("_id", "endless", "paid", false),
		})
		want := []string{
			fmt.Sprintf("holds[_id] [[{_id endless} {paid false}] [{_id long} {ends %s} {paid false}] [{_id paid} {ends %s} {paid true}]]",
				later.UTC().Format(time.RFC3339), soon.UTC().Format(time.RFC3339)),
			"orders[_id] [[{_id 1} {sum 2.5} {to.name ann}]]",
		}
		wantTables(w, want...)
		s.Pause()
		w.Run(5 * time.Hour)
		s.Resume()
		w.Run(2 * time.Minute)
		if reply, err := askMongoDB("db", "shop", "count", "holds"); bson.Get[int32](reply, "n") != 2 {
			w.Errorf("after five hours, the count is %v (%v); want 2", reply, err)
		}
		wantTables(w, want...)
	})
}

func TestReplicaSetOfMongoDBIsReadOnce(t *testing.T) {
	long(t)
	name := installMongoDB(t)
	said, _ := exec.Command("mongod", "--version").Output()
	if !recipe.Before(strings.TrimPrefix(string(said), "db version v"), 8) {
		t.Skip("a new primary of MongoDB 8.3 waits in a loop that no world can run; this test needs version 7")
	}
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		for _, member := range []string{"a", "b"} {
			services.Image(w, member, name, services.Command(append(mongod, "--replSet", "rs0")...))
		}
		tellMongoDB(w, "b", "admin", "replSetInitiate", bson.New("_id", "rs0", "members", []any{
			bson.New("_id", int32(0), "host", "a:27017"), bson.New("_id", int32(1), "host", "b:27017", "priority", int32(9)),
		}))
		tellMongoDB(w, "b", "shop", "insert", "orders", "documents", []any{bson.New("_id", "mug")})
		w.Run(5 * time.Second)
		wantTables(w, "orders[_id] [[{_id mug}]]")
	})
}

// keptInMongoDB returns a test of a service that counts mugs, and notes each request in a log that soon expires.
func keptInMongoDB(image string, isAtomic bool) func(*sim.World) {
	addMug := func() error {
		change := bson.New("$inc", bson.New("mugs", int32(1)))
		if !isAtomic {
			reply, err := askMongoDB("db", "shop", "find", "carts")
			if err != nil {
				return err
			}
			cart := bson.Get[[]any](reply, "cursor", "firstBatch")[0].(bson.Document)
			change = bson.New("$set", bson.New("mugs", bson.Get[int32](cart, "mugs")+1))
		}
		change = append(change, bson.New("$currentDate", bson.New("changed", true))...)
		_, err := askMongoDB("db", "shop", "update", "carts", "updates", []any{bson.New("q", bson.New(), "u", change)},
			"writeConcern", bson.New("j", true))
		return err
	}
	return func(w *sim.World) {
		services.Image(w, "db", image)
		tellMongoDB(w, "db", "shop", "insert", "carts", "documents", []any{bson.New("mugs", int32(0))})
		tellMongoDB(w, "db", "shop", "createIndexes", "recent", "indexes",
			[]any{bson.New("name", "at", "key", bson.New("at", int32(1)), "expireAfterSeconds", int32(3600))})
		w.Node("api", func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
				askMongoDB("db", "shop", "insert", "recent", "documents", []any{bson.New("at", time.Now(), "id", rand.Text())})
				if addMug() != nil {
					out.WriteHeader(http.StatusServiceUnavailable)
				}
			}))
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"POST /mugs"}})
	}
}

func TestSerialJudgesMongoDB(t *testing.T) {
	long(t)
	name := installMongoDB(t)
	t.Run("lost update", func(t *testing.T) {
		sim.Config{Planted: true, Expect: `^(no serial order|lost effect): carts\.mugs`}.Test(t, keptInMongoDB(name, false))
	})
	t.Run("no lost update", func(t *testing.T) { sim.Test(t, keptInMongoDB(name, true)) })
}
