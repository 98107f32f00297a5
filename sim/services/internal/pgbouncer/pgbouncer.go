// Package pgbouncer starts the installed PgBouncer, for services.PgBouncer and for the images of compose files.
package pgbouncer

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A pooler writes a recipe.
type pooler struct {
	*recipe.Reader
	server, version     string
	databases, settings string // lines of pgbouncer.ini, by section
}

// newPooler finds the installation.
func newPooler(s *stack.Service, tag string) (p *pooler, err error) {
	p = &pooler{Reader: recipe.NewReader(s, strings.TrimPrefix(tag, "v"))}
	if p.server, err = installed.PgBouncer(); err == nil {
		p.version, err = recipe.VersionOf(p.server, "--version")
	}
	return p, err
}

// set adds a setting, unless its value is empty. The last of a name holds.
func (p *pooler) set(name, value string) {
	if value != "" {
		p.settings += name + " = " + value + "\n"
	}
}

func (p *pooler) ini() string { return "[databases]\n" + p.databases + "[pgbouncer]\n" + p.settings }

// account returns a line of the list of users.
func account(user, password string) string {
	quote := strings.NewReplacer(`"`, `""`).Replace
	return `"` + quote(user) + `" "` + quote(password) + "\"\n"
}

// lineOf matches the lines of pgbouncer.ini that have some settings, and their values.
func lineOf(names string) *regexp.Regexp {
	return regexp.MustCompile(`(?m)^[ \t]*(?:` + names + `)[ \t]*=[ \t]*(.*?)[ \t\r]*$`)
}

// valueIn returns the last value of a setting, or "".
func valueIn(ini, name string) (value string) {
	for _, m := range lineOf(name).FindAllStringSubmatch(ini, -1) {
		value = m[1]
	}
	return value
}

// with returns settings in which one has a value. A second section of the same name would reset all others.
func with(ini, name, value string) string {
	const section = "[pgbouncer]"
	return strings.Replace(lineOf(name).ReplaceAllString(ini, ""), section, section+"\n"+name+" = "+value, 1)
}

// serve fills in how the pooler starts with a file of settings. It runs as the node's user, and logs to the node's log.
func (p *pooler) serve(name, ini string) {
	ini = lineOf("user|logfile|pidfile|unix_socket_group").ReplaceAllString(ini, "")
	if dir := valueIn(ini, "unix_socket_dir"); path.IsAbs(dir) {
		p.Dirs = append(p.Dirs, dir)
	}
	p.Add(stack.File{Path: name, Mode: 0o644, Data: []byte(ini)})
	p.Command, p.Port = []string{p.server, name}, cmp.Or(valueIn(ini, "listen_port"), "6432")
	p.Login.Port = p.Port
}

// New returns the server of services.PgBouncer, which leads to a server of PostgreSQL.
func New(to *server.Instance) server.Kind { return &kind{to: to} }

type kind struct {
	recipe.Runner
	to *server.Instance
}

func (k *kind) Takes() (string, []string) { return "PgBouncer", []string{"Setting"} }

func (k *kind) URL(s *server.Instance) string {
	u, _ := url.Parse(k.to.Kind.URL(k.to)) // Prepare has tried it
	u.Host = s.Addr()
	return u.String()
}

func (k *kind) Prepare(s *server.Instance) (*hooks.Image, error) {
	var to *url.URL
	if k.to != nil {
		to, _ = url.Parse(k.to.Kind.URL(k.to))
	}
	if to == nil || to.Scheme != "postgres" {
		return nil, errors.New("PgBouncer needs a server of PostgreSQL")
	}
	if err := s.Options.Refuse("user", "logfile", "pidfile", "unix_socket_dir", "auth_file"); err != nil {
		return nil, err
	}
	p, err := newPooler(new(stack.Service), "")
	if err != nil {
		return nil, err
	}
	const dir = "/etc/pgbouncer"
	p.databases = fmt.Sprintf("* = host=%s port=%s\n", to.Hostname(), to.Port())
	p.settings = "listen_addr = *\npool_mode = transaction\nauth_type = trust\nadmin_users = postgres\n" +
		"auth_file = " + dir + "/userlist.txt\nignore_startup_parameters = extra_float_digits\n"
	for _, set := range s.Options.Settings {
		if strings.ContainsAny(set.Value, "\r\n") {
			return nil, fmt.Errorf("the setting %s has more than one line", set.Name)
		}
		p.settings += set.Name + " = " + set.Value + "\n"
	}
	p.Provide(dir+"/userlist.txt", 0o600, account(to.User.Username(), ""))
	p.serve(path.Join(dir, "pgbouncer.ini"), with(p.ini(), "unix_socket_dir", ""))
	p.Env, k.Recipe = []string{recipe.PlainPath}, p.Done()
	return k.Runner.Prepare(s)
}
