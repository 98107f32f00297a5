package effects

import (
	"context"
	"errors"
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// The new release adds a unique index on the key, which the old one stores again if a client repeats its request.
func TestMigrationThatMeetsADuplicate(t *testing.T) {
	onlyDeploy(t)
	serving := func(db *database, hasIndex bool) func(context.Context, *sim.Node) error {
		return func(ctx context.Context, _ *sim.Node) (err error) {
			db.retry(func(d *data) {
				keys := make(map[string]bool)
				for _, o := range d.Orders {
					if hasIndex && keys[o.Key] {
						err = errors.New("the index can't be made")
					}
					keys[o.Key] = true
				}
			})
			if err != nil {
				return err
			}
			go shop{order: func(db *database, key string) error { return db.do(func(d *data) { d.add(key) }) }}.serve(db)
			<-ctx.Done()
			return nil
		}
	}
	sim.Config{Planted: true, Expect: `the index can't be made`}.Test(t, func(w *sim.World) {
		db := new(database)
		deployReplicas(w, db, serving(db, false), serving(db, true))
	})
}

// A process prepares its statement for the columns that it first meets, and notices a new column only by an error.
func TestStatementThatWasPreparedBeforeTheMigration(t *testing.T) {
	onlyDeploy(t)
	serving := func(db *database, columns *int, migratesTo int) func(context.Context, *sim.Node) error {
		return func(ctx context.Context, _ *sim.Node) error {
			*columns = max(*columns, migratesTo)
			preparedFor := 0
			go shop{order: func(db *database, key string) error {
				isStale := preparedFor != 0 && preparedFor != *columns
				preparedFor = *columns
				if isStale {
					return errors.New("the result has another type")
				}
				return db.do(func(d *data) { d.place(key) })
			}}.serve(db)
			<-ctx.Done()
			return nil
		}
	}
	const expect = `^failing request: POST /orders/\$value gets .* while both releases run`
	sim.Config{Planted: true, Expect: expect}.Test(t, func(w *sim.World) {
		db, columns := new(database), new(0)
		deployReplicas(w, db, serving(db, columns, 2), serving(db, columns, 3))
	})
}

// The old release stores the order, and then fails on the new schema. So it refuses a second attempt.
func TestWriteThatFailsAfterItsEffect(t *testing.T) {
	onlyDeploy(t)
	serving := func(db *database, schema *int, own int) func(context.Context, *sim.Node) error {
		return func(ctx context.Context, _ *sim.Node) error {
			*schema = max(*schema, own)
			go shop{order: func(db *database, key string) error {
				isRepeat := false
				db.retry(func(d *data) {
					isRepeat = len(d.Orders) > 0 // there is one seat
					if !isRepeat {
						d.add(key)
					}
				})
				switch {
				case isRepeat:
					return errRefused
				case *schema != own:
					return errors.New("there is no such index")
				}
				return nil
			}}.serve(db)
			<-ctx.Done()
			return nil
		}
	}
	sim.Config{Planted: true, Expect: `^failing request: POST /orders/\$value gets 503`}.Test(t, func(w *sim.World) {
		db, schema := new(database), new(0)
		deployReplicas(w, db, serving(db, schema, 1), serving(db, schema, 2))
	})
}
