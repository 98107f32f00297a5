package reuse

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// The directory of a run has these files:
//
//	header    the digests of its functions, and the names of what it has read before its worlds
//	records   a line for each outcome, with its key; the copies of the process append to it too
//	finished  is there once some run has completed its sweep
//
// A record has the data of a world, which may hold a secret of the test's settings, and CI jobs hand their caches on.
// So it is encrypted by the digest of those settings, which is stored nowhere. That also shows any damage or change.
const headerFile, recordsFile, finishedFile = "header", "records", "finished"

// code is that of this process.
type code struct {
	functions []kernel.Digest
	// entered has those that it has entered before its worlds.
	entered kernel.Functions
}

type header struct {
	Functions []byte // one digest after the other
	Inputs    inputs.Set
}

// A record has a value with the part of its basis that the header lacks.
type record struct {
	Functions kernel.Functions
	Inputs    inputs.Set `json:",omitzero"`
	Digest    string     // of the inputs
	Value     json.RawMessage
}

// A run is one of the test.
type run struct {
	dir    string
	cipher cipher.AEAD

	// The rest is for an earlier run.

	// isSame says of each of its functions whether this process has it too.
	isSame               []bool
	isOfSameCode, isUsed bool
	lines                map[string]span // by their keys
}

type span struct{ offset, length int64 }

func newRun(entry string, program code, w *watch) (*run, error) {
	h := header{Inputs: w.beginning}
	for _, f := range program.functions {
		h.Functions = append(h.Functions, f[:]...)
	}
	packed, err := pack(h)
	if err != nil {
		return nil, err
	}
	r := new(run)
	if r.cipher, err = cipherOf(packed, h, w); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(entry, 0o700); err != nil {
		return nil, err
	}
	if r.dir, err = os.MkdirTemp(entry, "run"); err != nil {
		return nil, err
	}
	return r, os.WriteFile(filepath.Join(r.dir, headerFile), packed, 0o600)
}

// cipherOf returns another cipher if the header or any of its inputs changes.
func cipherOf(packed []byte, h header, w *watch) (cipher.AEAD, error) {
	digest, err := w.digest(h.Inputs)
	if err != nil {
		return nil, err
	}
	key := sha256.Sum256(append([]byte(digest), packed...))
	block, err := aes.NewCipher(key[:])
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// readRun returns nil if no record of the run can hold.
func readRun(dir string, program code, w *watch) *run {
	var h header
	packed, err := os.ReadFile(filepath.Join(dir, headerFile))
	if err != nil || unpack(packed, &h) != nil || len(h.Functions)%len(kernel.Digest{}) != 0 {
		return nil
	}
	r := &run{dir: dir}
	then := make(map[kernel.Digest]bool)
	for f := range slices.Chunk(h.Functions, len(kernel.Digest{})) {
		then[kernel.Digest(f)] = true
	}
	for i := range program.entered.All { // that run may have got their results from another cache
		if !then[program.functions[i]] {
			return nil
		}
	}
	now := make(map[kernel.Digest]bool)
	for _, f := range program.functions {
		now[f] = true
	}
	for f := range slices.Chunk(h.Functions, len(kernel.Digest{})) {
		r.isSame = append(r.isSame, now[kernel.Digest(f)])
	}
	r.isOfSameCode = !slices.Contains(r.isSame, false)
	if r.cipher, err = cipherOf(packed, h, w); err != nil {
		return nil
	}
	records, err := os.Open(filepath.Join(dir, recordsFile))
	if err != nil {
		return nil
	}
	defer records.Close()
	r.lines = findLines(records)
	return r
}

// findLines returns where the rest of each line is, by its key.
func findLines(records io.Reader) map[string]span {
	lines := make(map[string]span)
	for in, offset := bufio.NewReader(records), int64(0); ; {
		line, err := in.ReadBytes('\n')
		if err != nil { // the last one may be incomplete
			return lines
		}
		if len(line) > keyLength {
			lines[string(line[:keyLength])] = span{offset + keyLength, int64(len(line)) - keyLength - 1}
		}
		offset += int64(len(line))
	}
}

func (r *run) add(key string, one record) error {
	packed, err := pack(one)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(filepath.Join(r.dir, recordsFile), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	sealed := r.cipher.Seal(nil, nil, packed, []byte(key))
	_, err = f.Write(fmt.Appendln(nil, key+base64.StdEncoding.EncodeToString(sealed)))
	return errors.Join(err, f.Close())
}

// find returns the record of a key, or nil if there is none or any of its functions has changed.
func (r *run) find(key string) *record {
	at, isThere := r.lines[key]
	if !isThere {
		return nil
	}
	one, err := r.read(key, at)
	if err != nil {
		return nil
	}
	for i := range one.Functions.All {
		if i >= len(r.isSame) || !r.isSame[i] {
			return nil
		}
	}
	return one
}

func (r *run) read(key string, at span) (*record, error) {
	f, err := os.Open(filepath.Join(r.dir, recordsFile))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	sealed, err := io.ReadAll(base64.NewDecoder(base64.StdEncoding, io.NewSectionReader(f, at.offset, at.length)))
	if err != nil {
		return nil, err
	}
	packed, err := r.cipher.Open(nil, nil, sealed, []byte(key))
	if err != nil {
		return nil, err
	}
	one := new(record)
	return one, unpack(packed, one)
}

func pack(v any) ([]byte, error) {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed) // that level exists
	err := errors.Join(json.NewEncoder(w).Encode(v), w.Close())
	return b.Bytes(), err
}

func unpack(packed []byte, v any) error {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return err
	}
	const maxBytes = 1 << 30
	return json.NewDecoder(io.LimitReader(r, maxBytes)).Decode(v)
}

// markUsed keeps the run from being trimmed soon.
func (r *run) markUsed() {
	if !r.isUsed {
		r.isUsed = true
		_ = os.Chtimes(r.dir, time.Time{}, time.Now())
	}
}

func (r *run) markFinished() {
	if !r.isFinished() {
		_ = os.WriteFile(filepath.Join(r.dir, finishedFile), nil, 0o600) // then the run counts as interrupted
	}
}

func (r *run) isFinished() bool {
	_, err := os.Stat(filepath.Join(r.dir, finishedFile))
	return err == nil
}

func (r *run) hasRecords() bool {
	_, err := os.Stat(filepath.Join(r.dir, recordsFile))
	return err == nil
}
