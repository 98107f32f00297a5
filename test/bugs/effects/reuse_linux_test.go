package effects

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"
)

// TestShopWithSettings is what the other tests run. Its settings make no difference to a world without faults.
func TestShopWithSettings(t *testing.T) {
	if os.Getenv("SETTINGS") == "" {
		t.Skip("the other tests of this file run this one in processes of their own")
	}
	file, err := os.ReadFile("settings")
	if err != nil {
		t.Fatal(err)
	}
	if os.Getenv("SETTINGS") == "all variables" { // as libraries of settings read them
		file = fmt.Append(file, os.Environ())
	}
	onError := passOn
	if strings.Contains(string(file)+os.Getenv("SETTINGS"), "drop errors") {
		onError = func(error) error { return nil }
	}
	prefix := "fixed"
	if os.Getenv("SETTINGS") == "random key" {
		prefix = rand.Text()
	}
	inSteps(onError, func(db *database, key string) error { return audit(db, prefix+" "+key) }).test(t, "")
}

// An update runs in a directory of its own.
type update struct {
	*testing.T
	dir, hashes string
	flags       []string
}

func newUpdate(t *testing.T) update {
	u := update{T: t, dir: t.TempDir(), hashes: filepath.Join(t.TempDir(), "hashes")}
	u.flags = []string{"-test.v", "-sim.baseline=update", "-sim.hashes=" + u.hashes}
	u.write("keep errors")
	return u
}

func (u update) must(err error) {
	u.Helper()
	if err != nil {
		u.Fatal(err)
	}
}

func (u update) write(settings string) {
	u.must(os.WriteFile(filepath.Join(u.dir, "settings"), []byte(settings), 0o666))
}

// killAfter kills the update after about so many worlds. It can't get further, because it writes their hashes to a
// pipe that has no room for more.
func (u update) killAfter(worlds int) {
	const longestLine = 110
	u.must(syscall.Mkfifo(u.hashes, 0o600))
	defer os.Remove(u.hashes)
	pipe, err := os.OpenFile(u.hashes, os.O_RDWR, 0)
	u.must(err)
	defer pipe.Close()
	size, _, _ := syscall.Syscall(syscall.SYS_FCNTL, pipe.Fd(), syscall.F_SETPIPE_SZ, 1) // one page
	_, err = pipe.Write(make([]byte, int(size)-worlds*longestLine))
	u.must(err)

	cmd := commandIn(u.dir, "TestShopWithSettings", "SETTINGS=none", u.flags...)
	u.must(cmd.Start())
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for filled := int32(0); int(filled) <= int(size)-longestLine; {
		select {
		case err := <-ended:
			u.Fatalf("the update has ended before %d worlds, with the error %v", worlds, err)
		case <-time.After(10 * time.Millisecond):
			syscall.Syscall(syscall.SYS_IOCTL, pipe.Fd(), syscall.TIOCINQ, uintptr(unsafe.Pointer(&filled)))
		}
	}
	u.must(cmd.Process.Kill())
	<-ended
}

// finish returns the baseline and the hashes of all worlds, and what the update has printed.
func (u update) finish(variable string) (result, printed string) {
	out, passed := runIn(u.dir, "TestShopWithSettings", "SETTINGS="+variable, u.flags...)
	if !passed {
		u.Fatal(out)
	}
	for _, name := range []string{filepath.Join(u.dir, "testdata/sim/TestShopWithSettings.baseline"), u.hashes} {
		text, err := os.ReadFile(name)
		u.must(err)
		u.must(os.Remove(name))
		result += string(text)
	}
	return result, out
}

func hasContinued(printed string) bool {
	return strings.Contains(printed, "those runs were interrupted")
}

func TestInterruptedUpdateContinues(t *testing.T) {
	long(t)
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	u := newUpdate(t)
	whole, printed := u.finish("none")
	if !strings.Contains(printed, "has a new finding: partial effect") {
		t.Errorf("the update has not told of its finding:\n%s", printed)
	}
	if !strings.Contains(whole, "client error") {
		t.Fatalf("the baseline lacks the planted bug:\n%s", whole)
	}
	for _, worlds := range []int{1, 7, 20} {
		u.killAfter(worlds)
	}
	u.write("keep errors") // as a new checkout does
	if got, printed := u.finish("none"); got != whole || !hasContinued(printed) {
		t.Errorf("the update has printed\n%s\nand has left\n%s\nwant\n%s", printed, got, whole)
	}

	for _, c := range []struct{ file, variable string }{{"drop errors", "none"}, {"keep errors", "drop errors"}} {
		u.write("keep errors")
		u.killAfter(20)
		u.write(c.file)
		if got, printed := u.finish(c.variable); hasContinued(printed) || !strings.Contains(got, "client accepted") {
			t.Errorf("with the settings %q, the update has printed\n%s\nand has left\n%s", c, printed, got)
		}
	}
}

func TestLaterRunReusesWorlds(t *testing.T) {
	long(t)
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	u := newUpdate(t)
	check := func(variable string, wantsPass, wantsReuse bool, flags ...string) {
		t.Helper()
		out, passed := runIn(u.dir, "TestShopWithSettings", "SETTINGS="+variable, append(flags, "-test.v", "-sim.dir=none")...)
		if passed != wantsPass || strings.Contains(out, "from earlier runs") != wantsReuse {
			t.Fatalf("with %q, want a pass: %t, and reuse: %t, but it has printed\n%s", flags, wantsPass, wantsReuse, out)
		}
	}
	check("none", true, false, "-sim.baseline=update")
	check("none", true, true)
	check("none", true, false, "-test.count=1")
	check("none", false, true, "-sim.baseline=ignore") // the worlds with the known finding have to run again
	u.write("drop errors")
	check("none", false, false)

	// No input shows this key. The references of the first run would make each world of the second look wrong.
	u.write("keep errors")
	check("random key", true, false)
	check("random key", true, false)

	check("all variables", true, false)
	check("all variables", true, true)
	t.Setenv("FURTHER", "drop errors")
	check("all variables", false, false)
}

func TestPartsOfAnUpdateAddUpToTheWhole(t *testing.T) {
	long(t)
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	u := newUpdate(t)
	file := filepath.Join(u.dir, "testdata/sim/TestShopWithSettings.baseline")
	update := func(flags ...string) string {
		flags = append(flags, "-sim.baseline=update", "-test.count=1")
		out, passed := runIn(u.dir, "TestShopWithSettings", "SETTINGS=none", flags...)
		text, err := os.ReadFile(file)
		if !passed || err != nil {
			t.Fatal(out, err)
		}
		return string(text)
	}
	whole := update()
	if got := update("-sim.part=2/2"); got != whole { // that part has none of the worlds with the finding
		t.Errorf("a part has left\n%s\nwant\n%s", got, whole)
	}
	u.must(os.Remove(file))
	if second, both := update("-sim.part=2/2"), update("-sim.part=1/2"); second == whole || both != whole {
		t.Errorf("the second part has left\n%s\nand both\n%s\nwant\n%s", second, both, whole)
	}
}

func TestKilledUpdateLeavesItsOverview(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	u := newUpdate(t)
	u.flags = append(u.flags, "-sim.overview=overview")
	u.killAfter(30)
	var page []byte
	u.must(filepath.WalkDir(filepath.Join(u.dir, "overview"), func(name string, e os.DirEntry, err error) error {
		if err == nil && e.Name() == "index.html" {
			page, err = os.ReadFile(name)
		}
		return err
	}))
	for _, want := range []string{"has not come to its end", "partial effect"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the overview lacks %q:\n%s", want, page)
		}
	}
}
