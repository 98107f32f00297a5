package fleet

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nkeys"
)

// certificates writes ca.pem, and NAME.pem with NAME.key for each name, signed by that authority.
func certificates(t *testing.T, dir string, names ...string) {
	t.Helper()
	var ca *x509.Certificate
	var caKey *ecdsa.PrivateKey
	for i, name := range append([]string{"ca"}, names...) {
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		c := &x509.Certificate{SerialNumber: big.NewInt(int64(i + 1)), Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(time.Hour),
			IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: i == 0, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign}
		if i == 0 {
			ca, caKey = c, key
		}
		signed, err := x509.CreateCertificate(rand.Reader, c, ca, key.Public(), caKey)
		if err != nil {
			t.Fatal(err)
		}
		private, err := x509.MarshalECPrivateKey(key)
		if err != nil {
			t.Fatal(err)
		}
		for end, block := range map[string]*pem.Block{".pem": {Type: "CERTIFICATE", Bytes: signed}, ".key": {Type: "EC PRIVATE KEY", Bytes: private}} {
			if err := os.WriteFile(filepath.Join(dir, name+end), pem.EncodeToMemory(block), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// startServer starts a server, and returns its address.
func startServer(t *testing.T, o *server.Options) string {
	t.Helper()
	o.Host, o.Port, o.NoSigs, o.NoLog = "127.0.0.1", server.RANDOM_PORT, true, true
	s, err := server.NewServer(o)
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(30 * time.Second) {
		t.Fatal("the server is not ready")
	}
	return s.Addr().String()
}

// The configuration that the documentation recommends lets in those who have a certificate and a
// password, and nobody else.
func TestRecommendedServer(t *testing.T) {
	doc, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, config, ok := strings.Cut(string(doc), "```nats\n")
	config, _, ended := strings.Cut(config, "```")
	if !ok || !ended {
		t.Fatal("there is no configuration of a server in nats/README.md")
	}
	dir := t.TempDir()
	certificates(t, dir, "server", "client")
	t.Setenv("CI_PASSWORD", "p/ss%w?rd")
	t.Setenv("OTHER_PASSWORD", "other")
	file := filepath.Join(dir, "nats.conf")
	config = strings.NewReplacer("/etc/nats", dir, "/var/lib/nats", filepath.Join(dir, "data")).Replace(config)
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	options, err := server.ProcessConfigFile(file)
	if err != nil {
		t.Fatal(err)
	}
	address := startServer(t, options)

	var f *Fleet
	for _, test := range []struct{ url, user, password, ca, client, want string }{
		{"tls://" + address, "ci", "p/ss%w?rd", "ca", "client", ""},
		{"tls://ci:p%2Fss%25w%3Frd@" + address, "", "", "ca", "client", ""},
		{"tls://" + address, "ci", "guess", "ca", "client", "Authorization Violation"},
		{"tls://" + address, "", "", "ca", "client", "Authorization Violation"},
		{"tls://" + address, "ci", "p/ss%w?rd", "ca", "", "certificate"},
		{"tls://" + address, "ci", "p/ss%w?rd", "client", "client", "certificate signed by unknown authority"},
		{"tls://ci:p/ss%w?rd@" + address, "", "", "ca", "client", "can't be read"},
		{"tls://" + address, "ci", "p/ss%w?rd", "none", "client", "none.pem"},
	} {
		t.Setenv("NATS_USER", test.user)
		t.Setenv("NATS_PASSWORD", test.password)
		t.Setenv("NATS_CA", filepath.Join(dir, test.ca+".pem"))
		t.Setenv("NATS_CERT", "")
		if test.client != "" {
			t.Setenv("NATS_CERT", filepath.Join(dir, test.client+".pem"))
			t.Setenv("NATS_KEY", filepath.Join(dir, test.client+".key"))
		}
		g, err := Open(t.Context(), Config{URL: test.url, Name: "night", Patience: 200 * time.Millisecond})
		if err == nil {
			f = g
			defer g.Close()
		}
		if (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: %v", test, err)
		}
		if err != nil && strings.Contains(err.Error(), "ss%") {
			t.Errorf("the password is in an error: %v", err)
		}
	}
	if f == nil {
		t.Fatal("nobody is let in")
	}
	if c, err := f.Lease(t.Context(), target, 4); err != nil || c == nil {
		t.Errorf("%v, %v", c, err)
	}
}

// Servers whose accounts an operator signs take credentials files.
func TestCredentialsFile(t *testing.T) {
	keys := func(create func() (nkeys.KeyPair, error)) (nkeys.KeyPair, string) {
		t.Helper()
		pair, err := create()
		if err != nil {
			t.Fatal(err)
		}
		public, err := pair.PublicKey()
		if err != nil {
			t.Fatal(err)
		}
		return pair, public
	}
	must := func(text string, err error) string {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	operator, operatorID := keys(nkeys.CreateOperator)
	account, accountID := keys(nkeys.CreateAccount)
	_, systemID := keys(nkeys.CreateAccount)
	user, userID := keys(nkeys.CreateUser)

	system, campaigns, known := jwt.NewAccountClaims(systemID), jwt.NewAccountClaims(accountID), &server.MemAccResolver{}
	campaigns.Limits.JetStreamLimits = jwt.JetStreamLimits{DiskStorage: -1, MemoryStorage: -1, Streams: -1, Consumer: -1}
	for _, c := range []*jwt.AccountClaims{system, campaigns} {
		if err := known.Store(c.Subject, must(c.Encode(operator))); err != nil {
			t.Fatal(err)
		}
	}
	claims, err := jwt.DecodeOperatorClaims(must(jwt.NewOperatorClaims(operatorID).Encode(operator)))
	if err != nil {
		t.Fatal(err)
	}
	url := "nats://" + startServer(t, &server.Options{JetStream: true, StoreDir: t.TempDir(), SystemAccount: systemID,
		TrustedOperators: []*jwt.OperatorClaims{claims}, AccountResolver: known})

	seed, err := user.Seed()
	if err != nil {
		t.Fatal(err)
	}
	creds, err := jwt.FormatUserConfig(must(jwt.NewUserClaims(userID).Encode(account)), seed)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "ci.creds")
	if err := os.WriteFile(file, creds, 0o600); err != nil {
		t.Fatal(err)
	}
	c := Config{URL: url, Name: "night", Patience: 200 * time.Millisecond}
	if _, err := Open(t.Context(), c); err == nil || !strings.Contains(err.Error(), "Authorization Violation") {
		t.Errorf("without the file: %v", err)
	}
	t.Setenv("NATS_CREDS", file)
	f, err := Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if c, err := f.Lease(t.Context(), target, 4); err != nil || c == nil {
		t.Errorf("%v, %v", c, err)
	}
}

// Whoever starts a server with a token has a server that wants it.
func TestToken(t *testing.T) {
	t.Setenv("NATS_USER", "token")
	s, err := StartServer(t.TempDir(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c := Config{URL: s.URL(), Name: "night", Patience: 200 * time.Millisecond}
	t.Setenv("NATS_CA", "/none") // for another server
	c.Own = true
	f, err := Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	f.Close()
	t.Setenv("NATS_USER", "guess")
	if _, err := Open(t.Context(), c); err == nil || !strings.Contains(err.Error(), "Authorization Violation") {
		t.Errorf("with another token: %v", err)
	}
}
