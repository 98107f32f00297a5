package fuzz

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/campaign/remote"
)

// natsProgram is the program that speaks with NATS servers, so that this one need not.
const natsProgram = "terrella-nats"

// queueProgram returns the program that keeps the queue, empty if none is wanted.
func (f *fuzz) queueProgram() (string, error) {
	if f.nats == "" {
		return "", nil
	}
	program, err := findBeside(natsProgram)
	if err != nil {
		return "", console.Environment(fmt.Errorf("--nats needs the program %s, and it is %w. It is a module of its own, so that nobody else has to build a NATS server: "+
			"run `go install %s/nats/%s@latest`, or `go install ./%[4]s` in the directory nats of a clone", natsProgram, err, self.Module, natsProgram))
	}
	return program, nil
}

// join has a campaign take its worlds from the queue on a NATS server, and share what it finds there.
func (f *fuzz) join(program string, config *campaign.Config, seeded bool) (end func(), err error) {
	args := []string{"queue", "--campaign", f.campaign}
	env := append(os.Environ(), "NATS_URL="+f.nats) // there may be a password in it, and arguments are there for all to see
	access := ""
	if f.nats == "embedded" {
		store := filepath.Join(f.folder, "nats")
		file, token, err := newToken(store)
		if err != nil {
			return nil, console.Environment(err)
		}
		args = append(args, "--store", store)
		env = append(env, "NATS_USER="+token, "NATS_PASSWORD=")
		access = fmt.Sprintf(" (on this machine, with NATS_USER=\"$(cat %s)\")", shell.Quote(file))
	}
	if f.runs > 0 {
		args = append(args, "--runs", fmt.Sprint(f.runs))
	}
	if seeded {
		args = append(args, "--seed", f.seed)
	}
	queue, hello, err := remote.Start(func() *exec.Cmd {
		cmd := exec.Command(program, args...)
		cmd.Env, cmd.Stderr = env, os.Stderr
		return cmd
	})
	if err != nil {
		return nil, console.Environment(err)
	}
	config.Note(fmt.Sprintf("campaign %s; others take part with --nats %s --campaign %s%s", f.campaign, hello.Server, f.campaign, access))
	config.Queue, config.Seed, f.runs = queue, uint64(hello.Seed), hello.Runs
	config.Mixed, config.Sweep = f.runs == 0, f.mix()
	config.Found = func(found *findings.Finding) {
		if found.File == "" {
			return // the queue has it as it was found
		}
		data, err := os.ReadFile(found.File)
		if err == nil {
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			err = queue.Share(ctx, found.Key().ID+"/"+filepath.Base(found.File), data)
		}
		if err != nil {
			config.Note(fmt.Sprintf("%s is not shared: %v", found.File, err))
		}
	}
	return queue.Close, nil
}

// newToken draws what lets others into an embedded server, and leaves it in a file that only this user
// can read.
func newToken(store string) (file, token string, err error) {
	if file, err = filepath.Abs(filepath.Join(store, "token")); err != nil {
		return "", "", err
	}
	if err := os.MkdirAll(store, 0o777); err != nil {
		return "", "", err
	}
	_ = os.Remove(file) // of an earlier server
	out, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return "", "", err
	}
	token = rand.Text()
	_, err = out.WriteString(token)
	return file, token, errors.Join(err, out.Close())
}

// findBeside returns where a program is: beside this one, or in PATH.
func findBeside(name string) (string, error) {
	program, err := os.Executable()
	if err == nil {
		beside := filepath.Join(filepath.Dir(program), name)
		if strings.HasSuffix(program, ".exe") {
			beside += ".exe"
		}
		if info, err := os.Stat(beside); err == nil && info.Mode().IsRegular() {
			return beside, nil
		}
	}
	found, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("neither in PATH nor beside %s", program)
	}
	return found, nil
}
