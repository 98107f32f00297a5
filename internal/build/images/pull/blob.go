package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
)

// A blob is a layer, a configuration or a manifest.
type blob struct {
	digest string // "" in an archive that records none
	size   int64
	open   func() (io.ReadCloser, error)
	// remote says that a failed read is worth another try.
	remote bool
}

// maxJSON bounds manifests and configurations.
const maxJSON = 16 << 20

// attempts is how often a download is begun before it counts as interrupted.
const attempts = 3

func digestOf(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

// A blobReader returns io.EOF only if the blob had the right size and digest. Its errors continue a sentence about the
// blob, and it repeats them.
type blobReader struct {
	blob
	body   io.ReadCloser
	hash   hash.Hash
	done   int64
	opened int
	err    error
}

func (b blob) reader() *blobReader { return &blobReader{blob: b, hash: sha256.New()} }

func (b blob) bytes() ([]byte, error) {
	if b.size > maxJSON {
		return nil, fmt.Errorf("is larger than the limit of %d MiB", maxJSON>>20)
	}
	r := b.reader()
	defer r.Close()
	return io.ReadAll(r)
}

func (r *blobReader) Read(p []byte) (n int, _ error) {
	for n == 0 && r.err == nil && len(p) > 0 {
		if r.done >= r.size {
			r.err = r.verify()
			break
		}
		var err error
		if r.body == nil {
			r.opened++
			if r.body, err = r.open(); err != nil {
				r.body, r.err = nil, fmt.Errorf("can't be read: %w", err)
				break
			}
			_, err = io.CopyN(io.Discard, r.body, r.done)
		}
		if err == nil {
			n, err = r.body.Read(p[:min(int64(len(p)), r.size-r.done)])
			r.hash.Write(p[:n])
			r.done += int64(n)
		}
		if err != nil && r.done < r.size {
			r.Close()
			r.err = r.cutOff(err)
		}
	}
	if n > 0 {
		return n, nil
	}
	return 0, r.err
}

// cutOff returns the error for a blob that ends early, or nil if it is to be opened again.
func (r *blobReader) cutOff(err error) error {
	switch {
	case r.remote && r.opened < attempts:
		return nil
	case r.remote:
		return fmt.Errorf("is incomplete: the download was interrupted %d times, after %d of %d bytes (%v); "+
			"check the connection, and pull again", attempts, r.done, r.size, err)
	case errors.Is(err, io.EOF):
		return fmt.Errorf("is damaged: it has %d bytes instead of %d; save the image again", r.done, r.size)
	}
	return fmt.Errorf("can't be read: %w", err)
}

func (r *blobReader) verify() error {
	got := fmt.Sprintf("sha256:%x", r.hash.Sum(nil))
	if r.digest == "" || got == r.digest {
		return io.EOF
	}
	remedy := "save the image again"
	if r.remote {
		remedy = "pull again, and if that doesn't help, push the image again"
	}
	return fmt.Errorf("is damaged: its digest is %s instead of %s; %s", got, r.digest, remedy)
}

func (r *blobReader) Close() {
	if r.body != nil {
		r.body.Close()
		r.body = nil
	}
}
