package main

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"math/big"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// Generating a key would cost each world a large part of a second. This one is no secret, and only the programs of
// worlds trust it.
var primes = [2]string{
	"e0e8e6c3ae652e191227364385e56e77d016a065592e396fb41a807aad23d4c8106a35f3b3aa7432f47733972a064b701d7256ef336795b4" +
		"9198659875df76db55c30b49ca055b6ad4a7d06d248452a0786ddccca1a989df853164f886d72f2b52b59895483b6ac51fb37f1139c9baae" +
		"277c62d5739e63863bb204541d951bb7",
	"f14b41fc7626cfa1ffcb41d77eaf823a8ddf930708338071e8e7d7e5e0cd2a4e7c689f1cb72b8fb21cbe3f7182b0849df130d9f57ab6f9d7" +
		"aa9faafa6090334b9bb18e66b60ffb2a3d9df8ba58e81df20641fe2e268dd34458a7ca3a9656b748ff045dbc1369b582817ecd7bdfc3bfb2" +
		"8f40853a0ecca2663149bb8e4f22af75",
}

// A signingKey is an op.SigningKey.
type signingKey struct{ private *rsa.PrivateKey }

func newSigningKey() signingKey {
	const exponent = 65537
	p, _ := new(big.Int).SetString(primes[0], 16)
	q, _ := new(big.Int).SetString(primes[1], 16)
	one := big.NewInt(1)
	totient := new(big.Int).Mul(new(big.Int).Sub(p, one), new(big.Int).Sub(q, one))
	key := &rsa.PrivateKey{
		PublicKey: rsa.PublicKey{N: new(big.Int).Mul(p, q), E: exponent},
		D:         new(big.Int).ModInverse(big.NewInt(exponent), totient),
		Primes:    []*big.Int{p, q},
	}
	key.Precompute()
	return signingKey{key}
}

func (signingKey) ID() string                                  { return "terrella" }
func (signingKey) SignatureAlgorithm() jose.SignatureAlgorithm { return jose.RS256 }
func (k signingKey) Key() any                                  { return k.private }

// certificate returns a self-signed certificate for the key, which is valid on any date that a world may have.
func (k signingKey) certificate() (*x509.Certificate, error) {
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1),
		Subject:      pkix.Name{CommonName: k.ID()},
		NotBefore:    time.Unix(0, 0),
		NotAfter:     time.Date(9999, time.December, 31, 0, 0, 0, 0, time.UTC),
		KeyUsage:     x509.KeyUsageDigitalSignature,
	}
	encoded, err := x509.CreateCertificate(rand.Reader, template, template, k.private.Public(), k.private)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(encoded)
}

// A publicKey is an op.Key.
type publicKey struct{ signingKey }

func (k publicKey) Algorithm() jose.SignatureAlgorithm { return k.SignatureAlgorithm() }
func (publicKey) Use() string                          { return "sig" }
func (k publicKey) Key() any                           { return &k.private.PublicKey }
