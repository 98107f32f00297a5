package services

import (
	"context"
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// A mailbox keeps each message in a file of its own until somebody fetches it.
type mailbox struct {
	nameless bool // the mistake: the message is synced, and the folder that has its name is not
}

const messages = "messages"

func (m *mailbox) run(ctx context.Context) error {
	if err := os.MkdirAll(messages, 0o777); err != nil {
		return err
	}
	if err := errors.Join(syncFolder("."), syncFolder(messages)); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /messages/{id}", func(w http.ResponseWriter, r *http.Request) {
		if err := m.deliver(filepath.Join(messages, r.PathValue("id")), r.Body); err != nil {
			log.Printf("message %s is refused: %v", r.PathValue("id"), err)
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	mux.HandleFunc("GET /messages", m.list)
	mux.HandleFunc("GET /messages/{id}", func(w http.ResponseWriter, r *http.Request) {
		http.ServeFile(w, r, filepath.Join(messages, r.PathValue("id")))
	})
	mux.HandleFunc("DELETE /messages/{id}", func(w http.ResponseWriter, r *http.Request) {
		if err := os.Remove(filepath.Join(messages, r.PathValue("id"))); err != nil {
			http.Error(w, err.Error(), http.StatusNotFound)
		}
	})
	return serve(ctx, mux)
}

// deliver writes a message to a file.
func (m *mailbox) deliver(name string, text io.Reader) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, text)
	if err == nil {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		os.Remove(name)
		return err
	}
	if m.nameless {
		return nil
	}
	return syncFolder(filepath.Dir(name))
}

func (m *mailbox) list(w http.ResponseWriter, _ *http.Request) {
	files, err := os.ReadDir(messages)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	var names []string
	for _, f := range files {
		names = append(names, f.Name())
	}
	_, _ = io.WriteString(w, strings.Join(names, "\n"))
}
