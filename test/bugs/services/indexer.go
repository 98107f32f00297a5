package services

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"net/http"
	"os"
	"syscall"
	"time"
)

// An indexer works on files that two of them would destroy. So it runs while it has a lock file.
type indexer struct {
	byName bool // the mistake: the file's existence is the lock, and not flock, which ends with the process
}

const lockFile = "indexer.lock"

func (i *indexer) run(ctx context.Context) error {
	f, err := i.lock(ctx)
	if err != nil {
		return err
	}
	defer f.Close()
	defer os.Remove(lockFile)
	since := time.Now()
	mux := http.NewServeMux()
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "indexing for %v", time.Since(since).Round(time.Second))
	})
	return serve(ctx, mux)
}

// lock waits until no other indexer runs.
func (i *indexer) lock(ctx context.Context) (*os.File, error) {
	flags := os.O_RDWR | os.O_CREATE
	if i.byName {
		flags |= os.O_EXCL
	}
	for {
		f, err := os.OpenFile(lockFile, flags, 0o666)
		if err == nil {
			err = flock(f)
			if err == nil {
				return f, nil
			}
			f.Close()
		}
		if !errors.Is(err, fs.ErrExist) && !errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, err
		}
		log.Print("another indexer runs")
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(time.Second):
		}
	}
}
