package main

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/klauspost/compress/zstd"
)

const (
	frameOffer    = 'O'
	frameData     = 'D'
	frameLayerEnd = 'L'
	frameProgress = 'P'
	frameRetry    = 'R'
	frameError    = 'E'
)

type offer struct {
	Source  string
	Names   []string
	Digests []string // from the outermost index to the manifest
	Config  []byte
}

type progress struct {
	Source      string
	Done, Total int64
}

// A sender writes the frames.
type sender struct {
	answers  *bufio.Reader
	frames   io.Writer
	sending  bool // the layers of an offer are not complete yet
	reported time.Time
}

func (s *sender) frame(kind byte, payload []byte) error {
	_, err := s.frames.Write(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(payload))))
	if err == nil && len(payload) > 0 {
		_, err = s.frames.Write(payload)
	}
	return err
}

func (s *sender) json(kind byte, v any) error {
	payload, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return s.frame(kind, payload)
}

// report sends progress, at most ten times a second until the end. A reader that is gone shows at the next frame.
func (s *sender) report(p progress) {
	if time.Since(s.reported) > 100*time.Millisecond || p.Done == p.Total {
		s.reported = time.Now()
		_ = s.json(frameProgress, p)
	}
}

func (s *sender) withdraw() {
	if s.sending {
		s.sending = false
		_ = s.frame(frameRetry, nil)
	}
}

// send offers an image, and sends its layers if they are wanted.
func (s *sender) send(img *image) error {
	if err := s.json(frameOffer, img.offer); err != nil {
		return err
	}
	if answer, err := s.answers.ReadString('\n'); answer != "send\n" {
		return err
	}
	s.sending = true
	p := progress{Source: img.Source}
	for _, layer := range img.layers {
		p.Total += layer.size
	}
	for i, layer := range img.layers {
		if err := s.sendLayer(layer, &p); err != nil {
			return fmt.Errorf("layer %d of %d %w", i+1, len(img.layers), err)
		}
	}
	s.sending = false
	return nil
}

// sendLayer returns errors that continue a sentence about the layer.
func (s *sender) sendLayer(layer blob, p *progress) error {
	raw := layer.reader()
	defer raw.Close()
	before := p.Done
	plain, err := decompress(raw)
	if err == nil {
		defer plain.Close()
	}
	for buffer := make([]byte, 64<<10); err == nil; {
		var n int
		if n, err = plain.Read(buffer); n > 0 {
			if err := s.frame(frameData, buffer[:n]); err != nil {
				return err
			}
		}
		p.Done = before + raw.done
		s.report(*p)
	}
	// A wrong digest or a broken connection explains more than what the decompressor made of it.
	if _, err := io.Copy(io.Discard, raw); err != nil {
		return err
	}
	if err != io.EOF {
		return fmt.Errorf("is damaged: it can't be decompressed (%w); build or save the image again", err)
	}
	return s.frame(frameLayerEnd, nil)
}

var (
	gzipMagic = []byte{0x1f, 0x8b, 8}
	zstdMagic = []byte{0x28, 0xb5, 0x2f, 0xfd}
)

const magicSize = 4

func isZstd(start []byte) bool {
	skippable := len(start) >= magicSize && binary.LittleEndian.Uint32(start)&^0xf == 0x184d2a50
	return skippable || bytes.HasPrefix(start, zstdMagic)
}

func isCompressed(start []byte) bool { return bytes.HasPrefix(start, gzipMagic) || isZstd(start) }

// decompress goes by the first bytes, as Docker does, because media types are often wrong.
func decompress(r io.Reader) (io.ReadCloser, error) {
	buffered := bufio.NewReaderSize(r, 64<<10)
	switch start, err := buffered.Peek(magicSize); {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	case bytes.HasPrefix(start, gzipMagic):
		return gzip.NewReader(buffered)
	case isZstd(start):
		// Without concurrency the decoder reads r only during its own Read.
		decoder, err := zstd.NewReader(buffered, zstd.WithDecoderConcurrency(1))
		if err != nil {
			return nil, err
		}
		return decoder.IOReadCloser(), nil
	}
	return io.NopCloser(buffered), nil
}
