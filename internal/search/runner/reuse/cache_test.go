package reuse

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A test has a program whose functions are letters, and a repository with the file "schema".
type test struct {
	*testing.T
	dir     string
	options Options
	// entered are the indexes of the functions that run before the worlds.
	entered kernel.Functions
	// read has further inputs from before the worlds.
	read inputs.Set
}

func newTest(t *testing.T) *test {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	t.Setenv("LocalAppData", t.TempDir())
	x := &test{T: t, dir: t.TempDir()}
	x.options = Options{Dir: x.dir}
	x.write("schema", "a")
	return x
}

func (x *test) must(err error) {
	x.Helper()
	if err != nil {
		x.Fatal(err)
	}
}

func (x *test) write(name, text string) {
	name = filepath.Join(x.dir, name)
	x.must(os.MkdirAll(filepath.Dir(name), 0o777))
	x.must(os.WriteFile(name, []byte(text), 0o666))
}

// open begins a run, which has read the schema and a variable.
func (x *test) open(functions string) *Cache {
	program := code{entered: x.entered}
	for _, letter := range []byte(functions) {
		program.functions = append(program.functions, kernel.Digest{letter})
	}
	read := inputs.Set{Opened: []string{filepath.Join(x.dir, "schema")}, Variables: []string{"PASSWORD"}}
	read.Add(x.read)
	w, err := newWatch(x.options, read, inputs.Begin())
	x.must(err)
	c, err := open(x.options, program, kernel.Digest{}, w)
	x.must(err)
	return c
}

// fill runs the program "abc", in which each world enters one function. The last one also reads a template.
func (x *test) fill(isFinished bool) {
	c := x.open("abc")
	for i := range 3 {
		basis := results.Basis{Functions: kernel.Functions{}.With(i)}
		if i == 2 {
			basis.Inputs.Opened = []string{filepath.Join(x.dir, "template")}
		}
		c.Put(Digest(i), basis, "the outcome "+"abc"[i:i+1])
	}
	c.Close(isFinished)
}

// found returns the letters of the worlds that a run of some functions can reuse.
func (x *test) found(functions string) (letters string) {
	c := x.open(functions)
	defer c.Close(false)
	for i := range 3 {
		for _, value := range c.Find(Digest(i)) {
			letters += strings.Trim(strings.TrimPrefix(string(value), `"the outcome`), `" `)
		}
	}
	return letters
}

func TestOutcomeIsReusedUntilItsBasisChanges(t *testing.T) {
	for name, c := range map[string]struct {
		functions string
		change    func(x *test)
		want      string
	}{
		"nothing":                   {"abc", func(*test) {}, "abc"},
		"a function":                {"aXc", func(*test) {}, "ac"},
		"a new function":            {"Xabc", func(*test) {}, "abc"},
		"a function that runs once": {"abcX", func(x *test) { x.entered = x.entered.With(3) }, ""},
		"a new checkout":            {"abc", func(x *test) { x.write("schema", "a") }, "abc"},
		"the schema":                {"abc", func(x *test) { x.write("schema", "b") }, ""},
		"a file of one world":       {"abc", func(x *test) { x.write("template", "") }, "ab"},
		"another file":              {"abc", func(x *test) { x.write("README", "") }, "abc"},
		"a variable":                {"abc", func(x *test) { x.Setenv("PASSWORD", "other") }, ""},
		"the key":                   {"abc", func(x *test) { x.options.Key = "short" }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			x := newTest(t)
			x.fill(true)
			c.change(x)
			if got := x.found(c.functions); got != c.want {
				t.Errorf("it reuses %q; want %q", got, c.want)
			}
		})
	}
}

func TestFilesBesideOutputsAreInputs(t *testing.T) {
	for name, isInput := range map[string]bool{
		"testdata/sim/TestShop.baseline":       false,
		"testdata/sim/TestShop/lost.html":      false,
		"example.com/shop/TestShop/index.html": false,
		"testdata/2.sql":                       true,
		"testdata/sim/schema.sql":              true,
		"testdata/sim/TestData.sql":            true,
		"example.com/settings":                 true,
		"schema":                               true,
	} {
		t.Run(name, func(t *testing.T) {
			x := newTest(t)
			x.options.Outputs = Outputs{Overview: x.dir, Pages: filepath.Join(x.dir, "example.com", "shop")}
			for _, dir := range []string{".", "testdata", "testdata/sim"} {
				x.read.Opened = append(x.read.Opened, filepath.Join(x.dir, dir))
			}
			x.fill(true)
			x.write(name, "new")
			if got := x.found("abc"); (got == "") != isInput {
				t.Errorf("it reuses %q", got)
			}
		})
	}
}

func TestFreshRunOnlyContinuesAnInterruptedOne(t *testing.T) {
	x := newTest(t)
	x.options.OnlyUnfinished = true
	x.fill(false)
	if same, edited := x.found("abc"), x.found("aXc"); same != "abc" || edited != "" {
		t.Errorf("it reuses %q, and %q after an edit", same, edited)
	}
	x.open("abc").Close(true)
	if got := x.found("abc"); got != "" {
		t.Errorf("after the end it reuses %q", got)
	}
}

func TestNothingIsKeptOnceAFileIsEditedDuringTheRun(t *testing.T) {
	x := newTest(t)
	c := x.open("abc")
	x.write("schema", "b")
	c.Put(Digest(0), results.Basis{}, "the outcome a")
	c.Close(true)
	x.write("schema", "a")
	if got := x.found("abc"); got != "" {
		t.Errorf("it reuses %q", got)
	}
}

func TestDamageOnlyLosesOutcomes(t *testing.T) {
	x, random := newTest(t), rand.New(rand.NewPCG(1, 2))
	x.fill(true)
	files, _ := filepath.Glob(filepath.Join(x.open("abc").earlier[0].dir, "[hr]*"))
	lost := 0
	for round := range 30 {
		name := files[round%len(files)]
		whole, err := os.ReadFile(name)
		x.must(err)
		damaged, at := bytes.Clone(whole), random.IntN(len(whole))
		if damaged[at] ^= 1; round%3 == 0 {
			damaged = damaged[:at]
		}
		x.must(os.WriteFile(name, damaged, 0o600))
		switch got := x.found("abc"); got {
		case "", "a", "b", "c", "ab", "ac", "bc":
			lost++
		case "abc": // Base64 has unused bits
		default:
			t.Errorf("with damage at byte %d of %s, it reuses %q", at, name, got)
		}
		x.must(os.WriteFile(name, whole, 0o600))
	}
	if lost < 25 {
		t.Errorf("only %d of 30 kinds of damage were noticed", lost)
	}
}

func TestOldRunsAreTrimmed(t *testing.T) {
	x := newTest(t)
	for range keptRuns + 3 {
		x.fill(true)
	}
	if got := len(x.open("abc").earlier); got != keptRuns {
		t.Errorf("%d runs are left", got)
	}
}

func FuzzFindLines(f *testing.F) {
	f.Add([]byte(Digest(1) + "AAAA\n\nshort\n" + Digest(2)))
	f.Fuzz(func(t *testing.T, records []byte) {
		for key, at := range findLines(bytes.NewReader(records)) {
			line := records[at.offset-keyLength : at.offset+at.length+1]
			if !bytes.HasPrefix(line, []byte(key)) || bytes.IndexByte(line, '\n') != len(line)-1 {
				t.Errorf("%q is no line with the key %q", line, key)
			}
		}
	})
}
