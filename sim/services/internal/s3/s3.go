// Package s3 starts the fake of S3, which is a program of the module sim/services/servers.
package s3

import (
	"context"
	"fmt"
	"net"
	"regexp"
	"slices"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// AddBucket applies the option Bucket.
func AddBucket(o *server.Options, name string) error {
	o.More = append(o.More, bucket(name))
	return bucket(name).check()
}

type bucket string

var bucketName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]+[a-z0-9](\.[a-z0-9][a-z0-9-]+[a-z0-9])*$`)

func (b bucket) check() error {
	if !bucketName.MatchString(string(b)) || len(b) > 63 || net.ParseIP(string(b)) != nil {
		return fmt.Errorf("%q is no name of a bucket; want 3 to 63 small letters, digits and hyphens", b)
	}
	return nil
}

func (b bucket) flag() string { return "--bucket=" + string(b) }

var program = control.OwnProgram("sim/services/servers/s3")

// New returns the server of services.S3.
func New() server.Kind { return &kind{goserver.Base{At: "9000"}} }

type kind struct{ goserver.Base }

func (k *kind) Takes() (string, []string)          { return "S3", []string{"Bucket", "Setting"} }
func (k *kind) URL(s *server.Instance) string      { return "http://" + s.Addr() }
func (k *kind) Step(*server.Instance) control.Step { return k.StepOf(program, "s3") }

func (k *kind) Answers(ctx context.Context, s *server.Instance) bool { return s.Listens(ctx, k.At) }

func (k *kind) Prepare(s *server.Instance) (*hooks.Image, error) {
	for _, set := range s.Options.Settings {
		if set.Name != "fsync" {
			return nil, fmt.Errorf("this S3 has no setting %s; it has fsync", set.Name)
		}
		if err := set.CheckBool(); err != nil {
			return nil, err
		}
	}
	k.Args = slices.Concat(k.Args, goserver.AsFlags(s.Options.Settings), []string{"--address=:" + k.At})
	for _, b := range server.Given[bucket](&s.Options) {
		k.Args = append(k.Args, b.flag())
	}
	s.Container.Faults = []string{"internal-error", "slow-down", "write-conflict"}
	s.Container.Storage = storage(k.At)
	return k.Supervise(s)
}
