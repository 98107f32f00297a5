// Package traffic reads the messages of a recorded run. It puts the packets of each connection
// together, and recognises the protocol. The program in internal/report/decode/wire decodes the
// bytes, and this package finds their events.
//
// A run that records all events attaches to each TCP packet its bytes and their offset in the stream.
// The patched crypto/tls hands over the plaintext that it encrypts and decrypts, and tls.go matches
// that to the packets by the sizes of their TLS records. No hash depends on these attachments.
//
// [Decode] recognises a protocol by the first bytes of the connection (recognise.go), and builds the
// decoder only if it knows one. It masks the secrets that the decoder has found and those of the
// world's settings, and reads structured log lines itself. A trace stores the decoded messages, so
// its readers need no decoder. Where the decoder is missing or gives up, the bytes become stars.
//
// Each protocol is a package of the decoder. It uses a client's library where that exports the
// format, as MongoDB's driver does for BSON. The parsers of MySQL and AMQP are Terrella's own,
// because their clients export none.
package traffic
