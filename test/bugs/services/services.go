// Package services is a corpus of small services, each with a bug that engineers make: in storage,
// replication, caching, retries, locking and time. It shows how many worlds find such a bug, and
// whether the report of a failure leads to the cause:
//
//	go run -C test ./finding planted ./test/bugs/services
//	go run -C test ./finding sight
//
// Each file is one program. A field of its service switches the mistake on, and the comment there
// says what the mistake is. The second command patches these switches out. The programs know nothing
// of Terrella.
package services

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"time"
)

// serve answers requests until the context ends.
func serve(ctx context.Context, h http.Handler) error {
	s := &http.Server{Addr: ":80", Handler: h, ReadHeaderTimeout: 5 * time.Second}
	context.AfterFunc(ctx, func() { s.Close() })
	if err := s.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// A status is an answer other than 200 OK.
type status int

func (s status) Error() string { return http.StatusText(int(s)) }

// call sends a request, and returns the text of the answer. It waits for a second at most.
func call(ctx context.Context, method, url, body string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return send(ctx, method, url, body)
}

func send(ctx context.Context, method, url, body string) (string, error) {
	r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = status(resp.StatusCode)
	}
	return string(data), err
}

// save replaces a file by another one, which holds a value as JSON. After a crash the file is the old
// one or the new one.
func save(name string, value any) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	f, err := os.Create(name + ".new")
	if err != nil {
		return err
	}
	if _, err = f.Write(data); err == nil {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.Rename(name+".new", name); err != nil {
		return err
	}
	return syncFolder(".")
}

// load reads what save has written. If there is no file, the value stays as it is.
func load(name string, value any) error {
	data, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(data, value)
}

// syncFolder makes the names in a folder durable.
func syncFolder(name string) error {
	d, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
