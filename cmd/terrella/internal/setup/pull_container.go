package setup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/launcher"
)

// Tests in the container read images from its cache, but only this machine can reach the engine. So terrella pull stays
// outside, and gives the container one request at a time.

// An imageFetcher pulls one image, or all of an archive, into the cache that tests use.
type imageFetcher func(context.Context, images.Request) ([]pulledImage, error)

// imageFetcher returns a function that fills the cache of the container if tests run there, or else of this machine.
func (v *pullVerb) imageFetcher() (imageFetcher, error) {
	switch wanted, err := launcher.Wanted(); {
	case err != nil:
		return nil, console.Usage("%v", err)
	case wanted:
		return pullIntoContainer, nil
	case v.built && launcher.Inside():
		return nil, console.Environment(errors.New(
			"the container can't reach its engine, so run terrella pull --built outside of it"))
	}
	puller, err := ownTool(images.Puller, "fetches images")
	if err != nil {
		return nil, console.Environment(err)
	}
	return func(ctx context.Context, request images.Request) (rows []pulledImage, _ error) {
		pulled, err := v.pull(ctx, puller, request)
		for _, p := range pulled {
			rows = append(rows, describeImage(p))
		}
		return rows, err
	}, nil
}

// pullIntoContainer takes an image from the engine. If that fails, the container asks the registry of an image that was
// not built here.
func pullIntoContainer(ctx context.Context, request images.Request) ([]pulledImage, error) {
	if request.Archive != "" {
		return sendRequest(request)
	}
	rows, first := pullFromEngine(ctx, request)
	if first == nil || ctx.Err() != nil {
		return rows, first
	}
	absent := errors.Is(first, launcher.ErrNoImage)
	if request.Built != nil && absent {
		return nil, fmt.Errorf("cannot pull %s: %w; build it first, as by `docker compose build`\n"+
			"  The names %s were tried. If you have built it with -p, set COMPOSE_PROJECT_NAME to that name",
			request.Name, first, strings.Join(request.Built, ", "))
	} else if request.Built != nil {
		return nil, first
	}
	rows, err := sendRequest(request)
	if err != nil && absent {
		err = fmt.Errorf("%w\n  The container lacks your keychain, so pull a private image with your engine first", err)
	} else if err != nil {
		err = fmt.Errorf("%w\n  The engine was tried first: %v", err, first)
	}
	return rows, err
}

func pullFromEngine(ctx context.Context, request images.Request) ([]pulledImage, error) {
	names := request.Built
	if names == nil {
		names = []string{request.Name}
	}
	for _, name := range names { // they become arguments of the engine
		if err := images.CheckName(name); err != nil {
			return nil, err
		}
	}
	export, err := launcher.ExportImage(ctx, names)
	if err != nil {
		return nil, err
	}
	defer export.Remove()
	rows, err := sendRequest(images.Request{
		Name: request.Name, Archive: export.Archive, RepoDigests: export.RepoDigests,
	})
	for i := range rows {
		rows[i].Source = export.Engine
	}
	return rows, err
}

// A receipt is the container's response to a request.
type receipt struct {
	Images []pulledImage
	Error  string
}

func sendRequest(request images.Request) ([]pulledImage, error) {
	var out bytes.Buffer
	args := append([]string{"container", "receive", "--", request.Name, request.Archive}, request.RepoDigests...)
	if end := runSelfInContainer(launcher.Job{Args: args, Output: &out}); end.Err != nil {
		return nil, end.Err
	} else if end.Code != console.ExitClean {
		return nil, fmt.Errorf("the pull in the container has ended with exit code %d", end.Code)
	}
	var r receipt
	if err := json.Unmarshal(out.Bytes(), &r); err != nil {
		return nil, fmt.Errorf("the pull in the container has no valid result: %w", err)
	}
	if r.Error != "" {
		return r.Images, errors.New(r.Error)
	}
	return r.Images, nil
}

// receive is the container's side of sendRequest.
func receive(out io.Writer, name, archive string, repoDigests []string) error {
	var r receipt
	fetch, err := (&pullVerb{archive: archive}).imageFetcher()
	if err == nil {
		ctx, stop := console.Interrupted()
		defer stop()
		r.Images, err = fetch(ctx, images.Request{Name: name, Archive: archive, RepoDigests: repoDigests})
	}
	if err != nil {
		r.Error = err.Error()
	}
	return console.OutputError(json.NewEncoder(out).Encode(r))
}
