package replay

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
)

// serve announces the address of a page, and serves it to this machine until the command is interrupted.
func serve(ctx context.Context, page []byte, announce func(address string) error) error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return console.Environment(err)
	}
	server := &http.Server{Handler: servePage(page, l.Addr()), ReadHeaderTimeout: 10 * time.Second}
	defer server.Close()
	ended := make(chan error, 2)
	go func() { ended <- server.Serve(l) }()
	go func() { // it may wait for a browser, which waits for the page
		if err := announce(fmt.Sprintf("http://%s/", l.Addr())); err != nil {
			ended <- err
		}
	}()
	select {
	case err := <-ended:
		return console.Environment(err)
	case <-ctx.Done():
		return nil
	}
}

// servePage answers to the names of this machine alone. The name of a web site can lead here as well,
// and the site's scripts would then read the page: messages, files and logs of the run.
func servePage(page []byte, at net.Addr) http.Handler {
	_, port, _ := net.SplitHostPort(at.String())
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Host != at.String() && r.Host != "localhost:"+port:
			http.Error(w, "this page is for "+at.String()+" alone", http.StatusMisdirectedRequest)
		case r.URL.Path != "/":
			http.NotFound(w, r)
		default:
			w.Header().Set("Content-Type", "text/html; charset=utf-8")
			w.Header().Set("X-Content-Type-Options", "nosniff")
			w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
			_, _ = w.Write(page)
		}
	})
}
