//go:build linux

package system

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"time"
)

var secure = []program{
	httpsGet, http2Get, httpsUntrusted, http2Streams, http2Unencrypted, tlsByHand, tlsMutual,
	tlsToPlainServer, tlsClosed, certificatesFromFiles, tlsExpired, tlsWrongName, tlsDeadline,
	http2Shutdown,
}

func secureServer(http2 bool, h http.HandlerFunc) *httptest.Server {
	s := httptest.NewUnstartedServer(h)
	s.EnableHTTP2 = http2
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	return s
}

func protocol(w http.ResponseWriter, r *http.Request) {
	fmt.Fprint(w, r.Proto, " ", r.TLS != nil && r.TLS.HandshakeComplete)
}

func httpsGet(out io.Writer) {
	s := secureServer(false, protocol)
	defer s.Close()
	fmt.Fprintln(out, body(s.Client().Get(s.URL)))
	r := must(s.Client().Get(s.URL))
	defer r.Body.Close()
	fmt.Fprintln(out, tls.VersionName(r.TLS.Version), r.TLS.NegotiatedProtocol,
		len(r.TLS.PeerCertificates))
}

func http2Get(out io.Writer) {
	s := secureServer(true, protocol)
	defer s.Close()
	for range 3 {
		fmt.Fprintln(out, body(s.Client().Get(s.URL)))
	}
}

func httpsUntrusted(out io.Writer) {
	s := secureServer(false, protocol)
	defer s.Close()
	_, err := (&http.Client{Transport: &http.Transport{}}).Get(s.URL)
	var unknown x509.UnknownAuthorityError
	fmt.Fprintln(out, errors.As(err, &unknown))
	_, err = http.Get("http" + s.URL[len("https"):])
	report(out, "without encryption", err)
}

func http2Streams(out io.Writer) {
	s := secureServer(true, func(w http.ResponseWriter, r *http.Request) {
		n, err := io.Copy(w, r.Body)
		w.Header().Set(http.TrailerPrefix+"Copied", fmt.Sprint(n, err))
	})
	defer s.Close()
	answers := make(chan string)
	for i := range 20 {
		go func() {
			r := must(s.Client().Post(s.URL, "text/plain", bytes.NewReader(make([]byte, i*10_000))))
			n := must(io.Copy(io.Discard, r.Body))
			answers <- fmt.Sprint(r.Proto, n == int64(i*10_000), r.Trailer.Get("Copied") == fmt.Sprint(n,
				nil))
		}()
	}
	for range 20 {
		fmt.Fprintln(out, <-answers)
	}
}

func http2Unencrypted(out io.Writer) {
	s := httptest.NewUnstartedServer(http.HandlerFunc(protocol))
	s.Config.Protocols = new(http.Protocols)
	s.Config.Protocols.SetUnencryptedHTTP2(true)
	s.Config.Protocols.SetHTTP1(true)
	s.Start()
	defer s.Close()
	t := &http.Transport{Protocols: new(http.Protocols)}
	t.Protocols.SetUnencryptedHTTP2(true)
	c := http.Client{Transport: t}
	fmt.Fprintln(out, body(c.Get(s.URL)))
	fmt.Fprintln(out, body(http.Get(s.URL)))
}

func http2Shutdown(out io.Writer) {
	begun := make(chan bool)
	s := secureServer(true, func(w http.ResponseWriter, r *http.Request) {
		begun <- true
		<-r.Context().Done()
	})
	go func() {
		<-begun
		s.CloseClientConnections()
	}()
	_, err := s.Client().Post(s.URL, "text/plain", bytes.NewReader([]byte("x")))
	fmt.Fprintln(out, err != nil)
	s.Close()
}

// certificate makes a certificate that signs itself.
func certificate(name string, until time.Time) (cert tls.Certificate, pool *x509.CertPool) {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, DNSNames: []string{name},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotBefore: time.Now().Add(-48 * time.Hour),
		NotAfter: until, IsCA: true, BasicConstraintsValid: true,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der := must(x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key))
	pool = x509.NewCertPool()
	pool.AddCert(must(x509.ParseCertificate(der)))
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, pool
}

func tomorrow() time.Time { return time.Now().Add(24 * time.Hour) }

// tlsListen serves an echo on TLS, and returns its address.
func tlsListen(config *tls.Config) string {
	l := must(tls.Listen("tcp", "127.0.0.1:0", config))
	go func() {
		for {
			c := must(l.Accept())
			go func() {
				defer c.Close()
				io.Copy(c, c)
			}()
		}
	}()
	return l.Addr().String()
}

func tlsByHand(out io.Writer) {
	cert, pool := certificate("server.test", tomorrow())
	address := tlsListen(&tls.Config{Certificates: []tls.Certificate{cert}})
	c, err := tls.Dial("tcp", address, &tls.Config{RootCAs: pool, ServerName: "server.test"})
	report(out, "dial", err)
	must(c.Write([]byte("hello")))
	check(c.CloseWrite())
	data, err := io.ReadAll(c)
	report(out, string(data), err)
	fmt.Fprintln(out, c.ConnectionState().PeerCertificates[0].Subject)
	report(out, "close", c.Close())
}

func tlsMutual(out io.Writer) {
	cert, pool := certificate("node.test", tomorrow())
	address := tlsListen(&tls.Config{Certificates: []tls.Certificate{cert}, ClientCAs: pool,
		ClientAuth: tls.RequireAndVerifyClientCert})
	config := &tls.Config{RootCAs: pool, Certificates: []tls.Certificate{cert}}
	c := must(tls.Dial("tcp", address, config))
	must(c.Write([]byte("x")))
	n, err := c.Read(make([]byte, 1))
	report(out, fmt.Sprint("with a certificate ", n), err)
	check(c.Close())
	config.Certificates = nil
	c = must(tls.Dial("tcp", address, config))
	_, err = c.Read(make([]byte, 1))
	report(out, "without", err)
}

func tlsToPlainServer(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	go func() {
		c := must(l.Accept())
		must(c.Read(make([]byte, 2000)))
		must(c.Write([]byte("what do you want?")))
	}()
	_, err := tls.Dial("tcp", l.Addr().String(), &tls.Config{InsecureSkipVerify: true})
	report(out, "dial", err)
	_, err = tls.Dial("tcp", closedPort(), &tls.Config{InsecureSkipVerify: true})
	report(out, "refused", err)
}

func tlsClosed(out io.Writer) {
	cert, pool := certificate("a.test", tomorrow())
	l := must(tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{cert}}))
	go func() {
		c := must(l.Accept()).(*tls.Conn)
		check(c.Handshake())
		must(c.Write([]byte("part")))
		check(c.NetConn().Close()) // without telling the other end
	}()
	c := must(tls.Dial("tcp", l.Addr().String(), &tls.Config{RootCAs: pool}))
	data, err := io.ReadAll(c)
	report(out, string(data), err)
	check(c.Close())
	_, err = c.Write([]byte("x"))
	report(out, "write", err)
}

func certificatesFromFiles(out io.Writer) {
	cert, _ := certificate("file.test", tomorrow())
	key := must(x509.MarshalPKCS8PrivateKey(cert.PrivateKey))
	certPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Certificate[0]})
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
	check(os.WriteFile("tls.crt", certPEM, 0o644))
	check(os.WriteFile("tls.key", keyPEM, 0o600))
	loaded, err := tls.LoadX509KeyPair("tls.crt", "tls.key")
	report(out, loaded.Leaf.Subject.CommonName, err)
	_, err = tls.LoadX509KeyPair("tls.crt", "missing.key")
	report(out, "no key", err)
	// A process reads the roots that it trusts from the file that the environment names.
	check(os.Setenv("SSL_CERT_FILE", "tls.crt"))
	check(os.Setenv("SSL_CERT_DIR", "none"))
	address := tlsListen(&tls.Config{Certificates: []tls.Certificate{loaded}})
	c, err := tls.Dial("tcp", address, nil)
	report(out, "dial", err)
	check(c.Close())
}

func tlsExpired(out io.Writer) {
	cert, pool := certificate("old.test", time.Now().Add(-time.Hour))
	address := tlsListen(&tls.Config{Certificates: []tls.Certificate{cert}})
	_, err := tls.Dial("tcp", address, &tls.Config{RootCAs: pool})
	var invalid x509.CertificateInvalidError
	fmt.Fprintln(out, errors.As(err, &invalid), invalid.Reason == x509.Expired)
}

func tlsWrongName(out io.Writer) {
	cert, pool := certificate("right.test", tomorrow())
	address := tlsListen(&tls.Config{Certificates: []tls.Certificate{cert}})
	_, err := tls.Dial("tcp", address, &tls.Config{RootCAs: pool, ServerName: "wrong.test"})
	report(out, "dial", err)
}

func tlsDeadline(out io.Writer) {
	cert, pool := certificate("slow.test", tomorrow())
	address := tlsListen(&tls.Config{Certificates: []tls.Certificate{cert}})
	c := must(tls.Dial("tcp", address, &tls.Config{RootCAs: pool}))
	check(c.SetReadDeadline(time.Now().Add(20 * time.Millisecond)))
	_, err := c.Read(make([]byte, 1))
	report(out, "read", err)
	check(c.SetReadDeadline(time.Time{}))
	must(c.Write([]byte("x")))
	n, err := c.Read(make([]byte, 1))
	report(out, fmt.Sprint("afterwards ", n), err)
	check(c.Close())
	silent := must(net.Listen("tcp", "127.0.0.1:0"))
	defer silent.Close()
	d := net.Dialer{Timeout: 50 * time.Millisecond}
	_, err = tls.DialWithDialer(&d, "tcp", silent.Addr().String(), nil)
	fmt.Fprintln(out, "no handshake:", os.IsTimeout(err) || errors.Is(err, os.ErrDeadlineExceeded))
}
