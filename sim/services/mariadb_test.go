package services_test

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// packet reads one of MariaDB's protocol.
func (c *client) packet() ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(c.in, head[:]); err != nil {
		return nil, err
	}
	data := make([]byte, binary.LittleEndian.Uint32(head[:])&0xffffff)
	if _, err := io.ReadFull(c.in, data); err != nil {
		return nil, err
	}
	if data[0] == 0xff {
		return nil, errors.New(string(data[3:]))
	}
	return data, nil
}

// exchange sends a packet, and returns the first of the answer.
func (c *client) exchange(number uint32, body string) ([]byte, error) {
	head := binary.LittleEndian.AppendUint32(nil, number<<24|uint32(len(body)))
	if _, err := io.WriteString(c.conn, string(head)+body); err != nil {
		return nil, err
	}
	return c.packet()
}

// askMariaDB returns the values of a query of one column, with spaces between them.
func (c *client) askMariaDB(fresh bool, query string) (string, error) {
	if fresh {
		if _, err := c.packet(); err != nil {
			return "", err
		}
		const abilities = "\x09\x82\x00\x00" // version 4.1, with a database
		login := abilities + "\x00\x00\x00\x01\x2d" + strings.Repeat("\x00", 23) + "root\x00\x00test\x00"
		if _, err := c.exchange(1, login); err != nil {
			return "", err
		}
	}
	data, err := c.exchange(0, "\x03"+query)
	if err != nil || data[0] == 0 {
		return "", err
	}
	var values []string
	for ends := 0; ends < 2; { // of the columns, and of the rows
		switch data, err := c.packet(); {
		case err != nil:
			return "", err
		case data[0] == 0xfe:
			ends++
		case ends == 1:
			values = append(values, string(data[1:]))
		}
	}
	return strings.Join(values, " "), nil
}

var tables = services.Schema("testdata/mariadb.sql")

const selectIDs = "select id from log"

func TestMariaDBHasItsSchemaAndSettings(t *testing.T) {
	needMariaDB(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.MariaDB(w, "db", tables, services.Setting("port", "6000"), services.Setting("report_host", "it's; $x"))
		if want := "root@tcp(db:6000)/test"; db.URL() != want {
			w.Errorf("the URL is %s, want %s", db.URL(), want)
		}
		holds(w, answers(db, selectIDs, "-1"))
		holds(w, answers(db, "select @@report_host", "it's; $x"))
		holds(w, answers(db, "select current_date", "2027-01-01"))
		db.Stop()
		db.Restart()
		w.Eventually(time.Minute, "it is back", answers(db, selectIDs, "-1"))
	})
}

func TestMariaDBInStorms(t *testing.T) {
	needMariaDB(t)
	long(t)
	sim.Config{Runs: 50}.Test(t, func(w *sim.World) {
		db, l := services.MariaDB(w, "db", tables), new(ledger)
		l.write(w, db, insert, 200*time.Millisecond)
		w.Inject(sim.Storm{})
		w.Run(15 * time.Second)
		w.Heal()
		l.check(w, db, selectIDs)
	})
}

// whileUp has the power of a server fail twice, each time while it takes writes.
func whileUp(w *sim.World, s *services.Server) {
	l, r := new(ledger), w.Rand("power")
	l.write(w, s, insert, 5*time.Millisecond)
	for range 2 {
		w.Eventually(time.Minute, "the server answers", answers(s, "select 1", "1"))
		time.Sleep(50*time.Millisecond + time.Duration(r.Int64N(int64(200*time.Millisecond))))
		s.Crash()
		s.Restart()
	}
	w.Run(0)
	l.check(w, s, selectIDs)
}

func TestMariaDBKeepsCommitsThroughPowerFailures(t *testing.T) {
	needMariaDB(t)
	sim.Config{Runs: runs(1, 50)}.Test(t, func(w *sim.World) { whileUp(w, services.MariaDB(w, "db", tables)) })
}

func TestMariaDBLosesCommitsWithoutFlushing(t *testing.T) {
	needMariaDB(t)
	sim.Config{Runs: 20, Planted: true, Expect: `^acknowledged writes stay: `}.Test(t, func(w *sim.World) {
		whileUp(w, services.MariaDB(w, "db", tables, services.Setting("innodb_flush_log_at_trx_commit", "0")))
	})
}

func TestMariaDBNamesMistakes(t *testing.T) {
	needMariaDB(t)
	long(t)
	for want, option := range map[string]services.Option{
		"wrong.sql":                         services.Schema("testdata/wrong.sql"),
		"unknown variable 'fsink=off'":      services.Setting("fsink", "off"),
		"pid_file belongs to this package":  services.Setting("pid-file", "/a"),
		"MariaDB has no option AppendOnly;": services.AppendOnly("no"),
	} {
		t.Run(strings.Fields(want)[0], func(t *testing.T) {
			if os.Getenv("TERRELLA_ROLE") != "" {
				sim.Config{Runs: 1}.Test(t, func(w *sim.World) { services.MariaDB(w, "db", option) })
			} else if _, out, _ := strings.Cut(inProcess(t), "services: node db"); !strings.Contains(out, want) {
				t.Errorf("want a failure with %q, got\n%s", want, out)
			}
		})
	}
}
