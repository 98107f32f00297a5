package image

import (
	"bytes"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine"
)

// An Own image is one that the team has built. It runs with its own files and command, but the programs that are linked
// into the test take the place of the repository's binaries.
type Own struct {
	*Real
	programs []control.Step
}

// Cached reports whether the cache has an image, by its name or by a digest that may be "".
func Cached(name, digest string) bool {
	return digest != "" && images.Cached(images.Pinned(name, digest)) || images.Cached(name)
}

// smallestProgram is less than the size of any Go program.
const smallestProgram = 512 << 10

// Offer describes a cached image to the reader of compose files, which looks for the repository's programs in it.
func Offer(name, digest string) (stack.Offer, error) {
	offer := stack.Offer{Name: name}
	m, err := find(name, digest)
	if err != nil {
		return offer, err
	}
	for _, f := range m.Files {
		if f.Mode.IsRegular() && f.Mode&0o111 != 0 && f.Size >= smallestProgram {
			offer.Executables = append(offer.Executables, stack.File{Path: "/" + f.Name, Source: m.Path(f)})
		}
	}
	return offer, nil
}

// LoadOwn is [Load] for an image in which some programs replace the files at their Executable.
func LoadOwn(name, digest string, o stack.Overrides, programs []control.Step) (*Own, error) {
	o.Files = slices.Clip(o.Files)
	for _, p := range programs {
		o.Files = append(o.Files, stack.File{Path: p.Executable, Mode: 0o755, Data: machine.GuestFile(p.Executable)})
	}
	r, err := Load(name, digest, &o)
	return &Own{r, programs}, err
}

// Fill returns a container that runs the image. It keeps what the image says nothing about, such as the name.
func (o *Own) Fill(c control.Container) control.Container {
	c = o.Real.Fill(c)
	c.Steps, c.Server, c.Daemon = []control.Step{o.step(c.Steps[0].Args)}, false, false
	for _, p := range o.programs {
		c.Programs = append(c.Programs, p.Executable)
	}
	for _, dir := range o.image.Config.Volumes {
		c.Volumes = append(slices.Clip(c.Volumes), path.Join("/", dir))
	}
	return c
}

// Check returns the step of the image's health check, which has to have one.
func (o *Own) Check() control.Step { return o.step(o.Health.Args) }

// step returns what carries out a command. One that names a program of the repository needs no real process.
func (o *Own) step(args []string) control.Step {
	file := o.lookPath(args[0])
	for _, p := range o.programs {
		if p.Executable == file {
			p.Args = args
			return p
		}
	}
	return control.Step{Args: args, Script: &control.Script{Guests: o.programs, Init: o.container.Image.Init}}
}

// lookPath returns the file that a command stands for, once links are followed. It returns "" if there is none.
func (o *Own) lookPath(command string) (file string) {
	names := []string{command}
	if !strings.Contains(command, "/") {
		names = nil
		for _, v := range o.container.Env {
			if dirs, ok := strings.CutPrefix(v, "PATH="); ok {
				for dir := range strings.SplitSeq(dirs, ":") {
					names = append(names, path.Join(dir, command))
				}
			}
		}
	}
	hooks.Images.Extend(o.container.Files, func(to any) error {
		for _, name := range slices.Backward(names) {
			if !path.IsAbs(name) {
				name = path.Join(o.container.Dir, name)
			}
			at, err := hooks.OfDisk(to.(*disk.Disk)).Locate(name, true, nil)
			if err == nil && at.Exists && at.Mode&0o111 != 0 {
				file = "/" + at.Name
			}
		}
		return fs.SkipAll // nothing is to be kept
	})
	return file
}

// Outdated returns the sources of those of some files that the image lacks, or has with other contents.
func (o *Own) Outdated(files []stack.File) (sources []string) {
	hooks.Images.Extend(o.container.Files, func(to any) error {
		d := to.(*disk.Disk)
		for _, f := range files {
			at, _ := hooks.OfDisk(d).Locate(f.Path, true, nil) // then it can't be read either
			was, err := disk.ReadFile(d, at.Name)
			isReplaced := slices.ContainsFunc(o.programs, func(p control.Step) bool {
				return p.Executable == "/"+at.Name
			})
			if is, _ := outside.ReadFile(f.Source, MaxFile); !isReplaced && (err != nil || !bytes.Equal(was, is)) {
				sources = append(sources, f.Source)
			}
		}
		return fs.SkipAll
	})
	return sources
}
