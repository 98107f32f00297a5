package main

import (
	"encoding/binary"
	"slices"
	"time"

	pg "github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgtype"
)

const copyHeader, copyTrailer = "PGCOPY\n\xff\r\n\x00" + "\x00\x00\x00\x00" + "\x00\x00\x00\x00", "\xff\xff"

// copyRow returns a row in the binary format of COPY.
func copyRow(oids []uint32, values ...any) string {
	row := binary.BigEndian.AppendUint16(nil, uint16(len(values)))
	for i, v := range values {
		data := must(pgtype.NewMap().Encode(oids[i], pgtype.BinaryFormatCode, v, []byte{}))
		if data == nil {
			row = append(row, 0xff, 0xff, 0xff, 0xff)
		} else {
			row = append(binary.BigEndian.AppendUint32(row, uint32(len(data))), data...)
		}
	}
	return string(row)
}

// copyData cuts data into messages of one size.
func copyData(size int, data string) (all []pg.Message) {
	for chunk := range slices.Chunk([]byte(data), size) {
		all = append(all, &pg.CopyData{Data: chunk})
	}
	return all
}

// postgresFlat joins messages and lists of messages.
func postgresFlat(parts ...any) (all []pg.Message) {
	for _, p := range parts {
		if list, ok := p.([]pg.Message); ok {
			all = append(all, list...)
		} else {
			all = append(all, p.(pg.Message))
		}
	}
	return all
}

func postgresCopySamples() []sample {
	of, flat, done, refusal := postgresSample, postgresFlat, postgresDone, postgresRefusal
	query := func(text string) pg.Message { return &pg.Query{String: text} }
	prepare := func(text string) []pg.Message {
		return flat(&pg.Parse{Query: text}, &pg.Describe{ObjectType: 'S'}, &pg.Sync{})
	}
	ready, end := postgresReady('I'), &pg.CopyDone{}
	in, out := &pg.CopyInResponse{OverallFormat: 1}, &pg.CopyOutResponse{OverallFormat: 1}

	oids := []uint32{pgtype.TextOID, pgtype.Float8OID, pgtype.TimestamptzOID}
	columns := &pg.RowDescription{}
	for i, name := range []string{"id", "Price", "at"} {
		columns.Fields = append(columns.Fields, pg.FieldDescription{Name: []byte(name), DataTypeOID: oids[i]})
	}
	described := flat(&pg.ParseComplete{}, &pg.ParameterDescription{}, columns, ready)
	first := copyRow(oids, "order-18", 0.25, time.Date(2000, 1, 2, 3, 4, 5, 0, time.UTC))
	second := copyRow(oids, "", nil, nil)
	const firstText, secondText = "id=order-18, Price=0.25, at=2000-01-02 03:04:05Z", "id=, Price=NULL, at=NULL"

	unknown := []uint32{pgtype.TextOID, pgtype.Int8OID, pgtype.Int4ArrayOID}
	a, b := copyRow(unknown, "order-1"), copyRow(unknown, "order-2")

	return []sample{
		of("copy as pgx does", flat(
			prepare(`select "id", "Price", "at" from "orders"`),
			query(`copy "orders" ( "id", "Price", "at" ) from stdin binary;`),
			copyData(7, copyHeader+first+second), end,
		), flat(described, in, done("COPY 2"), ready), `
> COPY orders | copy "orders" ( "id", "Price", "at" ) from stdin binary; | `+firstText+` | `+secondText+`
< COPY orders | 2 rows`),

		of("copy out", flat(
			prepare(`SELECT * FROM "orders" LIMIT 0`),
			query(`COPY BINARY Orders TO STDOUT; COPY others TO STDOUT (FORMAT binary)`),
		), flat(
			described, out, copyData(99, copyHeader+first), copyData(99, copyTrailer), end, done("COPY 1"),
			out, copyData(99, copyHeader+second+copyTrailer), end, done("COPY 1"), ready,
		), `
> COPY Orders | COPY BINARY Orders TO STDOUT; COPY others TO STDOUT (FORMAT binary)
< COPY Orders | 1 row; 1 row | `+firstText+` | , NULL, NULL`),

		of("copy of a query that fails", flat(query("COPY (SELECT id FROM a) TO STDOUT BINARY")),
			flat(out, copyData(99, copyHeader+a), refusal("57014", "canceled"), ready), `
> COPY | COPY (SELECT id FROM a) TO STDOUT BINARY
<! COPY | ERROR 57014: canceled | order-1`),

		of("copy in the extended protocol", flat(
			prepare(`SELECT id, "Price", at FROM orders`),
			&pg.Parse{Query: `COPY orders(ID,"Price",at) FROM STDIN BINARY`}, &pg.Bind{}, &pg.Execute{}, &pg.Sync{},
			copyData(99, copyHeader+first+copyTrailer), end, &pg.Sync{}, query("DELETE FROM c"),
		), flat(
			described, &pg.ParseComplete{}, &pg.BindComplete{}, in, done("COPY 1"), ready, done("DELETE 3"), ready,
		), `
> COPY orders | COPY orders(ID,"Price",at) FROM STDIN BINARY | `+firstText+`
< COPY orders | 1 row
> DELETE c | DELETE FROM c
< DELETE c | 3 rows`),

		of("copy of fewer columns than were described", flat(
			prepare("SELECT * FROM a"), query("COPY a FROM STDIN BINARY"), copyData(99, copyHeader+a), end,
		), flat(described, in, done("COPY 1"), ready), `
> COPY a | COPY a FROM STDIN BINARY | order-1
< COPY a | 1 row`),

		of("copy without types", flat(
			prepare("SELECT * FROM a, b"), query("COPY a FROM STDIN BINARY"),
			copyData(50, copyHeader+copyRow(unknown, "order-1", -5, [][]int32{{1}, {2}})), end,
		), flat(described, in, done("COPY 1"), ready), `
> COPY a | COPY a FROM STDIN BINARY | order-1, -5, {{1},{2}}
< COPY a | 1 row`),

		of("copy with a longer header and a row that is cut off", flat(
			query("COPY a (id) FROM STDIN BINARY"), copyData(99, copyHeader[:18]+"\x02.."+a+b[:11]), &pg.CopyFail{},
		), flat(in, refusal("57014", "failed"), ready), `
> COPY a | COPY a (id) FROM STDIN BINARY | order-1 | 11 bytes: order
<! COPY a | ERROR 57014: failed`),

		of("copy that is refused", flat(
			query("COPY a FROM STDIN BINARY"), copyData(99, copyHeader+a), end,
			query("COPY b FROM STDIN BINARY"), copyData(99, copyHeader+b), query("DELETE FROM c"),
		), flat(
			refusal("42P01", "no table"), ready, in, refusal("23505", "duplicate"), ready, done("DELETE 3"), ready,
		), `
> COPY a | COPY a FROM STDIN BINARY | order-1
<! COPY a | ERROR 42P01: no table
> COPY b | COPY b FROM STDIN BINARY | order-2
<! COPY b | ERROR 23505: duplicate
> DELETE c | DELETE FROM c
< DELETE c | 3 rows`),

		of("copy of lines that span messages", flat(query("COPY a FROM STDIN"), copyData(3, "order-1\norder-2"), end),
			flat(&pg.CopyInResponse{}, done("COPY 2"), ready),
			"> COPY a | COPY a FROM STDIN | order-1\n | order-2\n< COPY a | 2 rows"),
	}
}
