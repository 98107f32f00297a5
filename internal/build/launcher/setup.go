package launcher

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/subprocess"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// Variable is "on" to use the container on Linux too, and "off" to do without it on macOS.
const Variable = "TERRELLA_CONTAINER"

// SetupCommand is what users run once for each Go release.
const SetupCommand = "terrella container setup"

// Wanted reports whether tests are to run in the container. On macOS they are, once it has been set up.
func Wanted() (bool, error) {
	switch value := os.Getenv(Variable); value {
	case "on", "off":
		return value == "on", nil
	case "":
		if runtime.GOOS != "darwin" {
			return false, nil
		}
		_, err := load()
		return err == nil, nil
	default:
		return false, fmt.Errorf("%s is %q; want on or off", Variable, value)
	}
}

// A setup is what Setup has made and found out.
type setup struct {
	Engine   string   `json:"engine"`         // the path of its command
	User     string   `json:"user,omitempty"` // as whom the container has to run, for its files to be the user's
	Releases []string `json:"releases"`       // of Go, which have an image

	// These are the options of all setups so far.
	Packages []string          `json:"packages"`        // nil in a file from a release that did not record them
	Bases    map[string]string `json:"bases,omitempty"` // by the release of Go
	Writable []string          `json:"writable,omitempty"`
}

// Each user of a machine has images, containers and a volume of their own.
var (
	owner  = fmt.Sprintf("terrella-%d", os.Getuid())
	volume = owner + "-cache"
	label  = "terrella.launcher=" + owner
)

func imageOf(release string) string { return "localhost/" + owner + ":" + release }

// home returns the directory of the setup. It is not in Terrella's cache, which trims itself.
func home() (string, error) {
	dir, err := os.UserCacheDir()
	return filepath.Join(dir, "terrella-container"), err
}

const setupFile = "setup.json"

func load() (*setup, error) {
	dir, err := home()
	if err != nil {
		return nil, err
	}
	data, err := os.ReadFile(filepath.Join(dir, setupFile))
	if err != nil {
		return nil, err
	}
	s := new(setup)
	return s, json.Unmarshal(data, s)
}

// ask runs a command of the engine, and returns its output. The error has what the engine said.
func (s *setup) ask(args ...string) (string, error) {
	out, err := subprocess.Output(exec.Command(s.Engine, args...))
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", filepath.Base(s.Engine), args[0], err)
	}
	return strings.TrimSpace(string(out)), nil
}

// The arguments reach the shell as variables, so they stay text. Git is told to accept the user's
// repositories, which some engines show with another owner.
const containerfile = `ARG BASE
FROM $BASE
ARG PACKAGES
RUN set -f && apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends -- \
	$PACKAGES && apt-get clean && mkdir -m 1777 /cache && git config --system safe.directory '*'
ENV XDG_CACHE_HOME=/cache GOBIN=/cache/bin PATH=/cache/bin:$PATH TMPDIR=/var/tmp GOTOOLCHAIN=local
`

// Setup builds the image for the Go release that is used in the working directory, and returns that release. The
// engine's output goes to progress. This is the only function that makes the engine download anything.
func Setup(o Options, progress io.Writer) (release string, err error) {
	dir, err := home()
	if err != nil {
		return "", err
	}
	s := new(setup)
	before, _ := load() // there may be none
	if before != nil {
		o.Engine = cmp.Or(o.Engine, before.Engine)
	}
	if s.Engine, err = findEngine(o.Engine); err != nil {
		return "", err
	}
	if before != nil && before.Engine != s.Engine {
		return "", fmt.Errorf("the container was set up with %s; run terrella container remove first", before.Engine)
	} else if before != nil {
		s = before
	}
	p, err := readWorkplace(".", nil)
	if err != nil {
		return "", err
	}
	if before != nil && before.Packages == nil {
		fmt.Fprintln(progress, "terrella: the last setup did not record its --package and --base. "+
			"If it had any, give them once more")
	}
	if err := s.add(o, p.release); err != nil {
		return "", err
	}
	context := filepath.Join(dir, "image")
	if err := os.MkdirAll(context, 0o755); err != nil {
		return "", err
	}
	defer os.RemoveAll(context)
	if err := os.WriteFile(filepath.Join(context, "Dockerfile"), []byte(containerfile), 0o644); err != nil {
		return "", err
	}
	base := cmp.Or(s.Bases[p.release], "docker.io/library/golang:"+strings.TrimPrefix(p.release, "go"))
	build := exec.Command(s.Engine, "build", "--tag", imageOf(p.release), "--label", label,
		"--build-arg", "BASE="+base, "--build-arg", "PACKAGES="+strings.Join(s.Packages, " "), context)
	build.Stdout, build.Stderr = progress, progress
	if err := build.Run(); err != nil {
		return "", fmt.Errorf("%s could not build the image from %s with %s: %w\n"+
			"To start again without the options of earlier setups, run terrella container remove",
			filepath.Base(s.Engine), base, strings.Join(s.Packages, ", "), err)
	}
	if err := s.examine(p.release, context); err != nil {
		_, _ = s.ask("rmi", imageOf(p.release)) // the first error says more
		return "", err
	}
	if !slices.Contains(s.Releases, p.release) {
		s.Releases = append(s.Releases, p.release)
	}
	data, _ := json.Marshal(s) // these are strings
	if err := wholefile.Write(filepath.Join(dir, setupFile), data); err != nil {
		return "", err
	}
	return p.release, s.clear()
}

// findEngine returns the path of the first engine that answers.
func findEngine(given string) (string, error) {
	names := []string{"docker", "podman"}
	if given != "" {
		names = []string{given}
	}
	var silent error
	for _, name := range names {
		path, err := exec.LookPath(name)
		if err != nil {
			continue
		}
		if path, err = filepath.Abs(path); err == nil {
			_, err = (&setup{Engine: path}).ask("info")
		}
		if err == nil {
			return path, nil
		}
		silent = cmp.Or(silent, fmt.Errorf("the container engine does not answer, so start it and try again: %w", err))
	}
	return "", cmp.Or(silent, fmt.Errorf("there is no %s on the PATH. Install a container engine, "+
		"such as Docker Desktop, OrbStack, Colima or Podman", strings.Join(names, " or ")))
}

// examine checks a new image, and finds out whose the files are that it writes. Engines differ in that, and some show
// an empty directory in the place of one that they don't share.
func (s *setup) examine(release, dir string) error {
	got, err := s.ask("run", "--rm", "--pull=never", "--security-opt", "label=disable", "--volume", dir+":/probe",
		imageOf(release), "sh", "-ec", "touch /probe/written; go env GOVERSION GOHOSTARCH")
	if err != nil {
		return err
	}
	if has, _, _ := strings.Cut(got, "\n"); has != release && s.Bases[release] != "" {
		return fmt.Errorf("the base image %s has %s, and this module needs %s; name another one with --base",
			s.Bases[release], has, release)
	}
	if want := []string{release, runtime.GOARCH}; !slices.Equal(strings.Fields(got), want) {
		return fmt.Errorf("the image has %s, and this machine needs %s. An emulated processor can't run real programs",
			strings.Join(strings.Fields(got), " for "), strings.Join(want, " for "))
	}
	info, err := os.Stat(filepath.Join(dir, "written"))
	if err != nil {
		return fmt.Errorf("the engine does not share %s with its containers; let it write to your home directory", dir)
	}
	if s.User = ""; !isOurs(info) {
		s.User = fmt.Sprintf("%d:%d", os.Getuid(), os.Getgid())
	}
	return nil
}

// clear removes the containers, and the images that a later setup has replaced.
func (s *setup) clear() error {
	ids, err := s.ask("ps", "--all", "--quiet", "--filter", "label="+label)
	if err == nil && ids != "" {
		_, err = s.ask(append([]string{"rm", "--force"}, strings.Fields(ids)...)...)
	}
	if err == nil {
		_, err = s.ask("image", "prune", "--force", "--filter", "label="+label)
	}
	return err
}

// Remove removes the containers, the images and the volume that were made. It reports whether there was a setup.
func Remove() (found bool, err error) {
	s, err := load()
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	dir, _ := home() // load has found it
	if _, err := os.Stat(s.Engine); err != nil {
		return true, os.RemoveAll(dir) // the engine has been uninstalled
	}
	if err := s.clear(); err != nil {
		return true, err
	}
	things := [][2]string{{"volume", volume}}
	for _, release := range s.Releases {
		things = append(things, [2]string{"image", imageOf(release)})
	}
	for _, thing := range things {
		if _, err := s.ask(thing[0], "inspect", thing[1]); err != nil {
			continue // it is gone already
		}
		if _, err := s.ask(thing[0], "rm", thing[1]); err != nil {
			return true, err
		}
	}
	return true, os.RemoveAll(dir)
}
