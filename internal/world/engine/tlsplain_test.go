package engine

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/report/decode/traffic"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Requests are read through TLS, in both versions of TLS and of HTTP. That changes no hash.
func TestMessagesThroughTLS(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	certificate, err := x509.CreateCertificate(nil, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	body := strings.Repeat("order-18 ", 3000) // for several records
	var world *World
	run := recorded(t, true, func(w *World) {
		world = w
		w.Node("shop", func(context.Context, api.Node) error {
			l, err := net.Listen("tcp", ":443")
			if err != nil {
				return err
			}
			return (&http.Server{
				TLSConfig: &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}}},
				Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					got, _ := io.ReadAll(r.Body)
					fmt.Fprint(w, r.Proto, " ", len(got))
				}),
			}).ServeTLS(l, "", "")
		})
		w.Client(func(context.Context, api.Node) {
			time.Sleep(time.Second)
			for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
				for _, http2 := range []bool{false, true} {
					config := &tls.Config{InsecureSkipVerify: true, MaxVersion: version}
					client := http.Client{Transport: &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: http2}}
					answer, err := client.Post("https://ann:hunter2@shop/orders", "text/plain", strings.NewReader(body))
					if err != nil {
						w.Fatalf("%v", err)
					}
					_, _ = io.Copy(io.Discard, answer.Body)
					answer.Body.Close()
				}
			}
		})
		w.Run(10 * time.Second)
	})

	check := func(t *testing.T, run *trace.Run) {
		if traffic.Decode(run, reexec.Tool); run.Undecoded != "" {
			t.Fatal(run.Undecoded)
		}
		var got []string
		for _, m := range run.Messages {
			if m.Routine {
				continue
			}
			got = append(got, m.Text+" "+strings.Replace(m.Fields[len(m.Fields)-1].Value, body, "body", 1))
			if e := run.At(m.Arrived); e == nil || e.Node != m.To || m.Answer && run.Messages[m.Request].Arrived > m.First {
				t.Errorf("%s arrives with %v, or is sent before its request has", m.Text, e)
			}
		}
		want := []string{"POST /orders body", "200 OK HTTP/1.1 27000", "POST /orders body", "200 OK HTTP/2.0 27000"}
		if !slices.Equal(got, slices.Concat(want, want)) {
			t.Errorf("got %.100q; %s", got, run.Failure)
		}
		if all := fmt.Sprint(attached(run, trace.AttachedPlain), run.Messages); strings.Contains(all, "Basic ") {
			t.Error("the password shows")
		}
	}
	t.Run("both ends", func(t *testing.T) { check(t, run) })
	// The other end might be a real server, or a real client.
	for _, node := range []string{"shop", "client1"} {
		t.Run(node+" alone", func(t *testing.T) {
			run := world.log.Run(trace.Meta{})
			traffic.Uncover(run, slices.DeleteFunc(world.recorder.Plain(), func(p traffic.Plain) bool {
				return !strings.HasPrefix(p.Flow, "tcp "+node)
			}))
			check(t, run)
		})
	}
}
