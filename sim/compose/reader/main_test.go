package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/treetest"
)

// describe runs the reader on some files, and returns its result with one fact in each line.
func describe(t *testing.T, files string, flags ...string) string {
	dir := treetest.Write(t, files)
	var out, b bytes.Buffer
	short := func(text string) string { return filepath.ToSlash(strings.ReplaceAll(text, dir, ".")) }
	if err := run(append(flags, dir), &out); err != nil {
		return short("error " + err.Error())
	}
	var result stack.Stack
	if err := json.Unmarshal(out.Bytes(), &result); err != nil {
		t.Fatal(err)
	}
	var order []string
	for _, s := range result.Services {
		order = append(order, s.Name)
		line := func(format string, args ...any) { fmt.Fprintf(&b, s.Name+" "+format+"\n", args...) }
		line("image %s %s", s.Image, map[bool]string{true: "built"}[s.Built])
		line("command %s", strings.Join(slices.Concat(s.Entrypoint, s.Command), " "))
		line("steps %s", treetest.Steps(s.Steps, dir))
		line("env %s", short(strings.Join(s.Env, ",")))
		line("dir %s", s.Dir)
		line("names %v hosts %v ports %v tmpfs %v", s.Aliases, s.Hosts, s.Ports, s.Tmpfs)
		line("serves %v published %t own command %t", s.Served, s.Published, s.OwnCommand)
		line("replicas %d restart %s %d signal %d %v", s.Replicas, s.Restart, s.MaxRestarts, s.StopSignal, s.StopGrace)
		line("needs %v", s.DependsOn)
		if h := s.Health; h != nil {
			line("health %s every %v within %v after %v %d times", treetest.Steps(h.Steps, dir), h.Interval, h.Timeout,
				h.StartPeriod, h.Retries)
		}
		if s.Unfollowed != "" {
			line("unfollowed: %s", short(s.Unfollowed))
		}
		if c := s.Script; c != nil {
			line("script in %s uses %v init %t", c.Shell, c.Commands, c.Init)
		}
		if s.Health != nil && s.Health.Script != nil {
			line("health script uses %v", s.Health.Script.Commands)
		}
		line("address %s maps %v mentions %v keeps %v inherits %v", s.Address, s.Mappings, s.Mentions, s.Volumes, s.Inherited)
		for _, a := range s.Attached {
			source := short(cmp.Or(a.Source, "nowhere"))
			line("has %s from %s read-only %t copied %t", a.Path, source, a.ReadOnly, a.Copied)
		}
		line("after %v", s.After)
		for _, f := range s.Files {
			line("file %s %s%q", f.Path, short(f.Source), f.Data)
		}
		for _, p := range s.Problems {
			line("problem %s: %s", p.Key, short(p.Text))
		}
		for _, text := range slices.Concat(s.Notes, s.StepNotes) {
			line("note %s", short(text))
		}
	}
	for _, s := range result.Inactive {
		fmt.Fprintf(&b, "%s is off: %v\n", s.Name, s.Profiles)
	}
	return fmt.Sprintf("%sorder %v\nnotes %s\n", &b, order, short(strings.Join(result.Notes, "; ")))
}

// expect looks for texts in a description. One that starts with "!" must not be there.
func expect(t *testing.T, input, got string, wants []string) {
	t.Helper()
	for _, want := range wants {
		if text, absent := strings.CutPrefix(want, "!"); strings.Contains(got, text) == absent {
			t.Errorf("%s\nwant %q in\n%s", input, want, got)
		}
	}
}

// Each row has the services of a compose file, further files, and what is expected.
var projects = [][]string{
	{`a: {image: "x:${TAG:-1}", env_file: [e], environment: [A=$V, PASSED, OUTER, "D=${PWD}", O=1]}
-- .env --
V=v
PASSED=p
-- e --
A=file
B="b c"
-- compose.override.yaml --
services: {a: {environment: {O: "2"}}}`, "image x:1", "env A=v,B=b c,D=.,O=2,PASSED=p\n", "notes \n"},
	{"a: {image: x, environment: [A=$OUTER]}\n-- .env.sample --\nOUTER=1", "env A=1\n", ".env.sample is read in its place"},
	{"a: {image: x, environment: [A=$OUTER]}", "env A=\n", "not set: OUTER"},
	{"a: {image: x, env_file: [e]}\n-- e --\nA\x00=\x001\x00", "./e is not text in UTF-8"},
	{"a:\n\timage: x", "is indented with a tab"},
	{"a: {image: x, env_file: [a.env]}\n-- a.env.example --\nA=1", "env A=1\n", "a.env.example is read in its place"},
	{"a: {image: x, env_file: [a.env, b.env]}", "a.env does not exist", "b.env does not exist"},
	{"a: {image: x, env_file: [{path: e, format: raw}]}\n-- e --\n#B=1\nA=\"$B\"", "env A=\"$B\"\n"},
	{`a: {image: x, networks: {default: {ipv4_address: 10.0.0.2}}}
  b: {image: x, networks: {default: {ipv4_address: 10.0.0.25}}, environment: [A=10.0.0.25:1]}`,
		"a address 10.0.0.2 ", "b address 10.0.0.25 ", "!problem"},
	{`a: {image: x, networks: {default: {ipv6_address: "fd00::2"}}, environment: ["A=[fd00::2]:1"]}`, "a problem networks"},
	{"a: {image: x, env_file: [{path: none, required: false}]}", "!error"},
	{`a: {extends: {file: sub/b.yaml, service: b}}
include: [sub/b.yaml]
-- sub/b.yaml --
services: {b: {image: y, volumes: ["./f:/f:ro"]}}
-- sub/f --`, "a file /f ./sub/f", "b file /f ./sub/f"},
	{`a: {image: x, profiles: [p]}
  b: {image: x, profiles: [q], env_file: [none]}
  c: {image: x, depends_on: {b: {condition: service_started, required: false}}}
-- .env --
COMPOSE_PROFILES=p`, "order [a c]", "c needs []", "b is off: [q]"},
	{"a: {image: x, profiles: [p]}", "choose among p"},
	{"a: {image: x, depends_on: [b]}\n  c: {}", "b, which is not defined", "c has neither"},
	{"a: {image: x, depends_on: [b]}\n  b: {image: x, depends_on: [a]}", "a, b lead in a circle"},
	{`a: {image: x, links: ["c:db"], extra_hosts: ["h:10.0.0.1", "g:host-gateway"],
    ports: ["1:2", "3/udp"], expose: [4]}
  b: {image: x}
  c: {image: x, container_name: box, hostname: own, networks: {default: {aliases: [more]}}}`,
		"order [b c a]", "a needs [{c service_started}]", "c names [box db more own]",
		"hosts [172.17.0.1 g 10.0.0.1 h] ports [2 4]", "notes \n",
		"a serves [2 3 4] published true", "b serves [] published false"},
	{`a: {build: ., ports: [2345, 4000], command: "dlv debug --listen=:4000 ."}
  b: {build: .}
  c: {build: ., environment: {ONE: "http://b:80/", OTHER: "my-a:80 a:81 c:80"}}
-- Dockerfile --
FROM golang
COPY . .
EXPOSE 80
CMD go run .
-- go.mod --
module m
-- main.go --
package main`, "a serves [80] published false own command false", "b serves [80] published true own command true",
		"c serves [80] published false"},
	{"a: {image: x, networks: [n]}\n  b: {image: x}\nnetworks: {n: {}}", "keeps apart: a and b"},
	{`a: {image: x, restart: unless-stopped, scale: 2, stop_signal: QUIT, stop_grace_period: 1m}
  b: {image: x, restart: "on-failure:3"}
  c: {image: x, deploy: {replicas: 3, restart_policy: {condition: on-failure, max_attempts: 5}}}`,
		"a replicas 2 restart always 0 signal 3 1m0s", "b replicas 1 restart on-failure 3 signal 0 10s",
		"c replicas 3 restart on-failure 5"},
	{`a: {image: x, network_mode: host, read_only: true, dns: [10.0.0.1], user: app,
    volumes: ["/run/docker.sock:/s"]}
  b: {image: x, network_mode: bridge, mem_limit: 1g, labels: [a=b]}`,
		"a problem network_mode", "a problem read_only", "a problem dns", "a problem volumes", "!b problem"},

	{`a: {image: x, volumes: ["vv:/v", "rr:/r:ro", "cc:/go/pkg/mod", /anon], tmpfs: /t}
  b: {image: x, volumes: ["vv:/v:ro", "rr:/r:ro", "cc:/go/pkg/mod", "/etc/localtime:/etc/localtime"]}
  c: {image: x, scale: 2, volumes: ["ww:/w"]}
volumes: {vv: {name: v}, rr: {}, cc: {}, ww: {}}`, "a has /v from v read-only false", "b has /v from v read-only true",
		"a has /anon from nowhere", "a has /t from nowhere", "!/go/pkg", "!problem",
		"file /anon", "!localtime", "tmpfs [/t]"},
	{`a: {image: x, volumes: ["./new:/a", "./certs:/b", "./data:/c", "./pages:/d", ".:/out", "./app.db:/e", "dev:/f"]}
  b: {image: x, volumes: ["./pages:/d:ro"], depends_on: {a: {condition: service_completed_successfully}}}
volumes: {dev: {driver_opts: {o: bind, device: ./new}}}
-- certs/key --
-- data/.gitkeep --
-- pages/index --
-- app.db --
-- main.go --`, "/a from ./new read-only false copied false", "/b from ./certs read-only false copied true",
		"/c from ./data read-only false copied false", "/d from ./pages read-only false copied true",
		"/out from . read-only false copied true", "/e from ./app.db read-only false copied true", "/f from ./new ",
		"b after [a]", "inherits [{a /d /d}]"},
	{`a: {image: postgres, volumes: ["./all/pg:/var/lib/postgresql/data"]}
  b: {image: x, volumes: ["./all:/backup:ro"]}
-- all/pg/PG_VERSION --
-- all/own --`, "b file /backup/own", "!PG_VERSION"},
	{`a: {image: postgres, volumes: ["./pg:/var/lib/postgresql/data", "./none:/none", "/usr:/host", ".:/all"]}
-- pg/PG_VERSION --`, "file /none", "data starts empty", "/host starts empty",
		"file /all/pg", "!PG_VERSION", "!/host/"},
	{`a: {image: x, configs: [{source: c, target: /etc/c}], secrets: [f, e, x]}
configs: {c: {content: "text"}}
secrets: {f: {file: f}, e: {environment: E}, x: {external: true}}
-- f --
-- .env --
E=value`, `file /etc/c "text"`, "file /run/secrets/f ./f", `file /run/secrets/e "value"`, "problem secrets: x"},

	{`a: {image: redis, command: redis-server --save 1 1}
  b: {image: minio/mc, entrypoint: "sh -c 'until mc ready s; do sleep 1; done; mc mb s/b; exit 0'"}
  c: {image: kafka, command: [bash, /init.sh], volumes: ["./init.sh:/opt/k/i", "./init.sh:/init.sh"]}
  d: {image: golang, working_dir: /app, command: go run ./cmd/api, volumes: [".:/app"]}
-- init.sh --
/opt/k/topics --create` + treetest.Module, "a steps nil", "b steps mc ready s [until]; mc mb s/b [may fail]",
		"c steps /opt/k/topics --create", "d steps api [./cmd/api]", "!problem"},
	{`a: {image: x, environment: [U=u], healthcheck: {test: "pg_isready -U $$U", start_period: 2s}}
  b: {image: x, healthcheck: {test: [CMD, a], disable: true}}`,
		"a health pg_isready -U u every 30s within 30s after 2s 3 times", "!b health"},
	{`a: {image: shop, build: {context: ., target: t, args: [P=job], additional_contexts: {more: lib}}}
  b: {image: "docker.io/library/shop:latest", command: [up]}
  c: {image: shop, entrypoint: [/x, -v], healthcheck: {interval: 1s}}
  d: {build: {context: ., dockerfile_inline: "FROM shop\nCMD [\"inline\"]"}}
  e: {image: shop, volumes: ["./lib:/bin"], entrypoint: [/bin/x]}
-- Dockerfile --
FROM golang AS t
ARG P=api
COPY . /src
COPY --from=more lib.go /
RUN go build -C /src -o /x ./cmd/$P && cp /x /bin
HEALTHCHECK --timeout=2s CMD ["/x", "check"]
ENTRYPOINT ["/x"]
CMD ["serve"]
FROM scratch` + treetest.Module, "a steps /x serve [./cmd/job]", "b image golang built", "b steps /x up [./cmd/job]",
		"c steps /x -v [./cmd/job]", "c health /x check [./cmd/job] every 1s within 2s", "d steps /x inline",
		"a file /lib.go ./lib/lib.go", "e unfollowed: the container has no file /bin/x"},
}

const header = "-- compose.yaml --\nservices:\n  "

func TestProjects(t *testing.T) {
	t.Setenv("OUTER", "from the machine")
	for _, row := range projects {
		expect(t, row[0], describe(t, header+row[0]), row[1:])
	}
}

func TestFlags(t *testing.T) {
	files := header + "a: {image: $X, profiles: [p]}\n-- .env --\nX=file"
	expect(t, files, describe(t, files, "-profile", "p", "-env", "X=flag"), []string{"image flag"})
	expect(t, files, describe(t, files, "-env", "X"), []string{"not NAME=value"})
	other := filepath.Join(treetest.Write(t, "-- other --\nX=other"), "other")
	expect(t, files, describe(t, files, "-profile", "p", "-env-file", other), []string{"image other"})
}

func TestFilesFromWindows(t *testing.T) {
	for _, row := range projects {
		var files strings.Builder
		for line := range strings.Lines(header + row[0]) {
			if strings.HasPrefix(line, "-- ") && strings.HasSuffix(line, "\n") {
				files.WriteString(line + "\ufeff")
			} else {
				files.WriteString(strings.ReplaceAll(line, "\n", "\r\n"))
			}
		}
		text := strings.ReplaceAll(files.String(), "\ufeff-- ", "-- ")
		// A script with such line ends is converted, and gets a note.
		script := regexp.MustCompile(`(?m)^\S+ (note|file) \S+\.sh .*\n`)
		got, want := script.ReplaceAllString(describe(t, text), ""), script.ReplaceAllString(describe(t, header+row[0]), "")
		if got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func FuzzRaw(f *testing.F) {
	f.Add("A=1\n#B\n C")
	f.Fuzz(func(t *testing.T, text string) {
		readRaw(strings.NewReader(text), "", map[string]string{}, func(string) (string, bool) { return "", true })
	})
}

func TestEveryKeyIsAccountedFor(t *testing.T) {
	listed := strings.Fields(honoured + " " + harmless)
	for key := range refused {
		listed = append(listed, key)
	}
	for key := range keys(reflect.ValueOf(types.ServiceConfig{})) {
		if i := slices.Index(listed, key); i < 0 {
			t.Errorf("the key %s is in none of the tables", key)
		} else {
			listed = slices.Delete(listed, i, i+1)
		}
	}
	if len(listed) > 0 {
		t.Errorf("these keys are listed twice, or do not exist: %v", listed)
	}
}

func TestTypesAreACopy(t *testing.T) {
	var texts [2]string
	for i, name := range []string{"internal/stack/stack.go", "../../../internal/stack/stack.go"} {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		_, texts[i], _ = strings.Cut(string(data), "\npackage stack")
	}
	if texts[0] == "" || texts[0] != texts[1] {
		t.Error("the reader's internal/stack/stack.go differs from that of the main module; make the same change in both")
	}
}
