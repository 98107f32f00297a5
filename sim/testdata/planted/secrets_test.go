package planted

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// TestSpillsSecrets puts secrets, which all begin with "covert", wherever a world can. The password of the
// setting has no name in any of these places.
func TestSpillsSecrets(t *testing.T) {
	sim.Config{Fresh: freshly, AllowLeaks: true}.Test(t, func(w *sim.World) {
		os.Setenv("DB_PASSWORD", "covert-setting")
		os.Setenv("ADMIN_PASSWORD", "orders")
		w.Node("api", func(_ context.Context, n *sim.Node) error {
			setting := os.Getenv("DB_PASSWORD")
			os.Setenv("MAIL_API_KEY", "covert-of-its-own")
			log.Println("serving orders with", setting, os.Getenv("MAIL_API_KEY"))
			log.Printf("%+v", struct{ User, ClientSecret string }{"ann", "covert-field"})
			log.Println("-----BEGIN PRIVATE KEY-----\ncovertAAAAAAAAAAAAAAAA\n-----END PRIVATE KEY-----")
			os.WriteFile("state", []byte(setting), 0o600)
			n.Expose(func() any { return []string{setting} })
			return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Encoding", "gzip")
				z, _ := gzip.NewWriterLevel(w, gzip.BestCompression)
				fmt.Fprintf(z, `{"accessToken":"covert-answer","echo":%q,"nextPageToken":"page-0002"}`, setting)
				z.Close()
			}))
		})
		time.Sleep(time.Second)
		r, err := http.Post("http://api/orders?apiKey=covert-query", "text/plain", strings.NewReader("covert-setting"))
		if err != nil {
			w.Fatal(err)
		}
		body, _ := io.ReadAll(r.Body)
		w.Fatalf("unexpected answer %s", body)
	})
}
