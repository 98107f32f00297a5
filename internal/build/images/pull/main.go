// Pull fetches container images for package internal/build/images, which unpacks and stores them.
// It is a module of its own, so that its libraries stay out of users' tests.
//
//	pull [-loopback] [-temp=DIR] IMAGE
//	pull -built=IMAGE... [-temp=DIR]
//	pull -archive=FILE [-temp=DIR] [IMAGE]
//
// It writes frames to its standard output. Each has a byte for its kind, a big-endian length of four bytes, and a
// payload.
//
//	O  offers an image, as JSON. The reader answers with the line "send" or "skip".
//	D  is a part of a layer, uncompressed.
//	L  ends a layer whose digest was right.
//	P  reports progress, as JSON.
//	R  withdraws the last offer, because its source has failed. Another source is tried.
//	E  holds the error that ends the program.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
)

// A puller has the places that images may come from.
type puller struct {
	*sender
	temp string // the directory of temporary files

	stores    []string // as in DOCKER_HOST
	daemon    daemonSettings
	transport http.RoundTripper
	keychain  authn.Keychain
}

func main() {
	archive := flag.String("archive", "", "read the output of docker save, or an OCI image layout, from this `file`")
	loopback := flag.Bool("loopback", false, "ask only the image's registry, and connect only to loopback addresses")
	temp := flag.String("temp", "", "the `directory` of temporary files")
	var built []string
	flag.Func("built", "ask only Docker and Podman, for this `name` or a later one", func(name string) error {
		built = append(built, name)
		return nil
	})
	flag.Parse()

	p := &puller{sender: newSender(os.Stdin, os.Stdout), temp: *temp, keychain: authn.DefaultKeychain}
	var err error
	switch {
	case *archive != "":
		err = p.fromArchive(*archive, flag.Arg(0))
	case built != nil:
		p.stores = storeAddresses()
		err = p.pullBuilt(context.Background(), built)
	case *loopback:
		p.transport = loopbackOnly{newTransport(true)}
		err = p.pull(context.Background(), flag.Arg(0))
	default:
		p.stores, p.daemon, p.transport = storeAddresses(), readDaemonSettings(daemonFiles()), newTransport(false)
		err = p.pull(context.Background(), flag.Arg(0))
	}
	if err != nil {
		_ = p.frame(frameError, []byte(err.Error())) // the exit code remains
		os.Exit(1)
	}
}

func newSender(answers io.Reader, frames io.Writer) *sender {
	return &sender{answers: bufio.NewReader(answers), frames: frames}
}

// errAbsent means that a local store is not running or lacks the image. That is usual, so no message mentions it.
var errAbsent = errors.New("the image is not there")

// pull sends an image from the first source that has it.
func (p *puller) pull(ctx context.Context, image string) error {
	ref, err := name.ParseReference(image)
	if err != nil {
		return err
	}
	var earlier []string
	failed := func(source string, err error) bool {
		if err != nil && !errors.Is(err, errAbsent) {
			earlier = append(earlier, fmt.Sprintf("\n  %s was tried first: %v", source, err))
			p.withdraw()
		}
		return err != nil
	}
	for _, address := range p.stores {
		if !failed(address, p.fromStore(ctx, address, image)) {
			return nil
		}
	}
	for _, mirror := range p.daemon.mirrorsOf(ref) {
		if !failed("the mirror "+mirror.Redacted(), p.fromMirror(ctx, mirror, ref)) {
			return nil
		}
	}
	if err := p.fromRegistry(ctx, ref, p.daemon.isInsecure(ref.Context().RegistryStr())); err != nil {
		return fmt.Errorf("%w%s", err, strings.Join(append(earlier, p.daemon.problems...), ""))
	}
	return nil
}

// pullBuilt sends the first image that a local store has under one of some names.
func (p *puller) pullBuilt(ctx context.Context, names []string) error {
	text := "neither Docker nor Podman on this machine has it; build it first, as by `docker compose build`" +
		"\n  The names " + strings.Join(names, ", ") + " were tried. " +
		"If you have built it with -p, set COMPOSE_PROJECT_NAME to that name"
	for _, address := range p.stores {
		for _, image := range names {
			err := p.fromStore(ctx, address, image)
			if err == nil {
				return nil
			} else if !errors.Is(err, errAbsent) {
				text += fmt.Sprintf("\n  %s was tried: %v", address, err)
				p.withdraw()
				break
			}
		}
	}
	return errors.New(text)
}
