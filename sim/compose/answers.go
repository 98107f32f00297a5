package compose

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
)

// This file has the options by which a test says what Terrella can't find out, or has guessed wrongly.

// Package has a service run a main package with some arguments, whatever its Dockerfile and its command say. Dir is the
// package's directory, seen from the test. The service keeps its variables and mounts, and the files that its
// Dockerfile copies. One without a Dockerfile runs in the root of the package's module.
func Package(service, dir string, args ...string) Option {
	return answer(stack.Answer{Option: "Package", Service: service, Package: dir, Args: args})
}

// Command replaces the key "command" of a service. As under Docker, it follows the entrypoint if there is one.
func Command(service string, args ...string) Option {
	return answer(stack.Answer{Option: "Command", Service: service, Args: args})
}

// Env gives a service, or a [Program], a variable in its environment. [Variable] fills in the compose file instead.
func Env(service, name, value string) Option {
	return answer(stack.Answer{Option: "Env", Service: service, Args: []string{name, value}})
}

// Before runs a command to its end before a service starts, as `docker compose run` would. That may be a migration:
//
//	compose.Before("api", "migrate", "up")
//	compose.Before("api", "../cmd/migrate", "up")
//
// If the first word is the directory of a main package, seen from the test, that program runs. The job has a node with
// a name such as api-before, and starts once the servers are ready, and all that the service depends on. Several jobs
// run in their order.
func Before(service string, args ...string) Option {
	return answer(stack.Answer{Option: "Before", Service: service, Args: args})
}

// Setup runs a command to its end before your programs start, as a developer does on the Docker host once the servers
// are ready. Like a [Program], it runs in the root of the module, has the variables of .env, and reaches the published
// ports at localhost:
//
//	compose.Setup("../cmd/shop", "migrate", "up")
//	compose.Setup("migrate", "-path=db/migrations", "-database=postgres://shop:secret@db/shop?sslmode=disable", "up")
//	compose.Setup("psql", "postgres://shop:secret@db/shop", "-f", "schema.sql")
//
// If the first word is the directory of a main package, seen from the test, that program runs. Other commands are those
// that a start script can use. The job has a node with the name setup. Several jobs run in their order.
func Setup(args ...string) Option {
	return Option{func(o *options) { o.answers = append(o.answers, stack.Answer{Option: "Setup", Args: args}) }}
}

func answer(a stack.Answer) Option {
	return Option{func(o *options) { o.answers, o.named = append(o.answers, a), append(o.named, a.Service) }}
}

// resolved returns an answer whose package is absolute. It uses the real machine.
func (r reading) resolved(a stack.Answer) (_ stack.Answer, err error) {
	if (a.Option == "Before" || a.Option == "Setup") && len(a.Args) > 0 && strings.HasPrefix(a.Args[0], ".") {
		if files, _ := fs.Glob(os.DirFS(r.path(a.Args[0])), "*.go"); files != nil {
			a.Package, a.Args = a.Args[0], a.Args[1:]
		}
	}
	if a.Package != "" || a.Option == "Package" {
		a.Package, err = filepath.Abs(r.path(a.Package))
	}
	return a, err
}
