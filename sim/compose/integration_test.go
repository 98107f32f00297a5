package compose_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/smtp"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

// These tests speak Docker's API themselves. Those in test/conform/docker use its client libraries.

// inWorlds runs the calling test in worlds, and reports false. There it reports true.
func inWorlds(t *testing.T, test func(*testing.T), i compose.Integration, prepare func()) bool {
	if os.Getenv("IN_WORLD") != "" {
		return true
	}
	if runtime.GOOS != "linux" {
		t.Skip("real programs need Linux")
	}
	prepare()
	i.Config.Runs, i.Options = max(i.Config.Runs, 3), append(i.Options, compose.Variable("IN_WORLD", "yes"))
	i.Existing(t, test)
	return false
}

func needRedis(t *testing.T) func() {
	return func() {
		if _, err := installed.Redis(); err != nil {
			t.Skip(err)
		}
	}
}

var dockerClient = &http.Client{Transport: &http.Transport{
	DialContext: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("unix", "/var/run/docker.sock")
	},
}}

// call sends a request such as "GET /info", and returns the answer. That has to have a status.
func call(t *testing.T, status int, request, body string) string {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, _ := http.NewRequest(method, "http://docker/v1.44"+path, strings.NewReader(body))
	answer, err := dockerClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != status {
		t.Fatalf("%s: %d %s (%v); want the status %d", request, answer.StatusCode, text, err, status)
	}
	return string(text)
}

func run(t *testing.T, name, config string) {
	t.Helper()
	call(t, 201, "POST /containers/create?name="+name, config)
	call(t, 204, "POST /containers/"+name+"/start", "")
}

type inspection struct {
	ID       string
	ExitCode int
	State    struct {
		Status string
		Health struct{ Status string }
	}
	NetworkSettings struct {
		Ports map[string][]struct{ HostPort string }
	}
}

func decode(text string) (i inspection) {
	json.Unmarshal([]byte(text), &i) // the checks see what is missing
	return i
}

func inspect(t *testing.T, name string) inspection {
	t.Helper()
	return decode(call(t, 200, "GET /containers/"+name+"/json", ""))
}

// execute runs a script in a container.
func execute(t *testing.T, name, user, script string) (code int, output string) {
	t.Helper()
	config := fmt.Sprintf(`{"Cmd": ["sh", "-c", %q], "User": %q, "Env": ["MORE=more"],
		"Tty": true, "AttachStdout": true}`, script, user)
	id := decode(call(t, 201, "POST /containers/"+name+"/exec", config)).ID
	output = call(t, 200, "POST /exec/"+id+"/start", "{}")
	return decode(call(t, 200, "GET /exec/"+id+"/json", "")).ExitCode, output
}

func awaitLine(t *testing.T, name, line string, times int) {
	t.Helper()
	for strings.Count(call(t, 200, "GET /containers/"+name+"/logs?stdout=1", ""), line) < times {
		time.Sleep(50 * time.Millisecond)
	}
}

// ask sends a command to Redis, and returns the first line of the answer or the error.
func ask(address, command string) string {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return err.Error()
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprint(conn, command, "\r\n")
	line, err := bufio.NewReader(conn).ReadString('\n')
	if err != nil {
		return err.Error()
	}
	return strings.TrimSpace(line)
}

func expect(t *testing.T, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Fatalf("%s: got %q; want %q", what, got, want)
	}
}

const redisConfig = `{"Image": "redis:7", "Cmd": ["--appendonly", "yes"], "HostConfig": {"PublishAllPorts": true}}`

// awaitRedis returns the address of a container that has come up so many times.
func awaitRedis(t *testing.T, name string, times int) string {
	t.Helper()
	awaitLine(t, name, "Ready to accept connections", times)
	return "localhost:" + inspect(t, name).NetworkSettings.Ports["6379/tcp"][0].HostPort
}

func TestLifeOfAContainer(t *testing.T) {
	if !inWorlds(t, TestLifeOfAContainer, compose.Integration{}, needRedis(t)) {
		return
	}
	run(t, "cache", redisConfig)
	expect(t, "a namesake", call(t, 409, "POST /containers/create?name=cache", redisConfig), "already in use")
	first := awaitRedis(t, "cache", 1)
	expect(t, "incr", ask(first, "incr n"), ":1")
	code, output := execute(t, "cache", "", "redis-cli get n; echo $MORE; exit 3")
	if code != 3 || output != "1\nmore\n" {
		t.Fatalf("a command ends with %d and %q", code, output)
	}

	call(t, 204, "POST /containers/cache/pause", "")
	expect(t, "paused", ask(first, "ping"), "timeout")
	call(t, 204, "POST /containers/cache/unpause", "")
	call(t, 200, "POST /networks/bridge/disconnect", `{"Container": "cache"}`)
	expect(t, "without a network", ask(first, "ping"), "timeout")
	call(t, 200, "POST /networks/bridge/connect", `{"Container": "cache"}`)

	call(t, 204, "POST /containers/cache/restart", "")
	second := awaitRedis(t, "cache", 2)
	expect(t, "the port of the first start", ask(first, "ping"), "refused")
	expect(t, "incr after the restart", ask(second, "incr n"), ":2")

	call(t, 409, "DELETE /containers/cache", "")
	call(t, 204, "DELETE /containers/cache?force=1", "")
	call(t, 404, "GET /containers/cache/json", "")
	expect(t, "removed", ask(second, "ping"), "refused")
}

func TestStandInPrintsTheLineOfItsTag(t *testing.T) {
	if !inWorlds(t, TestStandInPrintsTheLineOfItsTag, compose.Integration{}, needRedis(t)) {
		return
	}
	run(t, "cache", `{"Image": "redis:7-alpine",
		"HostConfig": {"Binds": ["/var/run/docker.sock:/var/run/docker.sock"]}}`)
	awaitLine(t, "cache", "* Ready to accept connections tcp\n", 1)
	if log := call(t, 200, "GET /containers/cache/logs?stdout=1", ""); strings.Count(log, "Ready to accept") != 1 {
		t.Errorf("the server is ready more than once: %s", log)
	}
}

func TestContainerWithATimeToLive(t *testing.T) {
	if !inWorlds(t, TestContainerWithATimeToLive, compose.Integration{}, needRedis(t)) {
		return
	}
	run(t, "cache", `{"Image": "redis", "StopSignal": "SIGWINCH",
		"HostConfig": {"PublishAllPorts": true, "AutoRemove": true}}`)
	address := awaitRedis(t, "cache", 1)
	go dockerClient.Post("http://docker/containers/cache/stop?t=5", "", nil)
	time.Sleep(3 * time.Second)
	expect(t, "before its time", ask(address, "ping"), "PONG")
	expect(t, "its end", call(t, 200, "POST /containers/cache/wait?condition=removed", ""), "137")
}

func TestServerThatGivesUpFailsNoWorld(t *testing.T) {
	if !inWorlds(t, TestServerThatGivesUpFailsNoWorld, compose.Integration{}, needRedis(t)) {
		return
	}
	run(t, "cache", `{"Image": "redis", "Cmd": ["--no-such-flag", "1"]}`)
	expect(t, "its end", call(t, 200, "POST /containers/cache/wait", ""), `"StatusCode":1}`)
	expect(t, "its state", inspect(t, "cache").State.Status, "exited")
	awaitLine(t, "cache", "no-such-flag", 1)
}

func TestContainerOfAnImage(t *testing.T) {
	install := func() {
		imagetest.Install(t, "example.test/tools:1", images.Config{Entrypoint: []string{"/entry.sh"}}, append(
			imagetest.Programs(t, "dash", "cat", "id", "sleep"),
			imagetest.File{Name: "bin", Target: "usr/bin"}, imagetest.File{Name: "usr/bin/sh", Target: "dash"},
			imagetest.File{Name: "etc/passwd", Text: "app:x:999:999::/:/bin/sh\n"},
			imagetest.File{Name: "entry.sh", Mode: 0o755, Text: "#!/bin/sh\ncat /in/word\nexec \"$@\"\n"})...)
	}
	if !inWorlds(t, TestContainerOfAnImage, compose.Integration{}, install) {
		return
	}
	if err := os.WriteFile("/tmp/word", []byte("mounted\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	run(t, "tools", `{"Image": "example.test/tools:1",
		"Cmd": ["sh", "-c", "until [ -e /done ]; do sleep 1; done; exit 7"],
		"HostConfig": {"Binds": ["/tmp/word:/in/word:ro"]},
		"Healthcheck": {"Test": ["CMD-SHELL", "[ -e /well ]"], "Interval": 1000000000, "Retries": 2}}`)
	awaitLine(t, "tools", "mounted", 1) // although the first start comes from the cache
	expect(t, "at first", inspect(t, "tools").State.Health.Status, "starting")
	time.Sleep(3 * time.Second)
	expect(t, "without its file", inspect(t, "tools").State.Health.Status, "unhealthy")

	if code, output := execute(t, "tools", "app", "id -u; : >/well"); code == 0 || output != "999\n" {
		t.Fatalf("the user app ends with %d and %q", code, output)
	}
	execute(t, "tools", "", "echo $MORE >/well")
	time.Sleep(2 * time.Second)
	if status := inspect(t, "tools").State.Health.Status; status != "healthy" {
		t.Fatalf("with its file it is %s", status)
	}
	archive := call(t, 200, "GET /containers/tools/archive?path=/well", "")
	call(t, 200, "PUT /containers/tools/archive?path=/etc", archive)
	_, copied := execute(t, "tools", "", "cat /etc/well; : >/done")
	expect(t, "a copy", copied, "more\n")
	expect(t, "its end", call(t, 200, "POST /containers/tools/wait", ""), `"StatusCode":7}`)
}

func TestRefusalsHaveNames(t *testing.T) {
	if !inWorlds(t, TestRefusalsHaveNames, compose.Integration{}, func() {}) {
		return
	}
	expect(t, "a build", call(t, 501, "POST /build", ""), "the call POST /build of Docker's API is not simulated")
	config := `{"Image": "redis", "HostConfig": {"NetworkMode": "host"}}`
	expect(t, "a setting", call(t, 501, "POST /containers/create", config), "the network mode host")
}

// The test sleeps where it should wait. The scheduler alone seldom holds a goroutine up for so long.
func TestDelaysOutlastASleep(t *testing.T) {
	planted := compose.Integration{Config: sim.Config{Runs: 150, Planted: true, Expect: "the read has overtaken the write"}}
	if !inWorlds(t, TestDelaysOutlastASleep, planted, needRedis(t)) {
		return
	}
	run(t, "cache", redisConfig)
	address := awaitRedis(t, "cache", 1)
	expect(t, "ping", ask(address, "ping"), "PONG")
	go ask(address, "set key 1")
	time.Sleep(20 * time.Millisecond)
	if ask(address, "exists key") == ":0" {
		t.Fatal("the read has overtaken the write")
	}
}

func TestServicesOfAComposeFile(t *testing.T) {
	if !inWorlds(t, TestServicesOfAComposeFile, compose.Integration{Path: "testdata/integration"}, needRedis(t)) {
		return
	}
	expect(t, "the address in .env", ask(os.Getenv("CACHE"), "ping"), "PONG")
	if _, err := os.Stat("../../docs/flaky.md"); err != nil {
		t.Errorf("a file of the repository is missing: %v", err)
	}
}

func TestMailCatcherThatIsNotPulled(t *testing.T) {
	if !inWorlds(t, TestMailCatcherThatIsNotPulled, compose.Integration{}, func() {}) {
		return
	}
	run(t, "inbox", `{"Image": "axllent/mailpit:no-such-tag", "HostConfig": {"PortBindings":
		{"1025/tcp": [{"HostPort": "41025"}], "8025/tcp": [{"HostPort": "48025"}]}}}`)
	awaitLine(t, "inbox", "accessible via", 1)
	err := smtp.SendMail("localhost:41025", nil, "a@example.com", []string{"b@example.com"}, []byte("\nhello"))
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.Get("http://localhost:48025/view/latest.txt")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	expect(t, "the latest mail", string(text), "hello")
}
