package images

import (
	"context"
	"testing"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

func TestMongoDBInStorms(t *testing.T) {
	need(t, "mongo:7")
	sim.Config{Runs: 30}.Test(t, documents(writeconcern.Journaled()))
}

// Without the journal, MongoDB acknowledges a write that it has only in memory.
func TestMongoDBWithoutJournal(t *testing.T) {
	need(t, "mongo:7")
	sim.Config{Runs: 100, Planted: true, Expect: "lost write"}.Test(t, documents(writeconcern.W1()))
}

// A collection has a client of its own.
type collection struct{ *mongo.Collection }

func (c collection) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return c.Database().Client().Disconnect(ctx)
}

func documents(concern *writeconcern.WriteConcern) func(*sim.World) {
	connect := func(_ context.Context, _ *sim.Node, server string) (collection, error) {
		client, err := mongo.Connect(options.Client().ApplyURI(server).SetWriteConcern(concern))
		if err != nil {
			return collection{}, err
		}
		return collection{client.Database("shop").Collection("notes")}, nil
	}
	system := workload.System[collection]{Servers: []string{"mongodb://mongo"}, Connect: connect}
	return func(w *sim.World) {
		up(w, "mongo")
		storm(w, sim.Storm{}, system,
			workload.Writes[collection]{
				Write: func(ctx context.Context, c collection, note string) error {
					_, err := c.InsertOne(ctx, bson.D{{Key: "_id", Value: note}})
					return err
				},
				Read: func(ctx context.Context, c collection) (notes []string, err error) {
					err = c.Distinct(ctx, "_id", bson.D{}).Decode(&notes)
					return notes, err
				},
			})
	}
}
