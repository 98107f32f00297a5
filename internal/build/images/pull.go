package images

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/outside"
)

// Puller is the directory of the program that fetches images. It is a module of its own, so that its libraries stay
// out of users' tests. Its documentation describes the frames that it sends.
const Puller = "internal/build/images/pull"

// A Request says what to pull.
type Request struct {
	// Name may be empty if there is an Archive. It then stands for all images in it.
	Name string
	// Archive is the output of docker save, or an OCI image layout. Without it the usual sources are tried.
	Archive string
	// Built, unless it is nil, has the names under which Docker or Podman on this machine may keep an image that was
	// built there. No registry is asked then, since it would have a stranger's image under such a name.
	Built []string
	// RepoDigests are what an engine lists for the image that it has saved as the Archive, as NAME@DIGEST. An archive
	// lacks the registry's digest, by which other machines find the image of a failure file.
	RepoDigests []string
	// Progress is called as the image arrives, unless it is nil.
	Progress func(Progress)

	loopback bool // only a registry on this machine may be asked
}

// A Progress says how many bytes of an image have arrived. Total is 0 if it is not known.
type Progress struct {
	Source      string
	Done, Total int64
}

// A Pulled is an image that is now in the cache.
type Pulled struct {
	*Image
	Name, Source string
	// Unpacked is false if the cache had the image already.
	Unpacked bool
}

// Pull fetches an image into the cache with the binary of [Puller]. It always asks the source, so a tag that has moved
// is updated. After an error it also returns the images of an archive that were stored before.
func Pull(ctx context.Context, puller string, req Request) ([]Pulled, error) {
	pulled, err := pull(ctx, puller, req)
	for _, p := range pulled {
		r, _ := parse(p.Name)
		forget(r)
	}
	return pulled, err
}

func pull(ctx context.Context, puller string, req Request) ([]Pulled, error) {
	s := &session{req: req}
	what := "the images of " + req.Archive
	if req.Name != "" || req.Archive == "" {
		var err error
		if s.wanted, err = parse(req.Name); err != nil {
			return nil, err
		}
		what = s.wanted.short()
	}
	if err := s.run(ctx, puller); err != nil {
		return s.pulled, fmt.Errorf("cannot pull %s: %w", what, err)
	}
	return s.pulled, nil
}

// These are the kinds of frames.
const (
	frameOffer    = 'O'
	frameData     = 'D'
	frameLayerEnd = 'L'
	frameProgress = 'P'
	frameRetry    = 'R'
	frameError    = 'E'
)

const maxFrame = 32 << 20

// pipeWait is how long a credential helper that outlives the puller may keep its error output open.
const pipeWait = time.Second

// An offer announces an image. The puller sends its layers only if it is asked to.
type offer struct {
	Source  string
	Names   []string // that an archive gives it
	Digests []string // of its index and manifest
	Config  []byte
}

// errRetry means that a source has failed in the middle of an image, and that the puller turns to the next one.
var errRetry = errors.New("the source has failed")

// A session is one run of the puller.
type session struct {
	req    Request
	wanted reference // zero for all images of an archive
	from   *bufio.Reader
	to     io.Writer
	buffer []byte
	pulled []Pulled
}

func (s *session) run(ctx context.Context, puller string) error {
	// Temporary copies of archives go into the cache, because the system's temporary directory may be in memory.
	scratch, err := cache.Use(cache.Images, "scratch")
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, puller, "-temp="+filepath.Dir(scratch.Dir), "-archive="+s.req.Archive,
		fmt.Sprint("-loopback=", s.req.loopback))
	for _, name := range s.req.Built {
		cmd.Args = append(cmd.Args, "-built="+name)
	}
	if s.req.Name != "" {
		cmd.Args = append(cmd.Args, "--", s.wanted.String())
	}
	var said bytes.Buffer
	cmd.Stderr, cmd.WaitDelay = &said, pipeWait
	if s.to, err = cmd.StdinPipe(); err != nil {
		return err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	s.from = bufio.NewReaderSize(out, 64<<10)
	err = s.receive()
	if err != io.EOF {
		_ = cmd.Process.Kill()
	}
	switch ended := cmd.Wait(); {
	case err == io.EOF && ended == nil && len(s.pulled) > 0:
		return nil
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case err == io.EOF || errors.Is(err, errEnded):
		return fmt.Errorf("%w (%v); try again\n%s", errEnded, cmp.Or(ended, err), outside.Lines(said.String()))
	}
	return err
}

var errEnded = errors.New("the program that fetches images ended early")

// receive stores the images that the puller offers. It returns io.EOF after the last.
func (s *session) receive() error {
	for {
		kind, payload, err := s.next()
		if err != nil {
			return err
		}
		var o offer
		if kind != frameOffer || json.Unmarshal(payload, &o) != nil {
			return fmt.Errorf("the program that fetches images sent a frame of kind %q instead of an image", kind)
		}
		if err := s.accept(o); err != nil && !errors.Is(err, errRetry) {
			return err
		}
	}
}

func (s *session) accept(o offer) error {
	names := []reference{s.wanted}
	if s.req.Name == "" {
		names = nil
		for _, name := range o.Names {
			r, err := parse(name)
			if err != nil {
				return fmt.Errorf("%w; name the image after the archive", err)
			}
			names = append(names, r)
		}
	}
	for _, name := range slices.Backward(s.req.RepoDigests) {
		if r, err := parse(name); err == nil && r.registry == s.wanted.registry && r.path == s.wanted.path {
			o.Digests = slices.Insert(o.Digests, 0, r.digest)
		}
	}
	o.Digests = slices.DeleteFunc(o.Digests, func(digest string) bool { return !isDigest(digest) })
	for _, r := range names {
		if id := digestOf(o.Config); r.digest != "" && r.digest != id && !slices.Contains(o.Digests, r.digest) {
			return fmt.Errorf("the image in %s has the digest %s, not %s; get the right one, or name it by a tag",
				o.Source, append(o.Digests, id)[0], r.digest)
		}
	}
	asked := false
	image, unpacked, err := store(o.Config, func() io.Reader {
		if !asked {
			asked = true
			fmt.Fprintln(s.to, "send") // if the puller is gone, reading says so
		}
		return &layerReader{session: s}
	})
	if err != nil {
		return err
	}
	if !asked {
		fmt.Fprintln(s.to, "skip")
	}
	for _, r := range names {
		named := *image
		if err := named.name(r, o.Digests); err != nil {
			return err
		}
		s.pulled = append(s.pulled, Pulled{Image: &named, Name: r.short(), Source: o.Source, Unpacked: unpacked})
	}
	return nil
}

// next returns the next frame that is neither progress nor a failure. The payload is valid until the next call.
func (s *session) next() (kind byte, payload []byte, err error) {
	for {
		var header [5]byte
		if _, err := io.ReadFull(s.from, header[:]); err == io.EOF {
			return 0, nil, err
		} else if err != nil || binary.BigEndian.Uint32(header[1:]) > maxFrame {
			return 0, nil, errEnded
		}
		size := int(binary.BigEndian.Uint32(header[1:]))
		s.buffer = slices.Grow(s.buffer[:0], size)[:size]
		if _, err := io.ReadFull(s.from, s.buffer); err != nil {
			return 0, nil, errEnded
		}
		switch header[0] {
		case frameProgress:
			var p Progress
			if s.req.Progress != nil && json.Unmarshal(s.buffer, &p) == nil {
				s.req.Progress(p)
			}
		case frameRetry:
			return 0, nil, errRetry
		case frameError:
			return 0, nil, errors.New(outside.Lines(string(s.buffer)))
		default:
			return header[0], s.buffer, nil
		}
	}
}

// A layerReader reads the frames of one layer. It reaches its end only if the puller has verified the layer's digest.
type layerReader struct {
	session *session
	rest    []byte
	err     error
}

func (l *layerReader) Read(p []byte) (int, error) {
	for len(l.rest) == 0 {
		if l.err != nil {
			return 0, l.err
		}
		switch kind, payload, err := l.session.next(); {
		case kind == frameData:
			l.rest = payload
		case kind == frameLayerEnd:
			l.err = io.EOF
		case err == nil || err == io.EOF:
			l.err = errEnded
		default:
			l.err = err
		}
	}
	n := copy(p, l.rest)
	l.rest = l.rest[n:]
	return n, nil
}
