// Package etcd starts the real etcd, which is built from its Go code.
package etcd

import (
	"bufio"
	"cmp"
	"context"
	"net"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/pinned"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/server"
	"github.com/terrella-go/terrella/sim/services/internal/tools"
)

const version = pinned.EtcdVersion

var program = control.Program{Path: pinned.Etcd}

// New returns the server of services.Etcd.
func New() server.Kind { return new(kind) }

type kind struct {
	goserver.Base
	clients *url.URL // where it listens
	alone   bool
}

func (k *kind) Takes() (string, []string)          { return "etcd", []string{"Setting"} }
func (k *kind) URL(s *server.Instance) string      { return k.clients.Scheme + "://" + s.Addr() }
func (k *kind) Step(*server.Instance) control.Step { return k.StepOf(program, "etcd") }

func (k *kind) Prepare(s *server.Instance) (*hooks.Image, error) {
	if k.clients == nil { // no image has set the server up
		k.Args = goserver.AsFlags(s.Options.Settings)
		if err := k.read(s.Options.Value); err != nil {
			return nil, err
		}
	}
	return k.Supervise(s)
}

// read takes from the server's settings what it needs to ask the server.
func (k *kind) read(value func(name, usual string) string) (err error) {
	first, _, _ := strings.Cut(value("listen-client-urls", "http://localhost:2379"), ",")
	if k.clients, err = url.Parse(first); err != nil {
		return err
	}
	k.At = k.clients.Port()
	k.alone = !strings.Contains(value("initial-cluster", ""), ",") && value("discovery", "") == ""
	return nil
}

func (k *kind) Answers(ctx context.Context, s *server.Instance) bool {
	host := k.clients.Hostname()
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	conn, err := s.Node.Net().DialContext(ctx, "tcp", net.JoinHostPort(host, k.At))
	if err != nil {
		return false
	}
	if k.alone && k.clients.Scheme == "http" {
		return answersOK(conn, "/health")
	}
	conn.Close()
	return true
}

// Bitnami reads a service with the image bitnami/etcd.
func Bitnami(r *goserver.Reader) {
	if r.Vars["ETCD_ROOT_PASSWORD"] != "" {
		r.Problem("environment", "it has ETCD_ROOT_PASSWORD, but no script of the image runs that would add the user")
	}
	usual := []string{"ETCD_DATA_DIR=/bitnami/etcd/data", "ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379",
		"ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379"}
	if _, ok := r.File("etcd.yaml"); ok {
		usual = append(usual, "ETCD_CONFIG_FILE=/opt/bitnami/etcd/conf/etcd.yaml")
	}
	runsEtcd(r, usual)
}

// Read reads a service with one of etcd's own images.
func Read(r *goserver.Reader) { runsEtcd(r, nil) }

// runsEtcd has a service run etcd. The image's usual variables hold where the service says nothing else.
func runsEtcd(r *goserver.Reader, usual []string) {
	r.NoteVersion("etcd", version)
	k := kind{Base: goserver.Base{Args: r.Arguments("entrypoint.sh", "run.sh", "etcd")}}
	if len(k.Args) > 0 && !strings.HasPrefix(k.Args[0], "-") {
		r.RefuseCommand(k.Args)
		k.Args = nil
	}
	a := tools.Parse(k.Args, "")
	flagOf := func(variable string) string {
		return strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(variable, "ETCD_"), "_", "-"))
	}
	settings := make(map[string]string)
	for name, value := range r.Vars {
		if strings.HasPrefix(name, "ETCD_") {
			settings[flagOf(name)] = value
		}
	}
	for name := range a.Flags {
		settings[name] = a.Value(name)
	}
	var env []string
	for _, variable := range usual {
		if name, value, _ := strings.Cut(variable, "="); settings[flagOf(name)] == "" {
			env, settings[flagOf(name)] = append(env, variable), value
		}
	}
	if settings["enable-v2"] == "true" {
		r.Problem("environment", "it enables the API v2, which etcd %s does not have", version)
	}
	if name := settings["config-file"]; name != "" { // then etcd reads nothing else
		text, _ := r.File(path.Base(name))
		settings = goserver.ParseProperties(text)
	}
	err := k.read(func(name, usual string) string { return cmp.Or(strings.Trim(settings[name], `"'`), usual) })
	if err != nil {
		r.Problem("", "%v", err)
	}
	if k.Files, err = image.Disk(r.Files); err != nil {
		r.Problem("volumes", "%v", err)
	}
	r.Runs(program, func(c *control.Container) server.Kind {
		c.Env = slices.Concat(c.Env, env)
		fresh := k
		return &fresh
	})
}

// answersOK reports whether an HTTP server answers a path with 200. It closes the connection.
func answersOK(conn net.Conn, path string) bool {
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(5 * time.Second))
	conn.Write([]byte("GET " + path + " HTTP/1.0\r\n\r\n")) // if this fails, so does the reading
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	return err == nil && response.StatusCode == http.StatusOK
}
