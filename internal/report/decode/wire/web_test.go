package main

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"net/http"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/encoding/protowire"
)

func check(err error) { must(0, err) }

func gzipped(data []byte) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	must(z.Write(data))
	check(z.Close())
	return b.Bytes()
}

// frames writes one side of HTTP/2.
type frames struct {
	*http2.Framer
	out, block bytes.Buffer
	encoder    *hpack.Encoder
}

func newFrames(preface string) *frames {
	f := new(frames)
	f.out.WriteString(preface)
	f.Framer, f.encoder = http2.NewFramer(&f.out, nil), hpack.NewEncoder(&f.block)
	check(f.WriteSettings())
	return f
}

// headers writes names and values, in two frames.
func (f *frames) headers(stream uint32, end bool, pairs string) {
	f.block.Reset()
	for w := strings.Fields(pairs); len(w) > 0; w = w[2:] {
		check(f.encoder.WriteField(hpack.HeaderField{Name: w[0], Value: w[1]}))
	}
	check(f.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, EndStream: end, BlockFragment: f.block.Next(1)}))
	check(f.WriteContinuation(stream, true, f.block.Bytes()))
}

func bytesField(number protowire.Number, data []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), data)
}

func grpcMessage(compressed byte, data []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{compressed}, uint32(len(data))), data...)
}

func webSamples() []sample {
	var client, server bytes.Buffer
	for _, method := range []string{"POST", "HEAD", "PUT"} {
		r := must(http.NewRequest(method, "http://shop/orders?n=1", nil))
		if method == "POST" {
			r.Body = io.NopCloser(strings.NewReader("order-18")) // in chunks, as its size is not known
		}
		check(r.Write(&client))
	}
	check((&http.Response{
		StatusCode: 201, ProtoMajor: 1, ProtoMinor: 1, ContentLength: -1, TransferEncoding: []string{"chunked"},
		Header: http.Header{"Content-Encoding": {"gzip"}},
		Body:   io.NopCloser(bytes.NewReader(gzipped([]byte("stored")))),
	}).Write(&server))
	server.Write(crlf("HTTP/1.1 404 Not Found\nContent-Length: 9\n\nHTTP/1.1 100 Continue\n\n" +
		"HTTP/1.1 200 OK\nContent-Length: 9\n\ncut"))

	asks, answers := newFrames(http2.ClientPreface), newFrames("")
	const call = ":method POST :path /shop.Orders/Watch content-type application/grpc grpc-encoding gzip"
	order := append(bytesField(2, bytesField(1, []byte("order-18"))), 3<<3, 7)
	asks.headers(1, false, ":method PUT :path /a")
	asks.headers(3, false, call)
	check(asks.WriteData(1, true, []byte("one")))
	check(asks.WriteData(3, false, grpcMessage(0, order)[:7]))
	check(asks.WriteData(3, true, grpcMessage(0, order)[7:]))
	asks.headers(5, true, call)
	check(asks.WriteRSTStream(3, http2.ErrCodeCancel))
	answers.headers(3, false, ":status 200 content-type application/grpc grpc-encoding gzip")
	check(answers.WriteData(3, false, append(grpcMessage(1, gzipped(order)), grpcMessage(0, []byte{8, 1})...)))
	answers.headers(3, true, "grpc-status 14 grpc-message going%20down")
	answers.headers(1, true, ":status 204")
	check(answers.WriteRSTStream(5, http2.ErrCodeRefusedStream))

	return []sample{{"http", "http", client.Bytes(), server.Bytes(), `
> POST | POST /orders?n=1 | order-18
< POST | 201 Created | stored
> HEAD | HEAD /orders?n=1
<! HEAD | 404 Not Found
> PUT | PUT /orders?n=1
< PUT | 200 OK (unfinished) | cut`,
	}, {"http2", "http2", asks.out.Bytes(), answers.out.Bytes(), `
> PUT | PUT /a | one
> shop.Orders/Watch | shop.Orders/Watch | 2:{1:"order-18"} 3:7
> shop.Orders/Watch | shop.Orders/Watch
< shop.Orders/Watch | OK | 2:{1:"order-18"} 3:7
< shop.Orders/Watch | OK | 1:1
<! shop.Orders/Watch | Unavailable: going down
< PUT | 204 No Content
<! shop.Orders/Watch | reset: REFUSED_STREAM`,
	}}
}
