// Package authority signs the certificates of the fakes of outside services. Its key is no secret, and only the
// processes of worlds trust it.
package authority

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

var (
	root = &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Terrella's worlds"},
		NotBefore: time.Date(1950, 1, 1, 0, 0, 0, 0, time.UTC), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign, SubjectKeyId: []byte{1},
	}
	// PEM is the authority's own certificate.
	PEM = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: sign(root, "")})
)

// A process may load its roots before the test adds a fake, so each has the authority from the start.
func init() {
	*patched.Func("crypto/x509.simTrusted", new(func() []byte)) = func() []byte { return PEM }
}

// A Certificate identifies one host.
type Certificate struct {
	host string
	der  []byte
}

// Certify returns the certificate of a host.
func Certify(host string) *Certificate {
	c := &Certificate{host: host}
	kernel.Unmarked(0, func() {
		c.der = sign(&x509.Certificate{
			SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: host}, DNSNames: []string{host},
			NotBefore: root.NotBefore, NotAfter: root.NotAfter,
			KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		}, host)
	})
	return c
}

// ServerConfig returns a new configuration for a server that presents the certificate.
func (c *Certificate) ServerConfig() *tls.Config {
	own := tls.Certificate{Certificate: [][]byte{c.der}, PrivateKey: keyOf(c.host)}
	return &tls.Config{Certificates: []tls.Certificate{own}}
}

// keyOf returns the key of a host, or with "" the key of the authority. Signatures of Ed25519 are the same each time.
func keyOf(host string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(host))
	return ed25519.NewKeyFromSeed(seed[:])
}

// sign returns a certificate for the key of a host. It returns nil if the name can't be written in one.
func sign(c *x509.Certificate, host string) []byte {
	der, _ := x509.CreateCertificate(nil, c, root, keyOf(host).Public(), keyOf(""))
	return der
}
