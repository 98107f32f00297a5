package main

import (
	"bytes"
	"compress/zlib"
	"slices"
	"testing"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"
)

// bson makes a document of names and values in turn.
func bson(pairs ...any) bsoncore.Document {
	b := bsoncore.NewDocumentBuilder()
	for i := 0; i < len(pairs); i += 2 {
		switch name := pairs[i].(string); v := pairs[i+1].(type) {
		case string:
			b.AppendString(name, v)
		case int:
			b.AppendInt32(name, int32(v))
		case float64:
			b.AppendDouble(name, v)
		case bool:
			b.AppendBoolean(name, v)
		case [12]byte:
			b.AppendObjectID(name, v)
		case [16]byte:
			b.AppendBinary(name, 4, v[:])
		case bsoncore.Document:
			b.AppendDocument(name, v)
		case []bsoncore.Document:
			list := bsoncore.NewArrayBuilder()
			for _, d := range v {
				list.AppendDocument(d)
			}
			b.AppendArray(name, list.Build())
		}
	}
	return b.Build()
}

const opReply, opQuery, opCompressed, opMsg = 1, 2004, 2012, 2013

func mongoFrame(id, responseTo, op int, data string) string {
	return little(16+len(data), 4) + little(id, 4) + little(responseTo, 4) + little(op, 4) + data
}

func mongoBody(flags int, pairs ...any) string {
	return little(flags, 4) + "\x00" + string(bson(pairs...))
}

func mongoAsk(id int, pairs ...any) string { return mongoFrame(id, 0, opMsg, mongoBody(0, pairs...)) }

func mongoReply(to int, pairs ...any) string {
	return mongoFrame(100+to, to, opMsg, mongoBody(0, append(pairs, "ok", 1.0)...))
}

func mongoSample(name, client, server, want string) sample {
	login := bson("isMaster", 1, "speculativeAuthenticate", bson("saslStart", 1, "payload", secret))
	client = mongoFrame(90, 0, opQuery, little(0, 4)+"admin.$cmd\x00"+little(0, 8)+string(login)) +
		mongoAsk(91, "saslContinue", 1, "payload", secret) + client
	server = mongoFrame(1, 90, opReply, string(make([]byte, 20))+string(bson("ok", 1, "payload", secret))) +
		mongoReply(91, "conversationId", 1, "payload", secret) + server
	return sample{"mongodb " + name, "mongodb", []byte(client), []byte(server), want}
}

func mongoSamples() []sample {
	type list = []bsoncore.Document
	const checksum, moreToCome = 1, 2
	sequence := "documents\x00" + string(bson("_id", [12]byte{11: 1}, "n", 1.5)) + string(bson("_id", "order-2"))
	insert := mongoBody(checksum, "insert", "orders", "$db", "shop") +
		"\x01" + little(4+len(sequence), 4) + sequence + "1234"

	count := mongoBody(0, "count", "orders")
	packed := func(id, compressor int, data []byte) string {
		head := little(opMsg, 4) + little(len(count), 4) + little(compressor, 1)
		return mongoFrame(id, 0, opCompressed, head+string(data))
	}
	var deflated bytes.Buffer
	w := zlib.NewWriter(&deflated)
	must(w.Write([]byte(count)))
	must(0, w.Close())

	return []sample{
		mongoSample("writes",
			mongoFrame(1, 0, opMsg, insert)+mongoAsk(2, "update", "orders", "updates", list{bson("q", bson("n", 2))})+
				mongoAsk(3, "findAndModify", "jobs", "remove", true)+mongoAsk(4, "delete", "jobs")+
				mongoFrame(5, 0, opMsg, mongoBody(moreToCome, "delete", "logs")),
			mongoReply(1, "n", 1, "writeErrors", list{bson("index", 1, "code", 11000, "errmsg", "duplicate key")})+
				mongoReply(2, "n", 0)+mongoReply(3, "lastErrorObject", bson("n", 1), "value", bson("_id", "job-1"))+
				mongoReply(4, "n", 1, "writeConcernError",
					bson("code", 64, "codeName", "Failed", "errmsg", "timed out")), `
> insert orders | insert orders | {"_id":"000000000000000000000001","n":1.5} | {"_id":"order-2"}
> update orders | update orders | {"q":{"n":2}}
> findAndModify jobs | findAndModify jobs | {"remove":true}
> delete jobs | delete jobs
> delete logs | delete logs
<! insert orders | error 11000: duplicate key
< update orders | 0 documents
< findAndModify jobs | 1 document | {"_id":"job-1"}
<! delete jobs | error 64 Failed: timed out`),

		mongoSample("cursors",
			mongoAsk(1, "find", "orders", "filter", bson("n", 3))+mongoAsk(2, "getMore", 7, "collection", "orders")+
				mongoAsk(3, "getMore", 7, "collection", "orders"),
			mongoReply(1, "cursor", bson("firstBatch", list{bson("n", 3)}))+
				mongoReply(2, "cursor", bson("nextBatch", list{}))+
				mongoFrame(50, 3, opMsg, mongoBody(moreToCome,
					"cursor", bson("nextBatch", list{bson("n", 4)}), "ok", 1))+
				mongoReply(50, "cursor", bson("nextBatch", list{})), `
> find orders | find orders | {"filter":{"n":3}}
> find orders | getMore orders
< find orders | 1 document | {"n":3}
< find orders | 1 document | {"n":4}`),

		mongoSample("passwords", mongoAsk(1, "createUser", "bob", "pwd", secret),
			mongoFrame(1, 1, opMsg, mongoBody(0, "ok", 0, "code", 2, "errmsg", "bad "+secret)),
			"> createUser | createUser\n<! createUser | error 2: ***"),

		mongoSample("compressed", packed(1, 1, s2.EncodeSnappy(nil, []byte(count)))+packed(2, 2, deflated.Bytes())+
			packed(3, 3, must(zstd.NewWriter(nil)).EncodeAll([]byte(count), nil))+packed(4, 9, []byte(count)), "", `
> count orders | count orders
> count orders | count orders
> count orders | count orders`),
	}
}

func TestMongoDBNamesTransactions(t *testing.T) {
	session := bson("id", [16]byte{15: 1})
	s := mongoSample("", mongoAsk(1, "insert", "a", "lsid", session, "txnNumber", 1)+
		mongoAsk(2, "insert", "a", "lsid", session, "txnNumber", 2, "autocommit", false)+
		mongoAsk(3, "abortTransaction", 1, "lsid", session, "txnNumber", 2, "autocommit", false), mongoReply(3), "")
	var got []string
	for _, m := range decoded(t, s.protocol, s.client, s.server).Messages {
		if len(m.Fields) > 0 && m.Fields[0].Name == "retryable" {
			got = append(got, m.Verb+" may be retried")
		}
		if m.Shared != "" {
			got = append(got, m.Verb+" in "+m.Shared)
		}
	}
	const in = " in 00000000-0000-0000-0000-000000000001 2"
	want := []string{"insert a may be retried", "insert a" + in, "ROLLBACK" + in, "ROLLBACK" + in}
	if !slices.Equal(got, want) {
		t.Errorf("got %q; want %q", got, want)
	}
}

func FuzzMongoDB(f *testing.F) { fuzz(f, mongoSamples()) }
