package s3

import (
	"cmp"
	"maps"
	"net"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/server"
	"github.com/terrella-go/terrella/sim/services/internal/tools"
)

// MinIO reads a service with the image minio/minio.
func MinIO(r *goserver.Reader) {
	// A directory that is made among the data is a bucket.
	var dirs, buckets []string
	r.Before = slices.DeleteFunc(r.Before, func(args []string) bool {
		if args[0] == "mkdir" {
			dirs = append(dirs, tools.Parse(args[1:], "p").Words...)
		}
		return args[0] == "mkdir"
	})
	args := r.Arguments("docker-entrypoint.sh", "minio")
	a := tools.Parse(args, "quiet json anonymous")
	if len(a.Words) == 0 || a.Words[0] != "server" {
		r.Problem("command", `its command is %q; want "server" and a directory`, strings.Join(args, " "))
		a.Words = []string{"server"}
	}
	drives := append(a.Words[1:], strings.Fields(r.Vars["MINIO_VOLUMES"])...)
	if strings.Contains(strings.Join(drives, " "), "://") {
		r.Problem("command", "it is one of several servers; the fake is one, so keep one and skip the others")
	}
	for _, f := range r.Files {
		if f.Mode.IsDir() {
			dirs = append(dirs, f.Path)
		}
	}
	for _, dir := range dirs {
		dir = path.Clean(dir)
		if len(drives) > 0 && path.Dir(dir) == path.Clean(drives[0]) && bucket(path.Base(dir)).check() == nil {
			buckets = append(buckets, path.Base(dir))
		}
	}
	_, port, _ := net.SplitHostPort(cmp.Or(a.Value("address"), r.Vars["MINIO_ADDRESS"], ":9000"))
	runsMinIO(r, port, buckets, a.Others("address console-address quiet json anonymous"))
}

// BitnamiMinIO reads a service with the image bitnami/minio.
func BitnamiMinIO(r *goserver.Reader) {
	if args := r.Arguments("entrypoint.sh", "run.sh"); len(args) > 0 {
		r.RefuseCommand(args)
	}
	if r.Vars["MINIO_DISTRIBUTED_NODES"] != "" {
		r.Problem("environment", "it is one of several servers; the fake is one, so keep one and skip the others")
	}
	runsMinIO(r, cmp.Or(r.Vars["MINIO_API_PORT_NUMBER"], "9000"), nil, nil)
}

// idleMinIO are parts of the names of variables that are honoured, or that no client of S3 notices.
const idleMinIO = `ROOT_ ACCESS_KEY SECRET_KEY BROWSER CONSOLE PROMETHEUS UPDATE MINIO_ADDRESS PORT_NUMBER VOLUMES
	DISTRIBUTED`

func runsMinIO(r *goserver.Reader, port string, buckets, ignored []string) {
	for _, name := range slices.Sorted(maps.Keys(r.Vars)) {
		value := r.Vars[name]
		switch {
		case !strings.HasPrefix(name, "MINIO_") || value == "" || goserver.ContainsAny(name, idleMinIO):
		case name == "MINIO_DEFAULT_BUCKETS":
			if !strings.Contains(r.Image, "bitnami") {
				r.Note("MINIO_DEFAULT_BUCKETS makes buckets here, but only Bitnami's image knows it")
			}
			for _, element := range strings.Fields(strings.NewReplacer(",", " ", ";", " ").Replace(value)) {
				b, _, _ := strings.Cut(element, ":") // a policy follows
				buckets = append(buckets, b)
			}
		case name == "MINIO_DOMAIN":
			r.Problem("environment", "it has MINIO_DOMAIN, but the fake wants the bucket in the path")
		case strings.HasPrefix(name, "MINIO_NOTIFY_") && strings.Contains(name, "_ENABLE") && value != "off":
			r.Problem("environment", "it has %s, but the fake sends no notifications", name)
		default:
			ignored = append(ignored, name)
		}
	}
	if _, ok := r.File("public.crt"); ok {
		r.Problem("volumes", "it has a certificate, but the fake has no TLS")
	}
	r.NoteIgnored(ignored)
	r.Result.Log = &image.Log{Ready: []string{
		"MinIO Object Storage Server", "Status:         1 Online, 0 Offline.", "API: http://127.0.0.1:" + port,
	}}
	runsS3(r, port, buckets)
}

// makesBucket matches the commands with which the scripts of LocalStack make a bucket.
var makesBucket = regexp.MustCompile(
	`^aws(?:local)? .*?(?:s3 mb s3://|s3api create-bucket .*?--bucket[ =])([a-z0-9.-]+)`)

// LocalStack reads a service with the image localstack/localstack.
func LocalStack(r *goserver.Reader) {
	if args := r.Arguments("docker-entrypoint.sh"); len(args) > 0 {
		r.RefuseCommand(args)
	}
	if services := cmp.Or(r.Vars["SERVICES"], r.Vars["LOCALSTACK_SERVICES"]); strings.Trim(services, ", ") != "s3" {
		if services != "" || !strings.HasPrefix(r.Tag, "s3") {
			r.Problem("environment", "SERVICES is %q, but only s3 has a fake, which SERVICES=s3 selects", services)
		}
	}
	var buckets []string
	for _, f := range r.Files {
		if !f.Mode.IsRegular() || !goserver.ContainsAny(f.Path, "/etc/localstack/init/ /docker-entrypoint-initaws.d/") {
			continue
		}
		for line := range strings.Lines(strings.ReplaceAll(r.Text(f), "\\\n", " ")) {
			line = strings.Join(strings.Fields(line), " ")
			command, _, _ := strings.Cut(line, " ")
			if found := makesBucket.FindStringSubmatch(line); found != nil && !goserver.ContainsAny(line, "; && $") {
				buckets = append(buckets, found[1])
			} else if line != "" && line[0] != '#' && command != "set" && command != "echo" {
				r.Problem("volumes", "%s has %q, but such a script can only make buckets here", f.Path, line)
				break
			}
		}
	}
	listen, _, _ := strings.Cut(cmp.Or(r.Vars["GATEWAY_LISTEN"], ":"+cmp.Or(r.Vars["EDGE_PORT"], "4566")), ",")
	_, port, _ := net.SplitHostPort(listen)
	r.NoteIgnored(slices.DeleteFunc(slices.Sorted(maps.Keys(r.Vars)), func(name string) bool {
		const idle = "SERVICES GATEWAY_LISTEN EDGE_PORT DEBUG LOG DOCKER AWS_ REGION PERSISTENCE DATA_DIR"
		return goserver.ContainsAny(name, idle)
	}))
	runsS3(r, port, buckets)
}

func runsS3(r *goserver.Reader, port string, buckets []string) {
	r.Note("a fake of S3 runs; it checks no credentials, and has no console and no versions of objects")
	k := kind{goserver.Base{At: port}}
	if !goserver.IsPort(port) {
		r.Problem("", "its port is %q; want a number", port)
	}
	for _, name := range buckets {
		if err := bucket(name).check(); err != nil {
			r.Problem("environment", "%v", err)
		} else {
			k.Args = append(k.Args, bucket(name).flag())
		}
	}
	r.Runs(program, func(*control.Container) server.Kind { fresh := k; return &fresh })
}
