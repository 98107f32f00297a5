package services

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// An Option changes how a server is set up. One that makes no sense for the server fails the world.
type Option struct{ apply func(*options) error }

type options struct {
	settings []setting // the last of a name holds
	schema   []string
	primary  *Server
}

type setting struct{ name, value string }

// Setting sets a parameter of postgresql.conf or of redis.conf, such as "fsync" or "maxmemory".
func Setting(name, value string) Option {
	return Option{func(o *options) error {
		if name == "" || strings.ContainsAny(name, "= \t\n\x00") || name[0] == '-' {
			return fmt.Errorf("%q is no name of a setting", name)
		}
		o.settings = append(o.settings, setting{strings.ToLower(name), value})
		return nil
	}}
}

// Schema has psql run SQL files, in order, when PostgreSQL's data directory is made. A name may be a
// pattern such as "migrations/*.up.sql", whose files run in the order of their numbers. An error in a file
// fails the world.
func Schema(files ...string) Option {
	return Option{func(o *options) error {
		if len(files) == 0 {
			return errors.New("the option Schema names no file")
		}
		o.schema = append(o.schema, files...)
		return nil
	}}
}

// AppendOnly has Redis log each write. Sync says when the log is made durable: "always", "everysec" or
// "no". Without this option Redis only saves a snapshot now and then, as it does by default.
func AppendOnly(sync string) Option {
	return Option{func(o *options) error {
		if !slices.Contains([]string{"always", "everysec", "no"}, sync) {
			return fmt.Errorf(`the option AppendOnly has %q; want "always", "everysec" or "no"`, sync)
		}
		o.settings = append(o.settings, setting{"appendonly", "yes"}, setting{"appendfsync", sync})
		return nil
	}}
}

// ReplicaOf makes the server an asynchronous, streaming replica of another. It has the schema and the
// settings of its primary, and answers reads. [Server.Promote] makes it a primary.
func ReplicaOf(primary *Server) Option {
	return Option{func(o *options) error {
		if primary == nil {
			return errors.New("the option ReplicaOf has no server")
		}
		o.primary = primary
		return nil
	}}
}

// value returns a setting, or what it is by default.
func (o *options) value(name, usual string) string {
	for _, s := range slices.Backward(o.settings) {
		if s.name == name {
			return s.value
		}
	}
	return usual
}

// refuse returns an error if one of some settings is given.
func (o *options) refuse(names ...string) error {
	for _, s := range o.settings {
		if slices.Contains(names, s.name) {
			return fmt.Errorf("the setting %s belongs to this package; to choose it, use World.Exec", s.name)
		}
	}
	return nil
}
