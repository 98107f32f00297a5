package mongodb

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim/services/internal/bson"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

func TestWhoReadsTheDocuments(t *testing.T) {
	const nobody, root = "nobody", "MONGO_INITDB_ROOT_USERNAME=ann MONGO_INITDB_ROOT_PASSWORD=secret"
	for _, c := range []struct{ args, file, env, want string }{
		{"", "", "", "27017 { }"},
		{"--replSet rs0 --bind_ip_all --port 7", "", "", "7 { }"},
		{"--auth --port=7", "", root, "7 {ann secret}"},
		{"-f /conf", "net:\n  port: '7' # ours\n", "", "7 { }"},
		{"--config /conf --port 8", "net.port: 7", "", "8 { }"},
		{"", "", "MONGODB_ROOT_PASSWORD=secret MONGODB_PORT_NUMBER=7", "7 {root secret}"},
		{"--auth", "", "", nobody},
		{"--config /conf", "security:\n  authorization: enabled", "", nobody},
		{"--tlsMode requireTLS", "", "", nobody},
		{"--shardsvr", "", "", nobody},
	} {
		settings := settingsOf(strings.Fields(c.args), func(string) (string, bool) { return c.file, true })
		port, a, canRead := accessOf(settings, func(names ...string) (value string) {
			for _, name := range names {
				value += recipe.LookUp(strings.Fields(c.env), name)
			}
			return value
		})
		got := nobody
		if canRead {
			got = fmt.Sprint(port, " ", a)
		}
		if got != c.want {
			t.Errorf("with %q, %q and %q, the access is %s; want %s", c.args, c.file, c.env, got, c.want)
		}
	}
}

func FuzzSettings(f *testing.F) {
	f.Add("--config /a --port", "net:\n  port: 1")
	f.Fuzz(func(t *testing.T, args, file string) {
		settingsOf(strings.Split(args, " "), func(string) (string, bool) { return file, true })
	})
}

func FuzzReply(f *testing.F) {
	message := bson.New("_id", bson.New("a", []any{time.Unix(1, 0)})).Append(make([]byte, headerSize))
	binary.LittleEndian.PutUint32(message, uint32(len(message)))
	binary.LittleEndian.PutUint32(message[12:], opMsg)
	f.Add(message)
	f.Fuzz(func(t *testing.T, data []byte) {
		if fields, err := readReply(bytes.NewReader(data)); err == nil {
			datesAt(fields, []string{"_id", "a"})
			tablesOf(nil, []document{{fields: fields}})
		}
	})
}
