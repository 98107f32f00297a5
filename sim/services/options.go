package services

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// An Option changes how a server is set up. One that makes no sense for the server fails the world.
type Option struct {
	name  string // of the function that makes it
	apply func(*options) error
}

type options struct {
	settings []setting // the last of a name holds
	schema   []string
	primary  *Server
	more     []any // what the options of one kind add, in types of its own; see given
}

// apply takes a list of options, and refuses those that a kind does not have.
func (o *options) apply(k kind, list []Option) error {
	title, names := k.takes()
	for _, option := range list {
		switch {
		case option.apply == nil:
			return errors.New("an option is empty")
		case len(names) == 0:
			return fmt.Errorf("%s has no option %s, and no others", title, option.name)
		case !slices.Contains(names, option.name):
			return fmt.Errorf("%s has no option %s; it has %s", title, option.name, strings.Join(names, ", "))
		}
		if err := option.apply(o); err != nil {
			return err
		}
	}
	return nil
}

// given returns the values of one type that options have added, in order.
func given[T any](o *options) (values []T) {
	for _, v := range o.more {
		if v, ok := v.(T); ok {
			values = append(values, v)
		}
	}
	return values
}

type setting struct{ name, value string }

// Setting sets a parameter of postgresql.conf, of redis.conf or of MariaDB's my.cnf, such as "fsync" or "maxmemory".
func Setting(name, value string) Option {
	return Option{"Setting", func(o *options) error {
		if name == "" || strings.ContainsAny(name, "= \t\n\x00") || name[0] == '-' {
			return fmt.Errorf("%q is no name of a setting", name)
		}
		o.settings = append(o.settings, setting{strings.ToLower(name), value})
		return nil
	}}
}

// Schema has the client of PostgreSQL or of MariaDB run SQL files, in order, when the data directory is made.
// A name may be a pattern such as "migrations/*.up.sql", whose files run in the order of their numbers. An
// error in a file fails the world.
func Schema(files ...string) Option {
	return Option{"Schema", func(o *options) error {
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
	return Option{"AppendOnly", func(o *options) error {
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
	return Option{"ReplicaOf", func(o *options) error {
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
