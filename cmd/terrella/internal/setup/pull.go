package setup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/build/toolchain"
)

// A pullVerb is one run of terrella pull.
type pullVerb struct {
	archive      string
	built        bool
	composeFiles []string
	modules      bool
	result       struct {
		console.Reply
		Images []pulledImage `json:"images"`
	}
}

type pulledImage struct {
	Name     string `json:"name"`
	Digest   string `json:"digest"`
	ID       string `json:"id"`
	Source   string `json:"source"`
	Files    int    `json:"files"`
	Bytes    int64  `json:"bytes"`
	Unpacked bool   `json:"unpacked"`
}

// PullCommand returns the verb pull.
func PullCommand() *cobra.Command {
	v := new(pullVerb)
	cmd := &cobra.Command{
		Use:   "pull [IMAGE...]",
		Short: "Fetch container images, so that tests can run them",
		Long: `Pull fetches container images for your processor, verifies their digests, and unpacks them into
Terrella's cache. Tests then run them without Docker, and without a network.

It takes each image from the first of these that has it: your local Docker or Podman, the registry
mirrors in Docker's daemon.json, and the image's registry, with the credentials of docker login. Pull
again to follow a tag that has moved. See docs/stacks.md for CI and for the limits.

With --built, it takes the images of your own services instead, which docker compose build or Podman
has made. A service then runs on the files of its image, with today's source in the place of its Go
programs. It asks a registry only for an image of yours that the compose file names without "build".
Without -f, it takes the most likely compose file. If you have built the images under another project
name, set COMPOSE_PROJECT_NAME to it.

With --archive, it reads the images from a file instead. If you name no image, each one keeps the name
that it has in the archive.

With --modules, it also downloads the Go modules that a later run needs without a network. These are
the dependencies of your module and of the modules below it, Terrella's own tools, its servers such as
Kafka, and the Go programs of your compose file. It then pulls only the images that the other
arguments ask for. If a test names a program by a version, run that test once to fetch the program.

Exit codes:
  0  all images and modules are in the cache
  2  the arguments are wrong
  3  an image or a module can't be fetched, is damaged, or is too large`,
		Example: `  terrella pull rabbitmq:3.13 mongo:7
  terrella pull -f compose.yaml
  terrella pull --built
  terrella pull --modules
  terrella pull --archive api.tar registry.example.com/team/api:1.4`,
		RunE: func(cmd *cobra.Command, names []string) error {
			if v.modules {
				return v.runWithModules(cmd.OutOrStdout(), names)
			}
			return v.run(cmd.OutOrStdout(), names)
		},
	}
	cmd.Flags().StringVar(&v.archive, "archive", "",
		"read images from this `file`, the output of docker save or an OCI image layout; it may be compressed")
	cmd.Flags().StringArrayVarP(&v.composeFiles, "file", "f", nil,
		"pull the images of the services in this compose `file` that are not built; repeat it to add override files")
	cmd.Flags().BoolVar(&v.built, "built", false,
		"take the images of the services that are built from your repository, from Docker or Podman")
	cmd.Flags().BoolVar(&v.modules, "modules", false,
		"also download the Go modules that your tests need, so that they can run without a network")
	console.WithJSON(cmd, &v.result)
	return cmd
}

func (v *pullVerb) run(out io.Writer, names []string) error {
	v.result.Images = []pulledImage{}
	switch {
	case v.archive != "" && (len(names) > 1 || v.composeFiles != nil):
		return console.Usage("with --archive, name one image or none, and no compose file")
	case v.built && (v.archive != "" || len(names) > 0):
		return console.Usage("with --built, name no image and no archive")
	case v.built && v.composeFiles == nil:
		here, _ := os.Getwd() // else it has no compose file
		if v.composeFiles = tree.ComposeFiles(here, planner.UsersModule(here)); v.composeFiles == nil {
			return console.Usage("there is no compose file here; name one by -f")
		}
		v.composeFiles = v.composeFiles[:1]
	case v.archive == "" && len(names) == 0 && v.composeFiles == nil:
		return console.Usage("name an image, a compose file or an archive, as in: terrella pull rabbitmq:3.13")
	}
	for _, name := range names {
		if err := images.CheckName(name); err != nil {
			return console.Usage("%w", err)
		}
	}
	for _, file := range append(slices.Clone(v.composeFiles), v.archive) {
		if _, err := os.Stat(file); err != nil && file != "" {
			return console.Usage("cannot read %s: %w", file, errors.Unwrap(err))
		}
	}
	var requests []images.Request
	for _, name := range names {
		requests = append(requests, images.Request{Name: name, Archive: v.archive})
	}
	if v.composeFiles != nil {
		published, own, err := composeImages(v.composeFiles)
		if err != nil {
			return err
		}
		if v.built {
			published = own
		} else if own != nil {
			defer v.offerBuilt(out)
		}
		if requests = append(requests, published...); requests == nil && v.built {
			return console.Usage("%s has no service that is built from a Go module", planner.SomePaths(v.composeFiles))
		} else if requests == nil {
			_, err := fmt.Fprintln(out, "There is nothing to pull, because all services are built from source.")
			return console.OutputError(err)
		}
	}
	if requests == nil {
		requests = []images.Request{{Archive: v.archive}} // all its images
	}
	fetch, err := v.imageFetcher()
	if err != nil {
		return err
	}

	ctx, stop := console.Interrupted()
	defer stop()
	var failures []error
	for i, request := range requests {
		if slices.ContainsFunc(requests[:i], func(r images.Request) bool { return r.Name == request.Name }) {
			continue
		}
		pulled, err := fetch(ctx, request)
		failures = append(failures, err)
		for _, p := range pulled {
			if err := v.report(out, p); err != nil {
				return console.OutputError(err)
			}
		}
		if ctx.Err() != nil {
			return console.Interruption(ctx, "the images that were complete are in the cache")
		}
	}
	if err := errors.Join(failures...); err != nil {
		return console.Environment(err)
	}
	return nil
}

// offerBuilt tells of the flag --built.
func (v *pullVerb) offerBuilt(out io.Writer) {
	command := self.Command() + " pull --built"
	for _, file := range v.composeFiles {
		command += " -f " + shell.File(file)
	}
	v.result.Next = append(v.result.Next, command)
	fmt.Fprintf(out, "Your own services can run on the images that you have built, with today's source. "+
		"For that, run:\n  %s\n",
		command)
}

// pull fetches one image, or all of an archive, and shows its progress.
func (v *pullVerb) pull(ctx context.Context, puller string, request images.Request) ([]images.Pulled, error) {
	var latest atomic.Pointer[images.Progress]
	latest.Store(&images.Progress{Source: v.archive})
	defer console.Screen.Watch(func() (string, float64) {
		p, text := latest.Load(), "pulling"
		if request.Name != "" {
			text += " " + request.Name
		}
		if p.Source != "" {
			text += " from " + outside.Line(p.Source)
		}
		switch {
		case p.Total > 0:
			text += fmt.Sprintf(": %s of %s", images.Size(p.Done), images.Size(p.Total))
			return text, float64(p.Done) / float64(p.Total)
		case p.Done > 0:
			text += ": " + images.Size(p.Done)
		}
		return text, 0
	})()
	request.Progress = func(p images.Progress) { latest.Store(&p) }
	return images.Pull(ctx, puller, request)
}

func describeImage(p images.Pulled) pulledImage {
	row := pulledImage{Name: p.Name, Digest: p.Digest, ID: p.ID, Source: p.Source, Unpacked: p.Unpacked}
	counted := make(map[int]bool)
	for _, f := range p.Files {
		if f.Mode.IsRegular() && !counted[f.Contents] {
			counted[f.Contents] = true
			row.Files, row.Bytes = row.Files+1, row.Bytes+f.Size
		}
	}
	return row
}

func (v *pullVerb) report(out io.Writer, p pulledImage) error {
	v.result.Images = append(v.result.Images, p)
	source := outside.Line(p.Source)
	text := fmt.Sprintf("Pulled %s from %s (%s unpacked).", p.Name, source, images.Size(p.Bytes))
	if !p.Unpacked {
		text = fmt.Sprintf("The cache already has %s as it is in %s.", p.Name, source)
	}
	_, err := fmt.Fprintf(out, "%s\n  digest: %s\n", text, p.Digest)
	return err
}

// composeImages returns the published images that the services of some compose files run, and those of the repository's
// Go programs.
func composeImages(files []string) (published, own []images.Request, _ error) {
	services, err := readServices(files)
	if err != nil {
		return nil, nil, err
	}
	inShell, err := builtNames(files)
	if err != nil {
		return nil, nil, err
	}
	for _, s := range services {
		switch {
		case !s.Built && s.Image != "":
			published = append(published, images.Request{Name: s.Image})
		case s.Guessed: // the compose file has Docker pull it
			own = append(own, images.Request{Name: s.ImageNames[0]})
		case s.Built && s.HasGo:
			request := images.Request{Name: s.ImageNames[0], Built: s.ImageNames}
			if names := inShell[s.Name]; names != nil {
				request.Built = names
			}
			own = append(own, request)
		}
	}
	return published, own, nil
}

// A composeService is what the reader of compose files says about the image of a service.
type composeService struct {
	Name, Image           string
	ImageNames            []string
	Built, HasGo, Guessed bool
}

func readServices(files []string, flags ...string) ([]composeService, error) {
	reader, err := ComposeReader()
	if err != nil {
		return nil, console.Environment(err)
	}
	var said bytes.Buffer
	cmd := exec.Command(reader, slices.Concat(flags, []string{"--"}, files)...)
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil && said.Len() > 0 {
		return nil, console.Usage("%s", bytes.TrimSpace(said.Bytes()))
	}
	var stack struct{ Services []composeService }
	if err == nil {
		err = json.Unmarshal(out, &stack)
	}
	if err != nil {
		return nil, console.Environment(fmt.Errorf("cannot read %s: %w", files[0], err))
	}
	return stack.Services, nil
}

// ComposeReader returns the binary of the program that reads compose files.
func ComposeReader() (string, error) { return ownTool("sim/compose/reader", "reads compose files") }

// ownTool returns the binary of a program in one of Terrella's nested modules, built from the same source as this
// command. The job completes the words "the program that".
func ownTool(dir, job string) (binary string, err error) {
	origin, err := self.Find()
	if err != nil {
		return "", err
	}
	program := link.Published(self.Module+"/"+dir, origin.Version)
	if origin.Clone != "" {
		program = filepath.Join(origin.Clone, dir)
	}
	goCommand := func(dir string, args ...string) *exec.Cmd {
		if args[0] == "build" {
			console.Screen.Note("building the program that " + job + ", which is done once")
		}
		cmd := exec.Command("go", args...)
		cmd.Dir, cmd.Env = dir, append(toolchain.ForCompilers(os.Environ()), "PWD="+dir)
		return cmd
	}
	if binary, err = (link.Build{Go: goCommand, Dir: os.TempDir()}).Tool(program); err != nil {
		return "", fmt.Errorf("cannot build the program that %s: %w", job, err)
	}
	return binary, nil
}
