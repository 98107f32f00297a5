package launcher

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// An Export is an image of the engine, in an archive that the container can read.
type Export struct {
	Engine      string // the name of its command
	Archive     string
	RepoDigests []string // under which registries have the image, as NAME@DIGEST
}

// ErrNoImage means that the engine runs, and has no image of the names that were asked for.
var ErrNoImage = errors.New("the container engine has no such image")

// ExportImage saves the first image that the engine has under one of some names. It asks the engine's command, which
// knows its own contexts and sockets. The caller removes the result.
func ExportImage(ctx context.Context, names []string) (*Export, error) {
	s, err := load()
	if err != nil {
		return nil, fmt.Errorf("there is no Linux container yet. To set it up, run this once:\n    %s", SetupCommand)
	}
	for _, name := range names {
		description, err := s.ask("image", "inspect", name)
		if err == nil {
			return s.export(ctx, name, description)
		}
	}
	if _, err := findEngine(s.Engine); err != nil {
		return nil, err
	}
	return nil, ErrNoImage
}

func (s *setup) export(ctx context.Context, name, description string) (*Export, error) {
	dir, _ := home() // load has found it
	dir = filepath.Join(dir, "exports")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	file, err := os.CreateTemp(dir, "*.tar")
	if err != nil {
		return nil, err
	}
	e := &Export{Engine: filepath.Base(s.Engine), Archive: file.Name()}
	var about []struct {
		ID          string
		RepoDigests []string
	}
	_ = json.Unmarshal([]byte(description), &about) // the archive has a digest too
	if len(about) > 0 {
		e.RepoDigests = about[0].RepoDigests
		name = cmp.Or(about[0].ID, name) // for a name without a tag, Docker would save the images of all tags
	}
	var output bytes.Buffer
	cmd := exec.CommandContext(ctx, s.Engine, "save", name)
	cmd.Stdout, cmd.Stderr = file, &output
	if err := errors.Join(cmd.Run(), file.Close()); err != nil {
		e.Remove()
		return nil, fmt.Errorf("%s save %s: %w\n%s", e.Engine, name, err, bytes.TrimSpace(output.Bytes()))
	}
	return e, nil
}

// Remove removes the archive. One that is left goes with the setup.
func (e *Export) Remove() { _ = os.Remove(e.Archive) }
