package images

import (
	"context"
	"database/sql"
	"testing"

	_ "github.com/go-sql-driver/mysql"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

func TestMySQLInStorms(t *testing.T) {
	need(t, "mysql:8")
	connect := func(_ context.Context, _ *sim.Node, server string) (*sql.DB, error) {
		return sql.Open("mysql", "root:"+password+"@tcp("+server+")/shop")
	}
	system := workload.System[*sql.DB]{Servers: []string{"mysql:3306"}, Connect: connect}
	sim.Config{Runs: 30}.Test(t, func(w *sim.World) {
		up(w, "mysql")
		storm(w, sim.Storm{}, system, workload.Writes[*sql.DB]{Write: insertNote, Read: selectNotes})
	})
}

func insertNote(ctx context.Context, db *sql.DB, note string) error {
	_, err := db.ExecContext(ctx, "INSERT INTO notes VALUES (?)", note)
	return err
}

func selectNotes(ctx context.Context, db *sql.DB) (notes []string, err error) {
	rows, err := db.QueryContext(ctx, "SELECT body FROM notes")
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var note string
		if err := rows.Scan(&note); err != nil {
			return nil, err
		}
		notes = append(notes, note)
	}
	return notes, rows.Err()
}
