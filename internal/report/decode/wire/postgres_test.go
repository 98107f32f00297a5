package main

import (
	"slices"
	"testing"
	"time"

	pg "github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgtype"
)

func postgresBytes(messages ...pg.Message) (data []byte) {
	for _, m := range messages {
		data = must(m.Encode(data))
	}
	return data
}

func postgresReady(status byte) pg.Message { return &pg.ReadyForQuery{TxStatus: status} }
func postgresDone(tag string) pg.Message   { return &pg.CommandComplete{CommandTag: []byte(tag)} }

func postgresRefusal(code, text string) pg.Message {
	return &pg.ErrorResponse{Severity: "ERROR", Code: code, Message: text}
}

var postgresStartup = &pg.StartupMessage{
	ProtocolVersion: pg.ProtocolVersion30, Parameters: map[string]string{"user": "ann"},
}

// postgresSample returns a connection that has some messages after its handshake.
func postgresSample(name string, client, server []pg.Message, want string) sample {
	hello := postgresBytes(&pg.SSLRequest{}, postgresStartup, &pg.PasswordMessage{Password: secret})
	welcome := postgresBytes(&pg.AuthenticationCleartextPassword{}, &pg.AuthenticationOk{}, postgresReady('I'))
	return sample{
		"postgres " + name, "postgres", slices.Concat(hello, postgresBytes(client...)),
		slices.Concat([]byte("N"), welcome, postgresBytes(server...)), want,
	}
}

func postgresSamples() []sample {
	of, ready, done, refusal := postgresSample, postgresReady, postgresDone, postgresRefusal
	oids := []uint32{
		pgtype.TextOID, pgtype.Int8OID, pgtype.NumericOID, pgtype.UUIDOID, pgtype.TimestamptzOID, pgtype.Int4ArrayOID,
		pgtype.BoolOID, pgtype.JSONBOID, pgtype.Float8OID, pgtype.TextOID,
	}
	var values [][]byte
	for i, v := range []any{
		"order-18", -5, 12.5, [16]byte{15: 1}, time.Date(2000, 1, 2, 3, 4, 5, 0, time.UTC), []int32{1, 2}, true,
		`{"b":1}`, 0.25, nil,
	} {
		values = append(values, must(pgtype.NewMap().Encode(oids[i], pgtype.BinaryFormatCode, v, nil)))
	}
	columns := &pg.RowDescription{Fields: []pg.FieldDescription{{Name: []byte("n"), DataTypeOID: pgtype.Int8OID}}}
	binary := []int16{pgtype.BinaryFormatCode}

	return slices.Concat(postgresArraySamples(), postgresCopySamples(), []sample{
		of("prepared", []pg.Message{
			&pg.Query{String: "begin"},
			&pg.Parse{Name: "s", Query: "-- name: Add\nINSERT INTO orders VALUES ($1,$2,$3,$4,$5,$6,$7,$8,$9,$10)"},
			&pg.Describe{ObjectType: 'S', Name: "s"}, &pg.Sync{},
			&pg.Bind{
				PreparedStatement: "s", ParameterFormatCodes: binary, Parameters: values, ResultFormatCodes: binary,
			},
			&pg.Execute{}, &pg.Sync{},
			&pg.Query{String: "commit"}, &pg.Query{String: "-- ping"}, &pg.Terminate{},
		}, []pg.Message{
			done("BEGIN"), ready('T'),
			&pg.ParseComplete{}, &pg.ParameterDescription{ParameterOIDs: oids}, columns, ready('T'),
			&pg.BindComplete{}, &pg.DataRow{Values: values[1:2]}, done("INSERT 0 1"), ready('T'),
			done("ROLLBACK"), ready('I'), &pg.EmptyQueryResponse{}, ready('I'),
		}, `
> BEGIN | begin T1
< BEGIN | BEGIN T1
> INSERT orders | INSERT INTO orders VALUES ('order-18',-5,12.5,'00000000-0000-0000-0000-000000000001',`+
			`'2000-01-02 03:04:05Z','{1,2}','true','{"b":1}',0.25,NULL) T1
< INSERT orders | 1 row | n=-5 T1
> COMMIT | commit T1
<! COMMIT | ROLLBACK T1`),

		of("pipeline", []pg.Message{
			&pg.Parse{Query: "WITH x AS (SELECT 1 FROM y) DELETE FROM a"}, &pg.Bind{}, &pg.Execute{},
			&pg.Parse{Query: "UPDATE b SET"}, &pg.Bind{}, &pg.Execute{},
			&pg.Parse{Query: "SELECT 1"}, &pg.Bind{}, &pg.Execute{}, &pg.Sync{},
			&pg.Query{String: "SELECT n FROM c"},
		}, []pg.Message{
			&pg.ParseComplete{}, &pg.BindComplete{}, done("DELETE 2"), refusal("42601", "syntax error"), ready('I'),
			columns, &pg.DataRow{Values: [][]byte{[]byte("7")}}, done("SELECT 1"), ready('I'),
			&pg.NotificationResponse{Channel: "jobs", Payload: "job-1"}, refusal("57P01", "shutting down"),
		}, `
> DELETE a | WITH x AS (SELECT 1 FROM y) DELETE FROM a T1
< DELETE a | 2 rows T1
> UPDATE b | UPDATE b SET T1
<! UPDATE b | ERROR 42601: syntax error T1
> SELECT | SELECT 1 T1
> SELECT c | SELECT n FROM c
< SELECT c | 1 row | n=7
< NOTIFY jobs | NOTIFY jobs | job-1
<! error | ERROR 57P01: shutting down`),

		of("copy", []pg.Message{
			&pg.Query{String: "COPY a FROM STDIN"}, &pg.CopyData{Data: []byte("order-1")}, &pg.CopyDone{},
			&pg.Parse{Query: "DELETE FROM a"}, &pg.Bind{}, &pg.Execute{}, &pg.Sync{},
		}, []pg.Message{
			&pg.CopyInResponse{}, done("COPY 1"), ready('I'),
			&pg.ParseComplete{}, &pg.BindComplete{}, done("DELETE 1"), refusal("23503", "still referenced"), ready('I'),
		}, `
> COPY a | COPY a FROM STDIN | order-1
< COPY a | 1 row
> DELETE a | DELETE FROM a
<! DELETE a | ERROR 23503: still referenced`),

		{
			"postgres refused", "postgres", postgresBytes(postgresStartup, &pg.PasswordMessage{Password: secret}),
			postgresBytes(&pg.AuthenticationCleartextPassword{}, refusal("28P01", "wrong password")),
			"<! connect | ERROR 28P01: wrong password",
		},
	})
}

func FuzzPostgres(f *testing.F) { fuzz(f, postgresSamples()) }
