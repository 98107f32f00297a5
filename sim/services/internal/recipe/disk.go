package recipe

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
)

// Disk returns what a new disk of the server has. It uses the real machine.
func (r *Recipe) Disk() (*hooks.Image, error) {
	r.disk.mu.Lock()
	defer r.disk.mu.Unlock()
	if r.disk.image == nil && r.disk.err == nil {
		r.disk.image, r.disk.err = r.makeDisk()
	}
	return r.disk.image, r.disk.err
}

// makeDisk runs the steps. Only the last sees the service's files, so an edit of those repeats no other.
func (r *Recipe) makeDisk() (*hooks.Image, error) {
	if len(r.steps) == 0 {
		return hooks.Images.New(func(d any) error { return r.fill(d.(*disk.Disk)) })
	}
	hash := sha256.New()
	fmt.Fprintf(hash, "%q", r.Dirs)
	for _, f := range r.files {
		data, err := f.contents()
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(hash, "%q %v %d:", f.Path, f.Mode, len(data))
		hash.Write(data)
	}
	for _, f := range r.input {
		fmt.Fprintf(hash, "input %q %d:", f.Name, len(f.Data))
		hash.Write(f.Data)
	}
	steps := slices.Clone(r.steps)
	last := &steps[len(steps)-1]
	if last.Around, last.Files = r.fill, r.input; r.Migration != nil {
		fmt.Fprintf(hash, "migration %q", r.Migration.Key)
		last.Client = r.Migration.Run
	}
	image, err := resultOf(steps, fmt.Sprintf("%x", hash.Sum(nil)))
	if err != nil {
		return nil, fmt.Errorf("cannot make the data directory: %w", err)
	}
	return image, nil
}

// fill writes all but the data directory.
func (r *Recipe) fill(d *disk.Disk) error {
	files := slices.Clone(r.files)
	for _, dir := range r.Dirs {
		var f file
		f.Path, f.Mode = dir, os.ModeDir|0o755
		files = append(files, f)
	}
	for _, f := range files {
		if err := f.writeTo(d); err != nil {
			return fmt.Errorf("the file %s: %w", f.Path, err)
		}
	}
	return nil
}

// results has what steps have made for this process, by the hash of how.
var results struct {
	mu   turn.Lock
	made map[string]result
}

type result struct {
	image *hooks.Image
	err   error
}

// resultOf returns what some steps make, one after the other. Files tells apart what the last one reads.
// It is "" for a result that only another step needs, which is not kept in memory.
func resultOf(steps []provision.Step, files string) (*hooks.Image, error) {
	last := steps[len(steps)-1]
	server, err := os.Stat(last.Program)
	if err != nil {
		return nil, err
	}
	hash := sha256.New()
	fmt.Fprint(hash, server.Size(), server.ModTime().UnixNano(), files)
	for _, s := range steps {
		fmt.Fprintf(hash, "%q %q %q %q %q", s.Program, s.Script, s.Args, s.Env, s.Keep)
	}
	name := fmt.Sprintf("%x", hash.Sum(nil)[:16])
	results.mu.Lock()
	made, ok := results.made[name]
	results.mu.Unlock()
	if ok {
		return made.image, made.err
	}
	if len(steps) > 1 {
		last.First = func() (*hooks.Image, error) { return resultOf(steps[:len(steps)-1], "") }
	}
	made.image, made.err = provision.Cached("servers", name, last)
	if files == "" {
		return made.image, made.err
	}
	results.mu.Lock()
	defer results.mu.Unlock()
	if results.made == nil {
		results.made = make(map[string]result)
	}
	results.made[name] = made
	return made.image, made.err
}

// AddStep adds a step that runs a script of Bash, which images use for their own. A step other than the last may be
// given files to read. The cache does not look at those, so the script has to change whenever they do.
func (r *Reader) AddStep(server, data, script string, env []string, files ...provision.File) {
	r.steps = append(r.steps, provision.Step{
		Script: `exec bash -eo pipefail -c "$1" setup`, Args: []string{script}, Env: env, Program: server, Keep: data,
		Files: files,
	})
}

// AddInput gives the last step a file that the server's disk does not keep.
func (r *Reader) AddInput(name string, data []byte) {
	r.input = append(r.input, provision.File{Name: name, Data: data})
}

// RunMigration returns the part of the last step's script that lets the migration run, if there is one.
func (r *Reader) RunMigration() string {
	if r.Migration == nil {
		return ""
	}
	return provision.AwaitClient
}
