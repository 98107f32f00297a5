package launcher

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// mockEngine runs the launcher's scripts on this machine, in sessions of their own as an engine does. It logs its
// arguments, each on a line.
const mockEngine = `#!/bin/bash
state=$(dirname "$0")
printf '%s\n' "$@" >> "$state/log"
case $1 in
run)
	if [[ $2 == --detach ]]; then
		mkdir "$state/name" && sleep 0.2 && touch "$state/running"
		exit
	fi
	touch "${7%:/probe}/written"
	go env GOVERSION "${MOCK_ARCH:-GOHOSTARCH}";;
exec)
	[[ -e $state/running ]] || { echo no such container >&2; exit 1; }
	while [[ $1 != bash ]]; do shift; done
	[[ -z $MOCK_UNSHARED ]] || set -- "${@//$MOCK_UNSHARED/$state/name}"
	TMPDIR=$state setsid --fork --wait "$@";;
esac`

// TestMain lets a test start a launcher in a process of its own, which it can send signals.
func TestMain(m *testing.M) {
	if os.Getenv("LAUNCHER_JOB") == "" {
		os.Exit(m.Run())
	}
	dir, _ := os.Getwd()
	code, err := Job{Dir: dir, Args: os.Args[1:]}.Run()
	if err != nil {
		fmt.Println(err)
		code = 3
	}
	os.Exit(code)
}

// install returns the path of a new mock engine, for a user who has no setup.
func install(t *testing.T) string {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	engine := filepath.Join(t.TempDir(), "engine")
	if err := os.WriteFile(engine, []byte(mockEngine), 0o755); err != nil {
		t.Fatal(err)
	}
	return engine
}

// setUp returns the log of an engine that has been set up.
func setUp(t *testing.T) (log func() []string) {
	engine := install(t)
	if _, err := Setup(Options{Engine: engine}, io.Discard); err != nil {
		t.Fatal(err)
	}
	return func() []string {
		data, _ := os.ReadFile(filepath.Join(filepath.Dir(engine), "log"))
		return strings.Split(string(data), "\n")
	}
}

func launch(dir string, args ...string) *exec.Cmd {
	self, _ := os.Executable()
	cmd := exec.Command(self, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "LAUNCHER_JOB=1", "A_SECRET=swordfish")
	return cmd
}

func TestJobKeepsItsArgumentsAndItsExitCode(t *testing.T) {
	log := setUp(t)
	dir := filepath.Join(t.TempDir(), `it's a "path", $(false)`)
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		cmd := launch(dir, "sh", "-c", `echo "$PWD|$0|$(cat)|$A_SECRET|$`+Variable+`"; exit 7`, `a 'b' *`)
		cmd.Stdin = strings.NewReader("input")
		out, _ := cmd.CombinedOutput()
		if want := dir + "|a 'b' *|input|swordfish|off\n"; string(out) != want || cmd.ProcessState.ExitCode() != 7 {
			t.Fatalf("the job prints %q and ends with %v; want %q and 7", out, cmd.ProcessState, want)
		}
	}
	all := strings.Join(log(), "\n")
	if strings.Count(all, "--detach") != 1 || !strings.Contains(all, "--env\nA_SECRET\n") ||
		strings.Contains(all, "swordfish") {
		t.Errorf("want one container, and only the names of variables:\n%s", all)
	}
}

// An engine takes the name of a container at once, and runs it later.
func TestJobsThatBeginTogetherShareAContainer(t *testing.T) {
	setUp(t)
	var jobs sync.WaitGroup
	for range 3 {
		jobs.Go(func() {
			if out, err := launch(".", "true").CombinedOutput(); err != nil {
				t.Errorf("%v: %s", err, out)
			}
		})
	}
	jobs.Wait()
}

// The output of a job ends when its last process is gone, so a process that is left would make these tests hang.
func TestNothingIsLeftRunning(t *testing.T) {
	setUp(t)
	for sig, want := range map[syscall.Signal]string{syscall.SIGINT: "interrupted\n", syscall.SIGKILL: ""} {
		const script = `trap 'echo interrupted; exit 9' INT; setsid sleep 900 & echo begun; wait`
		cmd := launch(t.TempDir(), "sh", "-c", script)
		pipe, _ := cmd.StdoutPipe()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		out := bufio.NewReader(pipe)
		if line, _ := out.ReadString('\n'); line != "begun\n" {
			t.Fatalf("the job begins with %q", line)
		}
		cmd.Process.Signal(sig)
		rest, _ := io.ReadAll(out)
		if cmd.Wait(); string(rest) != want || sig == syscall.SIGINT && cmd.ProcessState.ExitCode() != 9 {
			t.Errorf("after the signal %q, the job prints %q and ends with %v", sig, rest, cmd.ProcessState)
		}
	}
}

func TestTunnel(t *testing.T) {
	setUp(t)
	if out, err := launch(".", "true").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	go func() {
		if conn, err := server.Accept(); err == nil {
			question, _ := bufio.NewReader(conn).ReadString('\n')
			io.WriteString(conn, "you said "+question)
			conn.Close()
		}
	}()
	// On a busy machine, the server may hang up before the script has come to its next command.
	slowShell := filepath.Join(t.TempDir(), "slow")
	os.WriteFile(slowShell, []byte("trap 'sleep 0.05' DEBUG"), 0o644)
	t.Setenv("BASH_ENV", slowShell)
	s, _ := load()
	ours, theirs := net.Pipe()
	ours.SetDeadline(time.Now().Add(time.Minute))
	ports := portsIn(fmt.Sprintf("0100007F:%04X", server.Addr().(*net.TCPAddr).Port))
	go (&forwarder{container: container{s, "any"}}).tunnel(theirs, ports[0])
	io.WriteString(ours, "hello\n")
	if answer, err := io.ReadAll(ours); err != nil || string(answer) != "you said hello\n" {
		t.Errorf("the answer is %q, and ends with %v", answer, err)
	}
}

func FuzzPortsIn(f *testing.F) {
	f.Add("0100007F:1F90 00000000:0050 x")
	f.Fuzz(func(t *testing.T, line string) {
		for _, port := range portsIn(line) {
			if n, err := net.LookupPort("tcp", port); err != nil || n == 0 || strings.Trim(port, "0123456789") != "" {
				t.Fatalf("%q has the port %q", line, port)
			}
		}
	})
}

func TestNothingIsDownloadedWithoutASetup(t *testing.T) {
	log := setUp(t)
	if found, err := Remove(); !found || err != nil || !slices.Contains(log(), volume) {
		t.Fatalf("Remove returns %t and %v, after %q", found, err, log())
	}
	before := len(log())
	out, _ := launch(".", "true").CombinedOutput()
	if !strings.Contains(string(out), SetupCommand) || len(log()) != before {
		t.Errorf("the job says %q, and asks the engine %q", out, log()[before:])
	}
}

func TestSetupSaysWhatIsWrong(t *testing.T) {
	engine := install(t)
	_, err := Setup(Options{Engine: engine + "-missing"}, io.Discard)
	if !strings.Contains(fmt.Sprint(err), "OrbStack") {
		t.Errorf("without an engine: %v", err)
	}
	t.Setenv("MOCK_ARCH", "GOOS") // any other word stands for another processor
	if _, err := Setup(Options{Engine: engine}, io.Discard); !strings.Contains(fmt.Sprint(err), "emulated processor") {
		t.Errorf("with an image for another processor: %v", err)
	}
	if _, err := load(); err == nil {
		t.Error("a setup that has failed is kept")
	}
}

func TestSharedDirectories(t *testing.T) {
	root, _ := filepath.EvalSymlinks(t.TempDir())
	for _, dir := range strings.Fields("me/app/.git me/app/e2e me/app-b me/saved me/extra library elsewhere") {
		os.MkdirAll(filepath.Join(root, dir), 0o755)
	}
	os.Symlink(root+"/elsewhere", root+"/me/app/link")
	os.Symlink(root+"/me", root+"/me/app/home")
	const mod = "module app\nreplace a => ../../library\nreplace b => c v1.0.0\n"
	os.WriteFile(root+"/me/app/go.mod", []byte(mod), 0o644)
	config, _ := os.UserConfigDir()
	t.Setenv("XDG_CONFIG_HOME", config) // the go command may write there after it has ended
	t.Setenv("GOTOOLCHAIN", "local")
	t.Setenv("GITHUB_STEP_SUMMARY", "")
	for name, dir := range map[string]string{
		"HOME": "/me", "TMPDIR": "", "GOPATH": "/me/go", "GOMODCACHE": "/me/mod", "TERRELLA_DIR": "/me/saved/a/b",
	} {
		t.Setenv(name, root+dir)
	}
	w, err := readWorkplace(root+"/me/app/e2e", []string{
		"/", "/usr/share", "/dev/null", "../link", "../home", "-o=../../app-b/new.html", root + "/me/new.html",
	})
	if err != nil {
		t.Fatal(err)
	}
	mounts := w.mounts([]string{root + "/me/extra"})
	var got []string
	for _, m := range mounts {
		if name, ours := strings.CutPrefix(m.volume(), m.dir+":"+root); ours || within(m.dir, "/usr", "/dev") {
			got = append(got, name)
		}
	}
	const want = "/elsewhere /library:ro /me:ro /me/app /me/app-b /me/extra /me/go/pkg/sumdb /me/mod /me/saved"
	if strings.Join(got, " ") != want {
		t.Errorf("the container sees %s; want %s", got, want)
	}
	if text := hints(1, w, mounts); !strings.Contains(text, "--writable "+root+"/me\n") {
		t.Errorf("a job that can't write to the home directory says %q", text)
	}
	if !isWritable(root+"/me", w.mounts([]string{root + "/me"})) {
		t.Error("the user can't allow the home directory")
	}
}

func TestDirectoryThatTheEngineShowsEmpty(t *testing.T) {
	setUp(t)
	repository, output := t.TempDir(), t.TempDir()
	os.WriteFile(repository+"/main.go", nil, 0o644)
	for _, unshared := range []string{"", repository, output} {
		t.Setenv("MOCK_UNSHARED", unshared)
		out, err := launch(repository, "ls", "-A", output).CombinedOutput()
		refused := err != nil && strings.Contains(string(out), "does not share")
		if refused != (unshared != "") || !refused && len(out) > 0 {
			t.Errorf("without %q, the job prints %q and ends with %v", unshared, out, err)
		}
		if left, _ := os.ReadDir(output); len(left) > 0 {
			t.Errorf("%v is left", left)
		}
	}
}

func TestSetupRemembersItsOptions(t *testing.T) {
	log, dir := setUp(t), t.TempDir()
	for _, o := range []Options{
		{Packages: []string{"mariadb-server"}, Base: "ours", Writable: []string{dir}},
		{Packages: []string{"pgbouncer"}},
	} {
		if _, err := Setup(o, io.Discard); err != nil {
			t.Fatal(err)
		}
	}
	const want = "BASE=ours --build-arg PACKAGES=git postgresql redis-server sqlite3 mariadb-server pgbouncer"
	if s, _ := load(); !strings.Contains(strings.Join(log(), " "), want) || !slices.Contains(s.Writable, dir) {
		t.Errorf("the setup is %+v, after %q", s, log())
	}
	s := setup{Releases: []string{"go1.26.8"}, Bases: map[string]string{"go1.26.8": "ours:1.26.8-slim"}}
	if got := s.inheritedBase("go1.27.1"); got != "ours:1.27.1-slim" {
		t.Errorf("the base for a new release is %q", got)
	}
}

func TestSetupWithoutRecordedOptions(t *testing.T) {
	setUp(t)
	s, _ := load()
	dir, _ := home()
	os.WriteFile(dir+"/"+setupFile, fmt.Appendf(nil, `{"engine":%q,"releases":%q}`, s.Engine, s.Releases), 0o644)
	if out, err := launch(".", "true").CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	var out strings.Builder
	if _, err := Setup(Options{}, &out); err != nil || !strings.Contains(out.String(), "--package") {
		t.Errorf("the next setup prints %q, and returns %v", &out, err)
	}
}

func TestVariablesThatNameThingsOfThisMachine(t *testing.T) {
	log, file := setUp(t), filepath.Join(t.TempDir(), "company.pem")
	os.WriteFile(file, []byte("certificate"), 0o644)
	cmd := launch(".", "sh", "-c", `rm "$0"; echo "$HTTPS_PROXY"; cat "$SSL_CERT_FILE"`, file)
	cmd.Env = append(cmd.Env, "HTTPS_PROXY=http://me:swordfish@127.0.0.1:1", "SSL_CERT_FILE="+file, "SSH_AUTH_SOCK=a")
	if out, _ := cmd.CombinedOutput(); string(out) != "http://me:swordfish@host.docker.internal:1\ncertificate\n" {
		t.Errorf("the job prints %q", out)
	}
	if slices.Contains(log(), "SSH_AUTH_SOCK") || strings.Contains(fmt.Sprint(log()), "swordfish") {
		t.Errorf("the engine gets %q", log())
	}
}

func FuzzReplaceLoopback(f *testing.F) {
	for list, want := range map[string]string{
		"localhost:3128": "host:3128",
		"http://[::1]/a|https://127.0.0.2:1,direct": "http://host/a|https://host:1,direct",
		"http://localhost.example/localhost":        "http://localhost.example/localhost",
	} {
		if got := replaceLoopback(list, "host"); got != want {
			f.Errorf("%q becomes %q; want %q", list, got, want)
		}
		f.Add(list)
	}
	f.Fuzz(func(t *testing.T, list string) {
		if once := replaceLoopback(list, "host"); replaceLoopback(once, "other") != once {
			t.Errorf("%q becomes %q, which still has a loopback address", list, once)
		}
	})
}
