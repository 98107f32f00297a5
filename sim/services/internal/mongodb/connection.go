package mongodb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/sim/services/internal/bson"
	"github.com/terrella-go/terrella/sim/services/internal/scram"
)

const (
	opMsg = 2013
	// headerSize is that of a message with one section: its size, two ids, the code, the flags and the section's kind.
	headerSize = 5*4 + 1
)

// Run sends a command for a database, and returns the reply.
func Run(conn io.ReadWriter, database string, command bson.Document) (bson.Document, error) {
	message := slices.Concat(command, bson.New("$db", database)).Append(make([]byte, headerSize))
	binary.LittleEndian.PutUint32(message, uint32(len(message)))
	binary.LittleEndian.PutUint32(message[12:], opMsg)
	if _, err := conn.Write(message); err != nil {
		return nil, err
	}
	reply, err := readReply(conn)
	if err != nil {
		return nil, err
	}
	if ok, _ := bson.Number(bson.Get[any](reply, "ok")); ok != 1 {
		return nil, fmt.Errorf("%s fails: %s", command[0].Name, bson.Get[string](reply, "errmsg"))
	}
	return reply, nil
}

func readReply(in io.Reader) (bson.Document, error) {
	const checksumPresent, checksumSize = 1, 4
	var header [headerSize]byte
	if _, err := io.ReadFull(in, header[:]); err != nil {
		return nil, err
	}
	field := func(i int) int64 { return int64(binary.LittleEndian.Uint32(header[4*i:])) }
	size, code, flags := field(0)-headerSize, field(3), field(4)
	if code != opMsg || size < checksumSize {
		return nil, errors.New("the server has sent something else than a reply")
	}
	data, err := outside.ReadAll(io.LimitReader(in, size), size)
	if err != nil {
		return nil, err
	}
	if int64(len(data)) < size {
		return nil, io.ErrUnexpectedEOF
	}
	if flags&checksumPresent != 0 {
		data = data[:size-checksumSize]
	}
	return bson.Parse(data)
}

// query runs a command that returns a cursor, and returns all documents of that cursor.
func query(conn io.ReadWriter, database string, command bson.Document) (all []bson.Document, _ error) {
	collection, isNamed := command[0].Value.(string)
	if !isNamed {
		collection = "$cmd." + command[0].Name
	}
	for batch := "firstBatch"; ; batch = "nextBatch" {
		reply, err := Run(conn, database, command)
		if err != nil {
			return nil, err
		}
		all = append(all, documentsIn(bson.Get[[]any](reply, "cursor", batch))...)
		cursor := bson.Get[int64](reply, "cursor", "id")
		if cursor == 0 {
			return all, nil
		}
		command = bson.New("getMore", cursor, "collection", collection)
	}
}

func documentsIn(list []any) (all []bson.Document) {
	for _, element := range list {
		if d, ok := element.(bson.Document); ok {
			all = append(all, d)
		}
	}
	return all
}

// An account is a user of the database admin. It has no name if the server needs no login.
type account struct{ user, password string }

func (a account) logIn(conn io.ReadWriter) error {
	if a.user == "" {
		return nil
	}
	reply, err := Run(conn, "admin", bson.New("saslStart", int32(1), "mechanism", scram.Mechanism,
		"payload", bson.Binary{Data: scram.ClientFirst(a.user)}))
	if err != nil {
		return err
	}
	proof, err := scram.ClientFinal(a.user, a.password, bson.Get[bson.Binary](reply, "payload").Data)
	if err != nil {
		return err
	}
	conversation := bson.Get[any](reply, "conversationId")
	for _, payload := range []string{proof, ""} { // an empty message ends the exchange
		next := bson.New("saslContinue", int32(1), "conversationId", conversation, "payload", bson.Binary{Data: payload})
		if _, err := Run(conn, "admin", next); err != nil {
			return fmt.Errorf("%s can't log in: %w", a.user, err)
		}
	}
	return nil
}
