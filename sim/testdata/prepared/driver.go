package prepared

import (
	"bufio"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"time"
)

// Serve is the database, and has to run on a node named db. It passes each command to log, and responds with one byte.
func Serve(log func(...any)) error {
	l, err := net.Listen("tcp", ":5432")
	if err != nil {
		return err
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer c.Close()
			for lines := bufio.NewScanner(c); lines.Scan(); {
				log(lines.Text())
				c.Write([]byte{0})
			}
		}()
	}
}

type connector struct{}

func (connector) Driver() driver.Driver { return nil }

func (connector) Connect(context.Context) (driver.Conn, error) {
	c, err := net.DialTimeout("tcp", "db:5432", time.Second)
	if err != nil {
		return nil, err
	}
	return &conn{c}, nil
}

type conn struct{ net.Conn }

func (c *conn) send(command, query string) error {
	c.SetDeadline(time.Now().Add(time.Second))
	if _, err := fmt.Fprintln(c, command, query); err != nil {
		return driver.ErrBadConn
	}
	if _, err := c.Read(make([]byte, 1)); err != nil {
		return driver.ErrBadConn
	}
	return nil
}

func (c *conn) Begin() (driver.Tx, error) { return nil, errors.ErrUnsupported }

func (c *conn) Prepare(query string) (driver.Stmt, error) {
	return &statement{c, query}, c.send("prepare", query)
}

type statement struct {
	conn  *conn
	query string
}

func (s *statement) NumInput() int { return 0 }
func (s *statement) Close() error  { return s.conn.send("close", s.query) }

func (s *statement) Query([]driver.Value) (driver.Rows, error) { return nil, errors.ErrUnsupported }

func (s *statement) Exec([]driver.Value) (driver.Result, error) {
	return driver.ResultNoRows, s.conn.send("execute", s.query)
}
