package postgres

import (
	"encoding/binary"
	"encoding/hex"
	"strconv"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

var types = pgtype.NewMap()

// value returns a parameter or a column as text. Its type is 0 if the connection has not shown it.
func value(oid uint32, format int16, data []byte) string {
	switch {
	case data == nil:
		return "NULL"
	case format == pgtype.TextFormatCode, oid == pgtype.ByteaOID:
		return talk.Show(data)
	case oid == pgtype.BoolOID && len(data) == 1:
		return strconv.FormatBool(data[0] != 0)
	case oid == 0 && len(data) == 8 && !talk.IsText(data):
		return strconv.FormatInt(int64(binary.BigEndian.Uint64(data)), 10)
	}
	return binaryValue(oid, data, 0)
}

// binaryValue returns a binary value as text. Depth is the number of arrays and records around it.
func binaryValue(oid uint32, data []byte, depth int) string {
	t, known := types.TypeForOID(oid)
	switch {
	case !known, oid == pgtype.RecordOID, isArray(t):
		return compound(data, depth)
	case oid == pgtype.ByteaOID:
		return `\x` + hex.EncodeToString(data)
	case oid == pgtype.JSONOID, oid == pgtype.XMLOID:
		return talk.Show(data)
	case oid == pgtype.JSONBOID && len(data) > 0:
		return talk.Show(data[1:]) // after the version
	}
	if v, err := t.Codec.DecodeValue(types, oid, pgtype.BinaryFormatCode, data); err == nil {
		if text, err := types.Encode(oid, pgtype.TextFormatCode, v, []byte{}); err == nil {
			return talk.Show(text)
		}
	}
	return talk.Show(data)
}

func isArray(t *pgtype.Type) bool {
	_, ok := t.Codec.(*pgtype.ArrayCodec)
	return ok
}

// compound returns an array or a record as text, and anything else as bytes. Both name the types of their parts, so
// they can be read even if the database has defined their own type. The codecs of pgx would flatten an array.
func compound(data []byte, depth int) string {
	if depth < deepest {
		if a, ok := parseArray(data); ok {
			return a.show(depth)
		}
		if fields, ok := parseRecord(data); ok {
			return showRecord(fields, depth)
		}
	}
	return talk.Show(data)
}

// sized reads a value that has its size before it. The size -1 stands for NULL, which is nil.
func sized(r *talk.Reader) []byte {
	size := r.Big(4)
	if int32(size) == -1 {
		return nil
	}
	return r.Bytes(size)
}
