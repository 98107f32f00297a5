//go:build ignore

package tls

import (
	"net"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() { runtime_simAddOffer("crypto/tls.simPlain", &simPlain) }

// simPlain, unless it is nil, is given the application data of each connection: before it is encrypted and
// sent, or when it has been received and decrypted.
var simPlain func(over net.Conn, sent bool, data []byte)
