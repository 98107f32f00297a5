package cache

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// TestMain makes a process that the tests start use an entry, or only run, until its input ends.
func TestMain(m *testing.M) {
	name, started := os.LookupEnv("CACHE_TEST_USE")
	if !started {
		os.Exit(m.Run())
	}
	if name != "" {
		if _, err := Use("tests", name); err != nil {
			panic(err)
		}
	}
	os.Stdout.WriteString("running\n")
	_, _ = io.Copy(io.Discard, os.Stdin)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func emptyCache(t *testing.T, limit string) string {
	t.Helper()
	for _, name := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(name, t.TempDir())
	}
	t.Setenv(LimitVariable, limit)
	root, err := Root()
	must(t, err)
	return root
}

// put leaves an entry of 1 KiB without a mark, which was last used some time ago.
func put(t *testing.T, root, entry string, ago time.Duration) {
	t.Helper()
	dir, then := filepath.Join(root, entry), time.Now().Add(-ago)
	must(t, os.MkdirAll(dir, 0o755))
	must(t, os.WriteFile(filepath.Join(dir, "data"), make([]byte, 1024), 0o644))
	must(t, os.Chtimes(dir, then, then))
}

func wantEntries(t *testing.T, root string, want ...string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(root, "*", "*"))
	must(t, err)
	var got []string
	for _, path := range paths {
		if name := filepath.ToSlash(path[len(root)+1:]); !strings.HasPrefix(name, marksDir+"/") {
			got = append(got, name)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the cache holds %q; want %q", got, want)
	}
}

// start runs a program as TestMain says, until the function that it returns is called.
func start(t *testing.T, program, entry string) (kill func()) {
	t.Helper()
	cmd := exec.Command(program)
	cmd.Env = append(os.Environ(), "CACHE_TEST_USE="+entry)
	out, err := cmd.StdoutPipe()
	must(t, err)
	_, err = cmd.StdinPipe()
	must(t, err)
	must(t, cmd.Start())
	kill = func() { _ = cmd.Process.Kill(); _ = cmd.Wait() }
	t.Cleanup(kill)
	_, err = bufio.NewReader(out).ReadString('\n')
	must(t, err)
	return kill
}

func TestWhatWasUsedLeastRecentlyGoesFirst(t *testing.T) {
	root := emptyCache(t, "3KiB")
	put(t, root, "tests/oldest-but-used", 9*time.Hour)
	put(t, root, "toolchains/used-by-a-script", 8*time.Hour)
	must(t, os.WriteFile(filepath.Join(root, "toolchains/used-by-a-script", UsedFile), nil, 0o644))
	put(t, root, "mcp-0123/of-another-release", 7*time.Hour)
	put(t, root, "tests/older", 3*time.Hour)
	put(t, root, "watched/newer", 2*time.Hour)
	e, err := Use("tests", "oldest-but-used")
	must(t, err)
	e.Release()
	Trim()
	wantEntries(t, root, "tests/oldest-but-used", "toolchains/used-by-a-script", "watched/newer")
}

// A cache that CI restores after weeks is all old. The entry that is asked for must stay.
func TestOldEntriesGoButNotTheOneThatIsAskedFor(t *testing.T) {
	root := emptyCache(t, "")
	put(t, root, "tests/a", 2*maxAge)
	put(t, root, "tests/b", 2*maxAge)
	put(t, root, "tests/c", day)
	e, err := Use("tests", "a")
	must(t, err)
	defer e.Release()
	wantEntries(t, root, "tests/a", "tests/c")
}

func TestWhatAnotherProcessUsesStays(t *testing.T) {
	root := emptyCache(t, "")
	put(t, root, "tests/a", time.Hour)
	put(t, root, "tests/a"+unfinished+"1", time.Hour)
	put(t, root, "tests/b", time.Minute)
	kill := start(t, os.Args[0], "a")
	if s, err := Clean(); err != nil || s != (Swept{Removed: 1, Left: 1, RemovedBytes: 1024, LeftBytes: 2048}) {
		t.Errorf("%+v, %v", s, err)
	}
	wantEntries(t, root, "tests/a", "tests/a"+unfinished+"1")
	kill()
	_, err := Clean()
	must(t, err)
	wantEntries(t, root)
	if marks, _ := filepath.Glob(filepath.Join(root, marksDir, "*+*")); marks != nil {
		t.Errorf("marks are left: %q", marks)
	}
}

// The go command of a toolchain knows nothing of marks.
func TestAnEntryWhoseProgramRunsStays(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the programs of other processes can't be seen here")
	}
	root := emptyCache(t, "")
	put(t, root, "toolchains/a", time.Hour)
	put(t, root, "toolchains/ab", time.Hour)
	program := filepath.Join(root, "toolchains/ab/go")
	must(t, linkOrCopy(os.Args[0], program))
	kill := start(t, program, "")
	_, err := Clean()
	must(t, err)
	wantEntries(t, root, "toolchains/ab")
	kill()
	_, err = Clean()
	must(t, err)
	wantEntries(t, root)
}

func TestNoEntryGoesBetweenUseAndRelease(t *testing.T) {
	emptyCache(t, "")
	var cleaners sync.WaitGroup
	defer cleaners.Wait()
	done := make(chan bool)
	defer close(done)
	cleaners.Go(func() {
		for {
			select {
			case <-done:
				return
			default:
				_, _ = Clean()
			}
		}
	})
	for range 200 {
		e, err := Use("tests", "a")
		must(t, err)
		file := filepath.Join(e.Dir, "data")
		must(t, os.MkdirAll(e.Dir, 0o755))
		must(t, os.WriteFile(file, nil, 0o644))
		runtime.Gosched()
		_, err = os.Stat(file)
		must(t, err)
		e.Release()
	}
}

func TestWhatOthersCanWriteToIsNotUsedAgain(t *testing.T) {
	root := emptyCache(t, "")
	use := func() {
		e, err := Use("x", "a")
		must(t, err)
		e.Release()
	}
	put(t, root, "x/a", 0)
	use()
	wantEntries(t, root, "x/a")
	must(t, os.Chmod(filepath.Join(root, "x"), 0o777))
	if info, err := os.Stat(filepath.Join(root, "x")); err != nil || Private(info) {
		t.Skip("there are no such permissions here")
	}
	use()
	wantEntries(t, root)
}

func TestSizes(t *testing.T) {
	for text, want := range map[string]int64{
		"512MiB": 512 << 20, "2 GiB": 2 << 30, "1.5GB": 1.5e9, "2g": 2 << 30, "4Gi": 4 << 30, "100B": 100, " 1kib\r": 1024,
		"": 0, "5": 0, "0MiB": 0, "-1GiB": 0, "1,5GB": 0, "GiB": 0, "99999999TiB": 0,
	} {
		if got, err := ParseSize(text); got != want || (err == nil) != (want > 0) {
			t.Errorf("%q is %d, %v; want %d", text, got, err, want)
		}
	}
	emptyCache(t, "much")
	if _, err := Use("tests", "a"); err == nil || !strings.Contains(err.Error(), LimitVariable) {
		t.Errorf("got %v; want the name of the variable", err)
	}
}

func FuzzParseSize(f *testing.F) {
	f.Add("1.5 GiB")
	f.Fuzz(func(t *testing.T, text string) {
		if n, err := ParseSize(text); (n > 0) != (err == nil) {
			t.Errorf("%q is %d, %v", text, n, err)
		}
	})
}

func TestAnswersAndSweepsGoLast(t *testing.T) {
	root := emptyCache(t, "3KiB")
	put(t, root, "sweeps/older", 4*time.Hour)
	put(t, root, "answers/oldest", 3*time.Hour)
	put(t, root, "tests/old", 2*time.Hour)
	put(t, root, "tests/young", time.Hour)
	Trim()
	wantEntries(t, root, "answers/oldest", "sweeps/older", "tests/young")
}

func TestAKindHasALimitOfItsOwn(t *testing.T) {
	root := emptyCache(t, "1MiB")
	put(t, root, "toolchains/oldest", 3*time.Hour)
	put(t, root, "recordings/old", 2*time.Hour)
	put(t, root, "recordings/young", time.Hour)
	TrimKind("recordings", 1500)
	wantEntries(t, root, "recordings/young", "toolchains/oldest")
}

func TestImagesHaveAnAllowanceOfTheirOwn(t *testing.T) {
	root := emptyCache(t, "")
	put(t, root, "toolchains/oldest", 3*time.Hour)
	for entry, ago := range map[string]time.Duration{"images/old": 2 * time.Hour, "images/young": time.Hour} {
		put(t, root, entry, ago)
		must(t, os.WriteFile(filepath.Join(root, entry, SizeFile), []byte("6000000000"), 0o644))
		put(t, root, entry, ago) // the new file has changed its time
	}
	Trim()
	wantEntries(t, root, "images/young", "toolchains/oldest")
	t.Setenv(LimitVariable, "6000000000B")
	Trim()
	wantEntries(t, root, "images/young")
}

func TestPutIsPrivateAndWhole(t *testing.T) {
	root := emptyCache(t, "")
	e, err := Use("recordings", "one")
	must(t, err)
	must(t, e.Put(map[string][]byte{"old": nil}))
	must(t, e.Put(map[string][]byte{"new": nil}))
	if _, err := os.Stat(filepath.Join(e.Dir, "old")); err == nil {
		t.Error("a file of the entry before is left")
	}
	for _, name := range []string{e.Dir, filepath.Join(e.Dir, "new")} {
		info, err := os.Stat(name)
		if must(t, err); runtime.GOOS != "windows" && info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has the mode %v", name, info.Mode())
		}
	}
	e.Release()
	_, err = Clean()
	must(t, err)
	wantEntries(t, root)
}
