package services

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/kernel/patched"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/internal/control"
	"github.com/terrella-go/terrella/sim/services/internal/provider"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// API adds a node that plays somebody else's service, and returns when that listens. The address is a URL without a
// path, such as "https://api.payments.example". The node has the name of the host, and faults reach it like any
// other. All nodes trust its certificate, and so does the test's function.
//
// A crash may stop the handler at any point. What it keeps in the test's variables outlives the crash. To
// rule crashes out, call [sim.Node.MarkExternal].
func API(w *sim.World, address string, handler http.Handler) *sim.Node {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" ||
		u.User != nil || u.RequestURI() != "/" || u.Fragment != "" {
		w.Fatalf(`services: the address of an API is %q; want one such as "https://api.payments.example"`, address)
	}
	if handler == nil {
		w.Fatalf("services: the API at %s has no handler", address)
	}
	var certificate []byte
	if u.Scheme == "https" {
		kernel.Unmarked(0, func() { certificate = certify(u.Hostname()) })
		control.OfWorld(w).Trust(authorityPEM)
	}
	port := u.Port()
	if port == "" {
		port = u.Scheme
	}
	journal := &provider.Journal{Host: u.Hostname(), Handler: handler}
	listens := server.NewEvent()
	n := w.Node(u.Hostname(), func(ctx context.Context, _ *sim.Node) error {
		l, err := net.Listen("tcp", ":"+port)
		if err != nil {
			return err
		}
		listens.Occur()
		web := &http.Server{Handler: journal}
		defer context.AfterFunc(ctx, func() { web.Close() })()
		if certificate == nil {
			return web.Serve(l)
		}
		own := tls.Certificate{Certificate: [][]byte{certificate}, PrivateKey: keyOf(u.Hostname())}
		web.TLSConfig = &tls.Config{Certificates: []tls.Certificate{own}}
		return web.ServeTLS(l, "", "")
	})
	control.OfNode(n).SetStorage(control.Storage{Outside: true, Open: func(any, bool) control.Store { return journal }})
	if !listens.Await() {
		w.Fatalf("services: the API at %s does not listen after %v", address, server.Patience)
	}
	return n
}

// The authority signs the certificates of APIs. Its key is no secret, and only processes of worlds trust it.
var (
	authority = &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Terrella's worlds"},
		NotBefore: time.Date(1950, 1, 1, 0, 0, 0, 0, time.UTC), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign, SubjectKeyId: []byte{1},
	}
	authorityPEM = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: sign(authority, "")})
)

// A process may load its roots before the test adds an API, so each has the authority from the start.
func init() {
	*patched.Func("crypto/x509.simTrusted", new(func() []byte)) = func() []byte { return authorityPEM }
}

// keyOf returns the key of a host, or with "" that of the authority. Signatures of Ed25519 are the same each time.
func keyOf(host string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(host))
	return ed25519.NewKeyFromSeed(seed[:])
}

func certify(host string) []byte {
	return sign(&x509.Certificate{
		SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: host}, DNSNames: []string{host},
		NotBefore: authority.NotBefore, NotAfter: authority.NotAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}, host)
}

// sign returns a certificate for the key of a host. It returns nil if the name can't be written in one.
func sign(c *x509.Certificate, host string) []byte {
	der, _ := x509.CreateCertificate(nil, c, authority, keyOf(host).Public(), keyOf(""))
	return der
}
