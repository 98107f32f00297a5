package generated

import (
	"context"
	"encoding/binary"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// callTimeout limits each call of the database or of the outside API.
const callTimeout = 2 * time.Second

// A database runs serializable transactions on a node of its own. A client registers a transaction in shared memory and
// sends its number over TCP. So a fault can lose the transaction or only its response, or delay it beyond the timeout.
type database struct {
	mu     sync.Mutex // guards tables and mirror
	tables *tables
	mirror *mirror // nil unless the tables are read from Redis

	// latest is the head of a lock-free list, because a client that is killed or stalled must not block the database.
	latest atomic.Pointer[transaction]
}

type transaction struct {
	number   uint64
	run      func(*tables)
	previous *transaction
}

func (db *database) register(run func(*tables)) (number uint64) {
	for {
		tx := &transaction{run: run, previous: db.latest.Load()}
		if tx.previous != nil {
			tx.number = tx.previous.number + 1
		}
		if db.latest.CompareAndSwap(tx.previous, tx) {
			return tx.number
		}
	}
}

func (db *database) serve(context.Context, *sim.Node) error {
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go db.serveConn(conn)
	}
}

func (db *database) serveConn(conn net.Conn) {
	defer conn.Close()
	var number uint64
	if binary.Read(conn, binary.BigEndian, &number) != nil {
		return
	}
	tx := db.latest.Load()
	for tx.number != number {
		tx = tx.previous
	}
	db.mu.Lock()
	tx.run(db.tables)
	if db.mirror != nil {
		db.mirror.update(db.tables)
	}
	db.mu.Unlock()
	binary.Write(conn, binary.BigEndian, number)
}

// exec runs a transaction. After an error the transaction may have run, may still run, or may never run.
func (db *database) exec(run func(*tables)) error {
	conn, err := net.DialTimeout("tcp", "db:7000", callTimeout)
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(callTimeout))
	number := db.register(run)
	if err := binary.Write(conn, binary.BigEndian, number); err != nil {
		return err
	}
	return binary.Read(conn, binary.BigEndian, &number)
}

// query is like exec for a transaction with a result, which must be a copy of the data.
func query[T any](db *database, run func(*tables) T) (T, error) {
	var result T
	if err := db.exec(func(t *tables) { result = run(t) }); err != nil {
		var zero T
		return zero, err
	}
	return result, nil
}

// state is the function for Serial.State.
func (db *database) state(context.Context, *workload.HTTP) (any, error) {
	db.mu.Lock()
	defer db.mu.Unlock()
	return db.tables.document()
}
