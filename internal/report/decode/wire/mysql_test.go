package main

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
)

// packets frames payloads of MySQL, and numbers them from first.
func packets(first int, payloads ...string) (data string) {
	for i, p := range payloads {
		data += little(len(p), 3) + little(first+i, 1) + p
	}
	return data
}

func little(n, size int) string {
	return string(binary.LittleEndian.AppendUint64(nil, uint64(n))[:size])
}

// counted puts the length before each of some short texts.
func counted(texts ...string) (data string) {
	for _, text := range texts {
		data += little(len(text), 1) + text
	}
	return data
}

// These are capabilities of MySQL, and states of its server.
const (
	plain41, compress, ssl, deprecateEOF, attributes, cacheMetadata = 1 << 9, 1 << 5, 1 << 11, 1 << 24, 1 << 27, 1 << 36

	inTransaction, autocommit, moreResults, cursorExists = 1, 2, 8, 0x40
)

var mysqlGreeting = packets(0, "\x0a11.8.0\x00"+"\x01\x00\x00\x0012345678\x00"+"\xfe\xff\x2d\x02\x00\xff\xff\x15"+
	"\x00\x00\x00\x00\x00\x00\x10\x00\x00\x00")

func mysqlWishes(capabilities int64) string {
	return little(int(capabilities&(1<<31-1))|plain41, 4) + strings.Repeat("\x00", 24) +
		little(int(capabilities>>32), 4)
}

func mysqlOK(rows, id, status int) string {
	return "\x00" + little(rows, 1) + little(id, 1) + little(status, 2) + "\x00\x00"
}

func mysqlError(code int, text string) string { return "\xff" + little(code, 2) + "#HY000" + text }

func mysqlColumn(name string, kind, flags int) string {
	return counted("def", "", "", "", name, "") + "\x0c\x2d\x00\x00\x00\x00\x00" + little(kind, 1) + little(flags, 5)
}

// mysqlSample makes a connection that logs in with two rounds. Each exchange is a command and its answer's packets.
func mysqlSample(name string, capabilities int64, want string, exchanges ...[]string) sample {
	client := packets(1, mysqlWishes(capabilities)+"ann\x00"+counted(secret)) + packets(3, secret)
	server := mysqlGreeting + packets(2, "\xfemysql_clear_password\x00") + packets(4, mysqlOK(0, 0, autocommit))
	for _, x := range exchanges {
		client, server = client+packets(0, x[0]), server+packets(1, x[1:]...)
	}
	return sample{"mysql " + name, "mysql", []byte(client), []byte(server), want}
}

func mysqlSamples() []sample {
	type x = []string
	const (
		open    = inTransaction | autocommit
		execute = "\x17\x07\x00\x00\x00\x00\x01\x00\x00\x00"
		end     = "\xfe\x00\x00\x02\x00\x00\x00"
	)
	eof := func(status int) string { return "\xfe\x00\x00" + little(status, 2) }
	prepared := func(columns, parameters int) string {
		return "\x00\x07\x00\x00\x00" + little(columns, 2) + little(parameters, 5)
	}
	id, n, unknown := mysqlColumn("id", 253, 0), mysqlColumn("n", 1, 0x20), mysqlColumn("?", 6, 0)
	login := mysqlWishes(ssl) + "ann\x00" + counted(secret)

	return []sample{
		mysqlSample("prepared", 0, `
> BEGIN | START TRANSACTION T1
< BEGIN | OK T1
> INSERT orders | INSERT IGNORE INTO `+"`orders`"+` VALUES ('?', 'order-18', -5, NULL, '2000-01-02 03:04:05') T1
< INSERT orders | 1 row | insert id=9 T1
> INSERT orders | INSERT IGNORE INTO `+"`orders`"+` VALUES ('?', 'order-19', 6, NULL, '2000-01-02 00:00:00') T1
<! INSERT orders | ERROR 1062: Duplicate entry T1
> COMMIT | commit T1
< COMMIT | OK T1`,
			x{"\x03START TRANSACTION", mysqlOK(0, 0, open)},
			x{"\x16-- name: Add?\nINSERT IGNORE INTO `orders` VALUES ('?', ?, ?, ?, ?)", prepared(0, 4),
				unknown, unknown, unknown, unknown, eof(open)},
			x{execute + "\x04\x01\xfe\x00\x02\x00\x06\x00\x0c\x00" + counted("order-18") + "\xfb\xff" +
				counted("\xd0\x07\x01\x02\x03\x04\x05"), mysqlOK(1, 9, open)},
			x{"\x18\x07\x00\x00\x00\x00\x00order"}, x{"\x18\x07\x00\x00\x00\x00\x00-19"},
			x{execute + "\x04\x00\x06\x00" + counted("\xd0\x07\x01\x02"), mysqlError(1062, "Duplicate entry")},
			x{"\x19\x07\x00\x00\x00"}, x{"\x03commit", mysqlOK(0, 0, autocommit)},
			x{"\x0e", mysqlOK(0, 0, autocommit)}, x{"\x01"}),

		mysqlSample("rows", 0, `
> SELECT a | WITH x AS (SELECT 1 FROM y) SELECT id, n FROM a; DO 1
< SELECT a | 2 rows; OK | id=, n=3 | id=order-18, n=NULL
> UPDATE a | UPDATE a SET n = 3
< UPDATE a | matched, but already so
> DELETE a | DELETE FROM a
< DELETE a | 0 rows
> SELECT a | SELECT n FROM a
< SELECT a | OK
> SELECT a | fetch more rows
< SELECT a | 1 row | n=255`,
			x{"\x03WITH x AS (SELECT 1 FROM y) SELECT id, n FROM a; DO 1", "\x02", id, n, eof(autocommit),
				counted("", "3"), counted("order-18") + "\xfb", eof(autocommit | moreResults),
				mysqlOK(0, 0, autocommit)},
			x{"\x03UPDATE a SET n = 3", mysqlOK(0, 0, autocommit) + counted("Rows matched: 1  Changed: 0")},
			x{"\x03DELETE FROM a", mysqlOK(0, 0, autocommit)},
			x{"\x16SELECT n FROM a", prepared(1, 0), n, eof(autocommit)},
			x{execute, "\x01", n, eof(autocommit | cursorExists)},
			x{"\x1c\x07\x00\x00\x00\x01\x00\x00\x00", "\x00\x00\xff", eof(autocommit)}),

		mysqlSample("cached columns", deprecateEOF|cacheMetadata, `
> SELECT a | SELECT id, n FROM a
< SELECT a | 1 row | id=NULL, n=200`,
			x{"\x16SELECT id, n FROM a", prepared(2, 0), id, n}, x{execute, "\x02\x00", "\x00\x04\xc8", end}),

		mysqlSample("attributes", deprecateEOF|attributes, "> DO | DO 1\n< DO | OK",
			x{"\x03\x01\x01\x00\x01\xfe\x00" + counted("trace", "abc") + "DO 1", mysqlOK(0, 0, autocommit)}),

		mysqlSample("transactions that the server begins and ends", 0, `
> BEGIN | BEGIN T1
< BEGIN | OK T1
> DELETE a | DELETE FROM a T1
<! DELETE a | ERROR 1213: Deadlock found T1
> COMMIT | COMMIT
< COMMIT | OK
> BEGIN | BEGIN
< BEGIN | OK
> DROP | DROP TABLE b
< DROP | OK
> SET | SET autocommit = 0
< SET | OK
> DELETE a | DELETE FROM a T3
< DELETE a | 2 rows T3
> ROLLBACK | ROLLBACK TO s T3
< ROLLBACK | OK T3
> ROLLBACK | ROLLBACK T3
< ROLLBACK | OK T3
> DELETE a | DELETE FROM a T4`,
			x{"\x03BEGIN", mysqlOK(0, 0, open)}, x{"\x03DELETE FROM a", mysqlError(1213, "Deadlock found")},
			x{"\x03COMMIT", mysqlOK(0, 0, autocommit)},
			x{"\x03BEGIN", mysqlOK(0, 0, open)}, x{"\x03DROP TABLE b", mysqlOK(0, 0, autocommit)},
			x{"\x03SET autocommit = 0", mysqlOK(0, 0, 0)}, x{"\x03DELETE FROM a", mysqlOK(2, 0, inTransaction)},
			x{"\x03ROLLBACK TO s", mysqlOK(0, 0, inTransaction)}, x{"\x03ROLLBACK", mysqlOK(0, 0, 0)},
			x{"\x03DELETE FROM a"}),

		mysqlSample("passwords", 0, "> SET | SET ***\n<! SET | ERROR 1064: ***\n> CREATE | CREATE ***\n< CREATE | OK",
			x{"\x03SET PASSWORD = '" + secret + "'", mysqlError(1064, "near '"+secret+"'")},
			x{"\x03CREATE USER bob IDENTIFIED VIA ed25519 USING PASSWORD('" + secret + "')", mysqlOK(0, 0, autocommit)},
			x{"\x11bob\x00" + counted(secret), mysqlOK(0, 0, autocommit)}),

		mysqlSample("compressed", compress, "", x{"\x03DO 1", mysqlOK(0, 0, autocommit)}),
		mysqlSample("unknown command", 0, "", x{"\x12binlog", mysqlOK(0, 0, 0)}, x{"\x03DO 1"}),
		mysqlSample("malformed row", 0, "> SELECT | SELECT 1", x{"\x03SELECT 1", "\x01", n, eof(0), "\x05ab", eof(0)}),
		{
			"mysql refused inside TLS", "mysql", []byte(packets(1, mysqlWishes(ssl), login)),
			[]byte(mysqlGreeting + packets(3, mysqlError(1045, "Access denied"))),
			"<! connect | ERROR 1045: Access denied",
		},
		{
			"mysql opaque TLS", "mysql", []byte(packets(1, mysqlWishes(ssl)) + "\x16\x03\x01\x00\x02hi"),
			[]byte(mysqlGreeting + packets(3, mysqlError(1, "by chance"))), "",
		},
	}
}

func TestMySQLJoinsLargePacketsAndUploads(t *testing.T) {
	s := mysqlSample("", 0, "", []string{"\x03LOAD DATA LOCAL INFILE 'f' INTO TABLE a", "\xfbf"})
	client := slices.Concat(s.client, []byte(packets(2, strings.Repeat("a", 1<<24-1), "", "order-18", "")))
	c := decoded(t, "mysql", client, slices.Concat(s.server, []byte(packets(6, mysqlOK(2, 0, autocommit)))))
	if got := lines(c); !strings.HasSuffix(got, "a… | order-18\n< LOAD a | 2 rows") {
		t.Errorf("the messages end with %q", got[max(0, len(got)-80):])
	}
}

func FuzzMySQL(f *testing.F) { fuzz(f, mysqlSamples()) }
