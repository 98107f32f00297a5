package firstfailure

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/terrella-go/terrella/test/measure"
)

// A target is the test of a bug, built with one checkout.
type target struct {
	terrella, binary string
	module, results  string // directories
	pattern          string // as -test.run wants it
	shows            func(property, message string) bool
}

// once returns a stored result, or runs a search with an empty directory and a file for its output.
func (t *target) once(name string, search func(out string, log io.Writer) (result, error)) (result, error) {
	out := filepath.Join(t.results, name)
	return measure.Once(out+".json", func() (result, error) {
		// The failures of an interrupted search would be found at once.
		if err := os.RemoveAll(out); err != nil {
			return result{}, err
		}
		if err := os.MkdirAll(out, 0o777); err != nil {
			return result{}, err
		}
		log, err := os.Create(out + ".log")
		if err != nil {
			return result{}, err
		}
		defer log.Close()
		r, err := search(out, log)
		if err != nil {
			return r, fmt.Errorf("%w; the output is in %s", err, log.Name())
		}
		return r, nil
	})
}

// goTest runs the worlds of a plain go test.
func (t *target) goTest(ctx context.Context, base int) (result, error) {
	return t.once(fmt.Sprint("test-", base), func(out string, log io.Writer) (result, error) {
		pattern := strings.Replace(t.pattern, "$", suffix(base)+"$", 1)
		cmd := command(ctx, t.module, t.binary,
			"-test.run="+pattern, "-test.v=test2json", "-test.timeout=10m", "-sim.shrinktime=0", "-sim.dir="+out)
		var output strings.Builder
		cmd.Stdout = io.MultiWriter(log, &output)
		cmd.Stderr = log
		err := cmd.Run()
		r := t.judge(savedFailures(out))
		switch {
		case ctx.Err() != nil:
			return r, ctx.Err()
		case err != nil && !r.Found && !r.Other:
			return r, fmt.Errorf("the test has failed without a failure file: %w", err)
		case err == nil && !strings.Contains(output.String(), " sim.worlds "): // a test attribute
			return r, fmt.Errorf("%s has run no world", pattern)
		}
		r.CPU = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
		return r, nil
	})
}

// campaign runs terrella fuzz until it has saved a failure of the bug, or has used up its CPU time.
func (t *target) campaign(ctx context.Context, base int, limit time.Duration, flags []string) (result, error) {
	name := fmt.Sprintf("campaign-%v-%s-%d", limit, digest(flags...), base)
	return t.once(name, func(out string, log io.Writer) (result, error) {
		running, interrupt := context.WithCancel(ctx)
		defer interrupt()
		// The flag --for counts real time, of which a busy machine needs much more than the limit.
		cmd := command(running, t.module, t.terrella, "fuzz", ".", "--json", "--workers=1", "--shrinktime=0",
			"--run="+t.pattern, "--out="+out, fmt.Sprint("--seed=", base+1), fmt.Sprint("--for=", time.Hour+20*limit))
		cmd.Args = append(cmd.Args, flags...)
		var reply bytes.Buffer
		cmd.Stdout = io.MultiWriter(log, &reply)
		cmd.Stderr = log
		if err := cmd.Start(); err != nil {
			return result{}, err
		}
		ended := make(chan struct{})
		go func() {
			cmd.Wait() // the reply says whether the campaign has worked
			close(ended)
		}()
		cpu, seen := t.watch(cmd.Process.Pid, out, limit, ended)
		interrupt()
		<-ended
		if ctx.Err() != nil {
			return result{}, ctx.Err()
		}
		reported, err := reportedFailures(reply.Bytes())
		if err != nil {
			return result{}, err
		}
		if cpu == 0 {
			return result{}, fmt.Errorf("no worker was seen; its name must end in %s", workerSuffix)
		}
		r := t.judge(append(seen, reported...))
		r.CPU = cpu
		return r, nil
	})
}

// watch waits until a campaign has found the bug, has reached the limit, or has ended by itself.
func (t *target) watch(pid int, out string, limit time.Duration, ended <-chan struct{}) (time.Duration, []failure) {
	var m meter
	for {
		seen := savedFailures(out)
		m.update(readProcess(pid))
		if m.used >= limit || t.judge(seen).Found {
			return m.used, seen
		}
		// Looking costs CPU too, so it happens just often enough for an error of 2 %.
		pause := min(max(m.used/50, 5*time.Millisecond), 100*time.Millisecond)
		select {
		case <-ended:
			return m.used, seen
		case <-time.After(pause):
		}
	}
}

// A failure has the fields that failure files and the findings of a campaign have in common.
type failure struct{ Test, Property, Message string }

func (t *target) judge(failures []failure) (r result) {
	for _, f := range failures {
		if t.shows(f.Property, f.Message) {
			r.Found = true
		} else {
			r.Other = true
		}
	}
	return r
}

// savedFailures reads the failure files below a directory. It ignores what it can't read, because
// a campaign is writing and moving files meanwhile.
func savedFailures(dir string) (all []failure) {
	_ = filepath.WalkDir(dir, func(name string, _ fs.DirEntry, _ error) error {
		if filepath.Ext(name) != ".json" {
			return nil
		}
		var f failure
		data, err := os.ReadFile(name)
		if err == nil {
			err = json.Unmarshal(data, &f)
		}
		if err == nil && f.Test != "" {
			all = append(all, f)
		}
		return nil
	})
	return all
}

// reportedFailures reads the reply of terrella fuzz, which also has the failures that got no file.
func reportedFailures(data []byte) (all []failure, _ error) {
	var reply struct {
		Error    string
		Findings []struct {
			Smallest failure
			Others   []failure
		}
	}
	if err := json.Unmarshal(data, &reply); err != nil {
		return nil, fmt.Errorf("cannot read the campaign's reply: %w", err)
	}
	if reply.Error != "" {
		return nil, fmt.Errorf("the campaign did not work: %s", reply.Error)
	}
	for _, bucket := range reply.Findings {
		all = append(all, bucket.Smallest)
		all = append(all, bucket.Others...)
	}
	return all, nil
}
