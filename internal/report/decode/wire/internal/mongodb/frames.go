package mongodb

import (
	"bytes"
	"compress/zlib"
	"io"
	"strings"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/wiremessage"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

const (
	headerSize = 16
	opQuery    = 2004 // whose name in the library is deprecated
)

// A frame is a command or a reply.
type frame struct {
	talk.Span
	id, responseTo int32
	moreToCome     bool // a command wants no reply, or another reply follows
	body           document
}

// frames returns those of one side, up to the first that is cut off or malformed. It hides the rest if that may have
// a login.
func frames(c *talk.Conn, data []byte, server bool) (all []*frame) {
	for at := 0; at < len(data); {
		size, id, responseTo, op, rest, ok := wiremessage.ReadHeader(data[at:])
		f := &frame{Span: talk.Span{Server: server, Begin: at, End: at + int(size)}, id: id, responseTo: responseTo}
		if !ok || size < headerSize || int(size) > len(data)-at || !f.read(op, rest[:size-headerSize]) {
			if login.Match(data[at:]) {
				c.Hide(talk.Span{Server: server, Begin: at, End: len(data)})
			}
			break
		}
		all, at = append(all, f), f.End
	}
	return all
}

// read reads what follows the header. Drivers still use OP_QUERY and OP_REPLY for their first greeting.
func (f *frame) read(op wiremessage.OpCode, data []byte) (ok bool) {
	r := &talk.Reader{Rest: data}
	if op == wiremessage.OpCompressed {
		op = wiremessage.OpCode(r.Little(4))
		size, compressor := r.Little(4), wiremessage.CompressorID(r.Little(1))
		if size > uint64(talk.MostUnpacked(len(data))) {
			return false
		}
		if r.Rest = unpack(compressor, r.Rest, int(size)); len(r.Rest) != int(size) {
			return false
		}
	}
	switch op {
	case wiremessage.OpMsg:
		return f.sections(r)
	case opQuery:
		r.Bytes(4) // flags
		if !strings.HasSuffix(r.Terminated(), ".$cmd") {
			return false
		}
		r.Bytes(8) // how many documents to skip and to return
	case wiremessage.OpReply:
		r.Bytes(20) // flags, a cursor, and the place and number of its documents
	default:
		return false
	}
	f.body = readDocument(r)
	if inner, ok := f.body.get("$query").(document); ok {
		f.body = inner
	}
	return !r.Bad && len(f.body) > 0
}

// sections reads an OP_MSG. A sequence of documents becomes an array of the body, as it does for the server.
func (f *frame) sections(r *talk.Reader) bool {
	flags := wiremessage.MsgFlag(r.Little(4))
	if f.moreToCome = flags&wiremessage.MoreToCome != 0; flags&wiremessage.ChecksumPresent != 0 {
		r.Rest = r.Rest[:max(0, len(r.Rest)-4)]
	}
	var sequences document
	for len(r.Rest) > 0 {
		switch wiremessage.SectionType(r.Little(1)) {
		case wiremessage.SingleDocument:
			f.body = readDocument(r)
		case wiremessage.DocumentSequence:
			inner := &talk.Reader{Rest: r.Bytes(r.Little(4) - 4)}
			name, list := inner.Terminated(), array{}
			for len(inner.Rest) > 0 {
				list = append(list, readDocument(inner))
			}
			if sequences = append(sequences, element{name, list}); inner.Bad {
				return false
			}
		default:
			return false
		}
	}
	whole := !r.Bad && len(f.body) > 0
	f.body = append(f.body, sequences...)
	return whole
}

func readDocument(r *talk.Reader) document {
	raw, rest, ok := bsoncore.ReadDocument(r.Rest)
	if ok {
		r.Rest = rest
		if d, ok := parse(raw, 0); ok {
			return d
		}
	}
	r.Fail()
	return nil
}

// unpack returns what data of a known size was compressed from. After an error it returns nil.
func unpack(compressor wiremessage.CompressorID, data []byte, size int) (plain []byte) {
	var err error
	switch compressor {
	case wiremessage.CompressorNoOp:
		plain = data
	case wiremessage.CompressorSnappy:
		if n, _ := s2.DecodedLen(data); n == size {
			plain, err = s2.Decode(nil, data)
		}
	case wiremessage.CompressorZLib:
		var r io.Reader
		if r, err = zlib.NewReader(bytes.NewReader(data)); err == nil {
			plain, err = talk.Unpack(r, len(data))
		}
	case wiremessage.CompressorZstd:
		var r *zstd.Decoder
		limit := zstd.WithDecoderMaxMemory(64 << 20)
		r, err = zstd.NewReader(bytes.NewReader(data), zstd.WithDecoderConcurrency(1), limit)
		if err == nil {
			defer r.Close()
			plain, err = talk.Unpack(r, len(data))
		}
	}
	if err != nil {
		return nil
	}
	return plain
}
