//go:build linux

package provision

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	simnet "github.com/terrella-go/terrella/net"
)

// The limits of a step: real time for one computation, and virtual time for all.
const mostComputing, mostWaiting = 10 * time.Minute, 24 * time.Hour

// run runs a step, outside of any world, and returns its disk.
func (s Step) run() (d *disk.Disk, err error) {
	var output []string
	fail := func(why error) {
		err = why
		kernel.Stop()
	}
	m := &machine.Machine{
		Name: Host, Number: 1, Variables: s.Env,
		Disk:       func() *disk.Disk { return d },
		Print:      func(line string) { output = append(output, line) },
		Supervisor: machine.Supervisor{Watchdog: mostComputing, Fail: func(_, message, _ string) { fail(errors.New(message)) }},
	}
	defer m.Release()
	config := kernel.Config{Strategy: kernel.FIFO, MaxTime: mostWaiting}
	if s.Client != nil {
		config.OnPanic = func(v any) { fail(panicked(v)) }
	}
	result := kernel.Run(config, func() {
		if d, err = s.newDisk(); err != nil {
			return
		}
		network, _ := simnet.New(simnet.Config{}) // the zero configuration and the name are valid
		m.Host, _ = network.AddHost(m.Name)
		if m.Installed().Show(s.Program); s.Client != nil {
			becomeClient(network)
		}
		group, p, done := kernel.NewGroup(), goproc.New(m), make(chan struct{})
		group.SetProcess(p, goproc.Hosted)
		group.Go(0, func() {
			err = p.Run(context.Background(), "/bin/sh", append([]string{"-ec", s.Script, "sh"}, s.Args...))
			p.End()
			close(done)
		})
		if s.Client != nil {
			if err := s.runClient(d, done); err != nil {
				fail(err)
			}
		}
		if s.driver != nil {
			ctx, cancel := context.WithTimeout(context.Background(), mostWaiting/24)
			defer cancel()
			go func() {
				<-done
				fail(cmp.Or(err, errors.New("its programs have ended")))
			}()
			why := s.driver(ctx, d, m.Host)
			if why != nil {
				time.Sleep(time.Second) // if the programs are ending, they know better why
			}
			fail(why)
		}
		<-done
	})
	var end *goproc.EndError
	switch {
	case errors.As(err, &end) && len(output) > 0:
		return nil, errors.New("its programs say\n    " + strings.Join(output[max(len(output)-20, 0):], "\n    "))
	case err == nil && result.Outcome != kernel.Done:
		return nil, fmt.Errorf("its programs do not end (%v)", result.Outcome)
	}
	return d, err
}

func (s Step) newDisk() (*disk.Disk, error) {
	o := disk.Options{Now: time.Now}
	if s.Before != nil {
		o.Files = s.Before
	}
	d := disk.New(o)
	for _, f := range s.Files {
		name := path.Clean(f.Name)[1:]
		if err := errors.Join(d.MkdirAll(path.Dir(name), 0o755), disk.WriteFile(d, name, f.Data, 0o644)); err != nil {
			return nil, err
		}
	}
	if s.Around != nil {
		return d, s.Around(d)
	}
	return d, nil
}

// Output runs a step that makes one file, and returns what that holds. A world may call it, and does not notice.
func Output(s Step) (data []byte, err error) {
	kernel.Outside(func() {
		var d *disk.Disk
		if d, err = s.run(); err == nil {
			data, err = disk.ReadFile(d, s.Keep[1:])
		}
	})
	return data, err
}

// Drive runs a step whose script starts a server, and calls driver beside it with the disk and the network of that
// machine. The step ends when driver returns, or fails when the script does. A world may call Drive, and does not
// notice.
func Drive(s Step, driver Driver) (err error) {
	s.driver = driver
	kernel.Outside(func() { _, err = s.run() })
	return err
}
