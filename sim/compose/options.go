package compose

import (
	"slices"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// An Option changes how a stack is started. One that names no service of the file fails the world.
type Option struct{ apply func(*options) }

type options struct {
	reading // what the reader is told

	args       [][]string // of each of reading.programs
	version    string
	restart    bool
	skipped    []string
	images     []string            // the services whose images run as they are
	allImages  bool                // those of all servers do
	ignored    map[string][]string // keys, by service
	replaced   map[string]func(name string) *sim.Node
	configured map[string][]services.Option
	named      []string // services that options name

	withoutOwnImages bool // the Dockerfiles are followed, whatever the cache has

	digestOf func(image string) string // see control.World.ImageDigest

	probe   bool     // see hooks.TrialOption
	earlier []string // the same
	// fromFlags says that a subcommand has made the options from its flags, so that the user can add no others.
	fromFlags bool
}

// reading is what decides how the files are read.
type reading struct {
	files, envFiles, profiles, variables, programs []string
	answers                                        []stack.Answer

	revision revision // whose files are read

	dir     string  // of the test; "" for the working directory
	offers  []offer // that the cache has
	lacking []offer // that it has not, and a failure file names

	forPlan bool // of terrella init, and not for a world
}

// File adds a compose file, as a further -f does. The override file is then not read by itself.
func File(path string) Option {
	return Option{func(o *options) { o.files = append(o.files, path) }}
}

// EnvFile fills in the compose file from another file than .env, as --env-file does.
func EnvFile(path string) Option {
	return Option{func(o *options) { o.envFiles = append(o.envFiles, path) }}
}

// Profiles starts the services of these profiles too.
func Profiles(names ...string) Option {
	return Option{func(o *options) { o.profiles = append(o.profiles, names...) }}
}

// Variable fills in ${name} in the compose file, and goes before .env. The variables of your shell don't count,
// so that a seed means the same on each machine.
func Variable(name, value string) Option {
	return Option{func(o *options) { o.variables = append(o.variables, name+"="+value) }}
}

// Program runs a main package beside the services, as a developer does on the Docker host. Dir is its directory,
// seen from the test. The node is named after that directory.
//
// The program starts once the services are ready. It runs in the root of its module, and has the variables of .env.
// It reaches the published ports and the other such programs at localhost. A program with "migrat" in its name is a
// job, which those that follow it wait for.
func Program(dir string, args ...string) Option {
	return Option{func(o *options) { o.programs, o.args = append(o.programs, dir), append(o.args, args) }}
}

// Version starts the stack as a git revision has it, such as "HEAD~1" or "v1.4.0", with that revision's programs, files
// and settings. [Stack.Upgrade] goes on from there, and workload.Serial checks the deploy to the working tree.
func Version(revision string) Option {
	return Option{func(o *options) { o.version = revision }}
}

// Restart gives each service without a restart policy the policy "on-failure", as an orchestrator would. Without
// a policy, a program that exits with an error fails the world.
func Restart() Option { return Option{func(o *options) { o.restart = true }} }

// Skip leaves services out. The name of a replica stands for its service. Those that depend on them start all the same.
func Skip(services ...string) Option {
	return Option{func(o *options) {
		o.skipped, o.named = append(o.skipped, services...), append(o.named, services...)
	}}
}

// Images runs the images of some services as they are, where Terrella would otherwise use an installed server or a
// fake, or leave the service out. Without arguments it does so for all databases and brokers. That can be slower, but
// gives you the very versions and settings of your compose file. Put the images into the cache with `terrella pull`.
//
// A service that is built from your repository runs on its image whenever the cache has that. Name it here to make the
// test fail without the image.
func Images(services ...string) Option {
	return Option{func(o *options) {
		o.images, o.named = append(o.images, services...), append(o.named, services...)
		o.allImages = o.allImages || len(services) == 0
	}}
}

// Ignore starts a service without some of its keys, such as "network_mode", that a world can't honour. With
// "ports", the service need not listen on the ports that it publishes or exposes. With a key such as "port 9090",
// that port may stay closed, and the others are still checked. With "image", a service that is built
// from your repository does not run on its image, even if that has been pulled. With "outdated image", it runs on an
// image that lacks today's files. With "missing tools", its start script may name commands that are not installed.
func Ignore(service string, keys ...string) Option {
	return Option{func(o *options) {
		o.ignored[service], o.named = append(o.ignored[service], keys...), append(o.named, service)
	}}
}

// Replace has start add the node of a service, when the services that it depends on are ready. Start is given the
// name for the node, and returns when the node is ready. The node gets the aliases of the service.
func Replace(service string, start func(name string) *sim.Node) Option {
	return Option{func(o *options) { o.replaced[service], o.named = start, append(o.named, service) }}
}

// Configure gives the PostgreSQL or the Redis of a service what production has, and the compose file lacks:
// [services.Platform], [services.Standbys] or [services.SynchronousStandbys]. PostgreSQL also takes
// [services.Invariant].
func Configure(service string, list ...services.Option) Option {
	return Option{func(o *options) {
		o.configured[service], o.named = append(o.configured[service], list...), append(o.named, service)
	}}
}

func init() {
	hooks.TrialOption = func(probe bool, earlier []string) any {
		return Option{func(o *options) {
			o.probe, o.earlier = probe, earlier
			o.fromFlags = true
		}}
	}
}

func optionsOf(path string, list []Option) *options {
	o := &options{ignored: make(map[string][]string), replaced: make(map[string]func(string) *sim.Node)}
	o.configured = make(map[string][]services.Option)
	o.files, o.digestOf = []string{path}, func(string) string { return "" }
	for _, option := range list {
		if option.apply != nil {
			option.apply(o)
		}
	}
	return o
}

func (o *options) skips(s *service) bool {
	return slices.ContainsFunc(o.skipped, s.isCalled) || s.JobOf != "" && slices.Contains(o.skipped, s.JobOf)
}
