//go:build linux

package system

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"mime/multipart"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

var web = []program{
	httpGet, httpRefused, httpKeepsConn, httpUnixSocket, httpTimeout, httpCancelled, httpShutdown,
	httpFiles, httpRange, httpUpload, httpStream, httpHijack, httpRedirects, httpCookies,
	httpProxy, httpTrailers, httpContinue, httpServerTimeout, httpTooLarge, httpPanic,
	httpServerClosed, httpConnStates, httpSlowBody, httpPortInUse, httpRawRequest, httpHeaders,
}

// serve starts a server for a handler.
func serve(h http.HandlerFunc) *httptest.Server {
	s := httptest.NewServer(h)
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	return s
}

// body reads a response to its end.
func body(r *http.Response, err error) string {
	if err != nil {
		return fmt.Sprintf("%v (%T)", err, err)
	}
	defer r.Body.Close()
	data, err := io.ReadAll(r.Body)
	return fmt.Sprint(r.Status, " ", strings.TrimSpace(string(data)), " ", err)
}

func httpGet(out io.Writer) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /hello/{name}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "hello %s from %s", r.PathValue("name"), r.Proto)
	})
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	go http.Serve(l, mux)
	address := "http://" + l.Addr().String()
	fmt.Fprintln(out, body(http.Get(address+"/hello/you")))
	fmt.Fprintln(out, body(http.Get(address+"/nothing")))
	fmt.Fprintln(out, body(http.Post(address+"/hello/you", "text/plain", nil)))
}

func httpRefused(out io.Writer) {
	_, err := http.Get("http://" + closedPort() + "/path")
	report(out, "get", err)
	_, err = http.Get("http://127.0.0.1:port/")
	report(out, "bad port", err)
	_, err = http.Get("gopher://127.0.0.1/")
	report(out, "scheme", err)
	_, err = http.Get("http://")
	report(out, "no host", err)
}

func httpKeepsConn(out io.Writer) {
	var conns atomic.Int32
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, "x")
	}))
	s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			conns.Add(1)
		}
	}
	s.Start()
	defer s.Close()
	for range 5 {
		body(s.Client().Get(s.URL))
	}
	fmt.Fprintln(out, conns.Load())
	s.CloseClientConnections()
	settle()
	fmt.Fprintln(out, body(s.Client().Get(s.URL)), conns.Load())
}

func httpUnixSocket(out io.Writer) {
	l := must(net.Listen("unix", "api.sock"))
	go http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "%s %s %q", r.Host, r.URL.Path, r.RemoteAddr)
	}))
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", "api.sock")
	}
	c := http.Client{Transport: &http.Transport{DialContext: dial}}
	fmt.Fprintln(out, body(c.Get("http://docker/v1/info")))
	check(l.Close())
	c.CloseIdleConnections()
	fmt.Fprintln(out, body(c.Get("http://docker/v1/info")))
}

func httpTimeout(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	defer s.Close()
	c := s.Client()
	c.Timeout = 50 * time.Millisecond
	_, err := c.Get(s.URL)
	// The text depends on which of two timers is first.
	var e *url.Error
	fmt.Fprintln(out, errors.As(err, &e), e.Timeout(), errors.Is(err, context.DeadlineExceeded))
}

func httpCancelled(out io.Writer) {
	gone := make(chan error, 1)
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		<-r.Context().Done()
		gone <- r.Context().Err()
	})
	defer s.Close()
	ctx, cancel := context.WithCancel(context.Background())
	time.AfterFunc(30*time.Millisecond, cancel)
	r := must(http.NewRequestWithContext(ctx, "GET", s.URL, nil))
	_, err := s.Client().Do(r)
	report(out, "get", err)
	report(out, "the server sees it", <-gone)
}

func httpShutdown(out io.Writer) {
	begun := make(chan bool)
	s := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		begun <- true
		time.Sleep(50 * time.Millisecond)
		fmt.Fprint(w, "finished")
	})}
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	served := make(chan error)
	go func() { served <- s.Serve(l) }()
	answer := make(chan string)
	go func() { answer <- body(http.Get("http://" + l.Addr().String())) }()
	<-begun
	report(out, "shutdown", s.Shutdown(context.Background()))
	report(out, "serve", <-served)
	fmt.Fprintln(out, <-answer)
	_, err := http.Get("http://" + l.Addr().String())
	report(out, "get", err)
}

func httpServerClosed(out io.Writer) {
	s := &http.Server{Addr: "127.0.0.1:0"}
	report(out, "close", s.Close())
	report(out, "listen", s.ListenAndServe())
	s = &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		<-r.Context().Done()
	})}
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	go s.Serve(l)
	time.AfterFunc(50*time.Millisecond, func() { s.Close() })
	_, err := http.Post("http://"+l.Addr().String(), "text/plain", strings.NewReader("x"))
	report(out, "post", err)
}

func httpFiles(out io.Writer) {
	check(os.MkdirAll("www/sub", 0o755))
	check(os.WriteFile("www/a.txt", []byte("text"), 0o644))
	check(os.WriteFile("www/sub/index.html", []byte("<p>index"), 0o644))
	check(os.Chtimes("www/a.txt", time.Time{}, time.Unix(1e9, 0)))
	s := httptest.NewServer(http.FileServer(http.Dir("www")))
	defer s.Close()
	for _, path := range []string{"/a.txt", "/", "/sub/", "/sub", "/none", "/../secret", "/a.txt/"} {
		r, err := s.Client().Get(s.URL + path)
		fmt.Fprintln(out, path, body(r, err))
		fmt.Fprintln(out, r.Header.Get("Content-Type"), r.ContentLength)
	}
	r := must(http.NewRequest("GET", s.URL+"/a.txt", nil))
	r.Header.Set("If-Modified-Since", time.Unix(1e9, 0).UTC().Format(http.TimeFormat))
	fmt.Fprintln(out, body(s.Client().Do(r)))
}

func httpRange(out io.Writer) {
	check(os.WriteFile("big", bytes.Repeat([]byte("0123456789"), 100_000), 0o644))
	s := serve(func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, "big") })
	defer s.Close()
	for _, part := range []string{"bytes=5-14", "bytes=-3", "bytes=999995-", "bytes=2000000-"} {
		r := must(http.NewRequest("GET", s.URL, nil))
		r.Header.Set("Range", part)
		response, err := s.Client().Do(r)
		fmt.Fprintln(out, body(response, err), response.Header.Get("Content-Range"))
	}
	response := must(s.Client().Get(s.URL))
	n, err := io.Copy(io.Discard, response.Body)
	report(out, fmt.Sprint(n), err)
}

func httpUpload(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		check(r.ParseMultipartForm(1000)) // the rest goes to a temporary file
		f, header := must2(r.FormFile("file"))
		n, err := io.Copy(io.Discard, f)
		_, onDisk := f.(*os.File)
		fmt.Fprintln(w, header.Filename, n, err, onDisk, r.FormValue("key"))
		check(r.MultipartForm.RemoveAll())
	})
	defer s.Close()
	var b bytes.Buffer
	m := multipart.NewWriter(&b)
	check(m.WriteField("key", "value"))
	must(must(m.CreateFormFile("file", "a.bin")).Write(make([]byte, 1<<20)))
	check(m.Close())
	fmt.Fprintln(out, body(s.Client().Post(s.URL, m.FormDataContentType(), &b)))
}

func httpStream(out io.Writer) {
	next := make(chan string)
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		for text := range next {
			fmt.Fprintln(w, text)
			w.(http.Flusher).Flush()
		}
	})
	defer s.Close()
	go func() { next <- "first" }()
	r := must(s.Client().Get(s.URL))
	lines := bufio.NewReader(r.Body)
	for _, text := range []string{"second", "third", ""} {
		fmt.Fprint(out, must(lines.ReadString('\n')))
		if text != "" {
			next <- text
		}
	}
	close(next)
	_, err := lines.ReadString('\n')
	report(out, fmt.Sprint(r.TransferEncoding, r.ContentLength), err)
}

func httpHijack(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		c, buffered := must2(w.(http.Hijacker).Hijack())
		defer c.Close()
		must(buffered.WriteString("HTTP/1.1 101 Switching Protocols\r\n" +
			"Connection: Upgrade\r\nUpgrade: echo\r\n\r\n"))
		check(buffered.Flush())
		line := must(buffered.ReadString('\n'))
		must(c.Write([]byte("you said " + line)))
	})
	defer s.Close()
	r := must(http.NewRequest("GET", s.URL, nil))
	r.Header.Set("Connection", "Upgrade")
	r.Header.Set("Upgrade", "echo")
	response := must(s.Client().Do(r))
	both := response.Body.(io.ReadWriteCloser)
	must(both.Write([]byte("hello\n")))
	data, err := io.ReadAll(both)
	report(out, fmt.Sprintf("%s %q", response.Status, data), err)
	check(both.Close())
}

func httpRedirects(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/loop" {
			http.Redirect(w, r, "/loop", http.StatusFound)
		} else if r.URL.Path != "/end" {
			http.Redirect(w, r, "/end", http.StatusSeeOther)
		}
		fmt.Fprint(w, r.Method, r.URL.Path)
	})
	defer s.Close()
	fmt.Fprintln(out, body(s.Client().Post(s.URL+"/start", "text/plain", strings.NewReader("x"))))
	_, err := s.Client().Get(s.URL + "/loop")
	report(out, "loop", err)
}

func httpCookies(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "session", Value: "s1", HttpOnly: true})
		fmt.Fprint(w, r.Cookies())
	})
	defer s.Close()
	c := http.Client{Jar: must(cookiejar.New(nil))}
	fmt.Fprintln(out, body(c.Get(s.URL)))
	fmt.Fprintln(out, body(c.Get(s.URL)))
}

func httpProxy(out io.Writer) {
	back := serve(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.URL.Path, " for ", r.Header.Get("X-Forwarded-For"))
	})
	target := must(url.Parse(back.URL + "/base"))
	front := httptest.NewServer(httputil.NewSingleHostReverseProxy(target))
	defer front.Close()
	fmt.Fprintln(out, body(front.Client().Get(front.URL+"/x")))
	back.Close()
	log.SetOutput(io.Discard)
	fmt.Fprintln(out, body(front.Client().Get(front.URL+"/x")))
}

func httpTrailers(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Trailer", "Sum")
		fmt.Fprint(w, "data")
		w.Header().Set("Sum", "42")
	})
	defer s.Close()
	r := must(s.Client().Get(s.URL))
	fmt.Fprintln(out, body(r, nil), r.Trailer)
}

func httpContinue(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/no" {
			http.Error(w, "too big", http.StatusRequestEntityTooLarge)
			return
		}
		n, err := io.Copy(io.Discard, r.Body)
		fmt.Fprint(w, n, err)
	})
	defer s.Close()
	c := http.Client{Transport: &http.Transport{ExpectContinueTimeout: time.Minute}}
	for _, path := range []string{"/yes", "/no"} {
		r := must(http.NewRequest("PUT", s.URL+path, strings.NewReader("body")))
		r.Header.Set("Expect", "100-continue")
		fmt.Fprintln(out, body(c.Do(r)))
	}
}

func httpServerTimeout(out io.Writer) {
	s := httptest.NewUnstartedServer(nil)
	s.Config.ReadHeaderTimeout = 50 * time.Millisecond
	s.Start()
	defer s.Close()
	c := must(net.Dial("tcp", s.Listener.Addr().String()))
	defer c.Close()
	must(c.Write([]byte("GET / HTTP/1.1\r\n")))
	data, err := io.ReadAll(c)
	report(out, fmt.Sprintf("%q", data), err)
}

func httpTooLarge(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		_, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 10))
		fmt.Fprintf(w, "%v %T", err, err)
	})
	defer s.Close()
	fmt.Fprintln(out, body(s.Client().Post(s.URL, "text/plain", strings.NewReader("0123456789"))))
	fmt.Fprintln(out, body(s.Client().Post(s.URL, "text/plain", strings.NewReader("01234567890"))))
}

func httpPanic(out io.Writer) {
	var lines bytes.Buffer
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		panic("in a handler")
	}))
	s.Config.ErrorLog = log.New(&lines, "", 0)
	s.Start()
	_, err := s.Client().Get(s.URL)
	report(out, "get", err)
	s.Close()
	first, _, _ := strings.Cut(lines.String(), "\n")
	fmt.Fprintln(out, first)
}

func httpConnStates(out io.Writer) {
	states := make(chan http.ConnState, 10)
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	s.Config.ConnState = func(_ net.Conn, state http.ConnState) { states <- state }
	s.Start()
	body(s.Client().Get(s.URL))
	fmt.Fprintln(out, <-states, <-states, <-states)
	s.Client().CloseIdleConnections()
	fmt.Fprintln(out, <-states)
	s.Close()
}

func httpSlowBody(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Length", "100")
		fmt.Fprint(w, "only a part")
		w.(http.Flusher).Flush()
		panic(http.ErrAbortHandler)
	})
	defer s.Close()
	r := must(s.Client().Get(s.URL))
	data, err := io.ReadAll(r.Body)
	report(out, string(data), err)
}

func httpPortInUse(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	report(out, "serve", http.ListenAndServe(l.Addr().String(), nil))
	report(out, "serve", http.ListenAndServeTLS("127.0.0.1:0", "missing.crt", "missing.key", nil))
}

func httpRawRequest(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Method, r.Host) })
	defer s.Close()
	for _, request := range []string{"GET / HTTP/1.0\r\n\r\n", "GET / HTTP/1.1\r\n\r\n",
		"nonsense\r\n\r\n",
		"GET / HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nHost: b\r\nConnection: close\r\n\r\n"} {
		c := must(net.Dial("tcp", s.Listener.Addr().String()))
		must(c.Write([]byte(request)))
		check(c.(*net.TCPConn).CloseWrite())
		for line := range strings.Lines(string(must(io.ReadAll(c)))) {
			if !strings.HasPrefix(line, "Date:") {
				fmt.Fprintln(out, strings.TrimSpace(line))
			}
		}
		check(c.Close())
	}
}

func httpHeaders(out io.Writer) {
	s := serve(func(w http.ResponseWriter, r *http.Request) {
		host, _ := must2(net.SplitHostPort(r.RemoteAddr))
		local := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
		fmt.Fprint(w, host, " ", local.String() == r.Host, " ", r.Header)
	})
	defer s.Close()
	response, err := s.Client().Get(s.URL)
	fmt.Fprintln(out, body(response, err))
	date, err := http.ParseTime(response.Header.Get("Date"))
	report(out, fmt.Sprint(time.Since(date).Abs() < time.Minute), err)
}
