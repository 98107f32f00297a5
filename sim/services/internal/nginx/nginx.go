// Package nginx starts the installed nginx for the image of that name.
package nginx

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// nginxConf and nginxSite do what the image's own settings do. The types come with the installation.
const (
	nginxConf = `error_log stderr notice;
events { worker_connections 1024; }
http {
	include mime.types;
	default_type application/octet-stream;
	log_format main '$remote_addr "$request" $status $body_bytes_sent';
	access_log /dev/stdout main;
	sendfile on;
	keepalive_timeout 65;
	include conf.d/*.conf;
}
`
	nginxSite = `server {
	listen 80;
	server_name localhost;
	location / { root /usr/share/nginx/html; index index.html index.htm; }
}
`
)

// nginxModules is where Debian has the modules that the image has built in.
const nginxModules = "/usr/lib/nginx/modules"

// Read reads a service with the image nginx.
func Read(s *stack.Service, tag string) *recipe.Recipe {
	r := recipe.NewReader(s, tag)
	server, err := installed.Nginx()
	if err != nil {
		return r.Fail(err)
	}
	version, err := recipe.VersionOf(server, "-v")
	if err != nil {
		return r.Fail(err)
	}
	r.Compare("nginx", version, tag)
	r.SetPath(path.Dir(server))
	args, serves := r.Arguments("nginx", "nginx-debug")
	if !serves {
		return r.Done()
	}
	conf, global := "/etc/nginx/nginx.conf", ""
	for i := 0; i < len(args); i += 2 {
		if i+1 < len(args) && args[i] == "-c" {
			conf = args[i+1]
		} else if i+1 < len(args) && args[i] == "-g" {
			global = args[i+1]
		} else {
			r.Problem("command", "a world can't honour the argument %s of nginx", args[i])
		}
	}
	if !path.IsAbs(conf) {
		conf = "/etc/nginx/" + conf
	}
	addFiles(r, conf)
	text, _ := r.Read(conf) // nginx says if it is missing
	text = global + "\n" + text
	if _, ok := directive(text, "daemon"); !ok {
		global += " daemon off;"
	}
	if r.PidFile, _ = directive(text, "pid"); r.PidFile == "" {
		r.PidFile, global = "/run/nginx.pid", global+" pid /run/nginx.pid;"
	} else if !path.IsAbs(r.PidFile) {
		r.PidFile = "/etc/nginx/" + r.PidFile
	}
	const stream = nginxModules + "/ngx_stream_module.so"
	if _, ok := directive(text, "stream"); ok && !strings.Contains(text, path.Base(stream)) {
		if _, err := os.Stat(stream); err == nil {
			global = "load_module " + stream + "; " + global
		}
	}
	r.Command = []string{server, "-e", "stderr", "-p", "/etc/nginx/", "-c", conf, "-g", global}
	r.Stop, r.NeedsOthers, r.Stale = syscall.SIGQUIT, true, []string{r.PidFile}
	r.Dirs = []string{"/run", "/var/cache/nginx", "/var/lib/nginx", "/var/log/nginx"}
	return r.Done()
}

// directive returns the first word after a name in the settings of nginx.
func directive(text, name string) (word string, ok bool) {
	m := regexp.MustCompile(`(?m)^(?:[^#\n]*[;}])?[ \t]*` + name + `(?:\s+["']?([^\s;"'{]*)|\{)`).FindStringSubmatch(text)
	if m == nil {
		return "", false
	}
	return m[1], true
}

// addFiles adds the files of the image, and those that its entrypoint makes.
func addFiles(r *recipe.Reader, conf string) {
	const sites, pages = "/etc/nginx/conf.d", "/usr/share/nginx/html"
	fillTemplates(r)
	r.Provide("/etc/nginx/nginx.conf", 0o644, nginxConf)
	// A Dockerfile with a site of its own has often removed the image's.
	if !r.Hides(sites) && !(r.Service.Built && r.List(sites, false) != nil) {
		r.Provide(sites+"/default.conf", 0o644, nginxSite)
	}
	if !r.Hides(pages) && r.List(pages, true) == nil {
		r.Provide(pages+"/index.html", 0o644, "<!DOCTYPE html>\n<title>Welcome to nginx!</title>\n")
	}
	for _, link := range [][2]string{
		{"/var/log/nginx/access.log", "/dev/stdout"}, {"/var/log/nginx/error.log", "/dev/stderr"},
		{"/etc/nginx/modules", nginxModules},
	} {
		if r.List(link[0], true) == nil {
			r.Provide(link[0], fs.ModeSymlink|0o777, link[1])
		}
	}
	const dockersResolver = "127.0.0.11"
	resolver := regexp.MustCompile(`(\bresolver\s+)` + regexp.QuoteMeta(dockersResolver) + `\b`)
	for _, name := range append(r.List("/etc/nginx", true), conf) {
		if text, _ := r.Read(name); resolver.MatchString(text) {
			r.Add(stack.File{Path: name, Mode: 0o644, Data: []byte(resolver.ReplaceAllString(text, "${1}"+machine.NameServer))})
		}
	}
	if slices.ContainsFunc(r.List("/docker-entrypoint.d", true), func(n string) bool { return strings.HasSuffix(n, "sh") }) {
		r.Problem("volumes", "a world can't run the scripts in /docker-entrypoint.d")
	}
	r.Mention("NGINX_ENTRYPOINT_WORKER_PROCESSES_AUTOTUNE")
}

var placeholder = regexp.MustCompile(`\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)\})`)

// fillTemplates fills the service's variables into its templates. The variables of nginx stay as they are.
func fillTemplates(r *recipe.Reader) {
	get := func(name, usual string) string { return cmp.Or(r.Getenv("NGINX_ENVSUBST_"+name), usual) }
	from, to := r.Absolute(get("TEMPLATE_DIR", "/etc/nginx/templates")), get("OUTPUT_DIR", "/etc/nginx/conf.d")
	filter, err := regexp.Compile(get("FILTER", ""))
	if err != nil {
		r.Problem("environment", "NGINX_ENVSUBST_FILTER: %v", err)
		return
	}
	env := r.Service.Env
	if r.Getenv("NGINX_ENTRYPOINT_LOCAL_RESOLVERS") != "" {
		env = control.MergeEnv(env, []string{"NGINX_LOCAL_RESOLVERS=" + machine.NameServer})
	}
	for _, name := range r.List(from, true) {
		if strings.HasSuffix(name, get("STREAM_TEMPLATE_SUFFIX", ".stream-template")) {
			r.Problem("volumes", "a world can't honour the stream template %s", name)
		}
		made, ok := strings.CutSuffix(strings.TrimPrefix(name, from), get("TEMPLATE_SUFFIX", ".template"))
		if !ok {
			continue
		}
		text, _ := r.Read(name)
		text = placeholder.ReplaceAllStringFunc(text, func(found string) string {
			name := strings.Trim(found, "${}")
			isSet := slices.ContainsFunc(env, func(v string) bool { return strings.HasPrefix(v, name+"=") })
			if !isSet || !filter.MatchString(name) {
				return found
			}
			return recipe.LookUp(env, name)
		})
		r.Add(stack.File{Path: to + "/" + made, Mode: 0o644, Data: []byte(text)})
	}
}
