package e2e

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write into the pages what their commands print now")

// pages are those whose commands are run, in order, in a new folder for each page.
var pages = slices.Concat(tutorials, []string{guide, "README.md", "docs/recipes.md"})

// tutorials are the pages that the README quotes, so they have to be updated before the README.
var tutorials = []string{"docs/cluster.md", "docs/tutorial.md"}

// directories are the names that the pages give to the directories in which their commands run.
var directories = map[string]string{"cluster.md": "kv", "tutorial.md": "invoices", "recipes.md": "recipes"}

// guide is the page whose commands run in a copy of examples/stack.
const guide = "docs/debugging.md"

// A block is a fenced part of a page. What it is for follows from what stands behind the fence:
//
//	sh, sh exit=1   commands to run, and how the last one exits
//	text            what the commands before it print, or a part of that
//	text A ... B    the part from a line that holds A to the next one that holds B
//	quote A ... B   the same of what a tutorial shows, without its indentation
//	go FILE         a file to write; the same for yaml, sql and dotenv
//	yaml WORKFLOW   a file in .github/workflows, whose steps that call terrella are run too
//	go from=FILE    a part of a file of the repository, without its indentation; see TestReadmeExcerpts
//	diff FILE       lines to replace in a file
//
// Blocks of any other kind are for readers alone.
type block struct {
	kind, arg string
	text      string
	line      int
}

func blocks(page string) []block {
	var all []block
	var open *block
	for i, line := range strings.Split(page, "\n") {
		info, fence := strings.CutPrefix(line, "```")
		switch {
		case fence && open == nil:
			kind, arg, _ := strings.Cut(info, " ")
			open = &block{kind: kind, arg: arg, line: i + 1}
		case fence:
			all = append(all, *open)
			open = nil
		case open != nil:
			open.text += line + "\n"
		}
	}
	return all
}

// TestReadme does what the pages say, and compares what is printed with what stands there. With
// -update it is written anew.
func TestReadme(t *testing.T) {
	for _, name := range pages {
		t.Run(strings.TrimSuffix(filepath.Base(name), ".md"), func(t *testing.T) {
			if name != "README.md" && testing.Short() {
				t.Skip("long: finds and explains each bug of the page")
			}
			file := filepath.Join(host.checkout, filepath.FromSlash(name))
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			r := newReader(t, filepath.Base(name))
			page, outputs := string(data), 0
			for _, b := range blocks(page) {
				if b.kind == "text" {
					outputs++
				}
				if now := r.follow(t, b); now != b.text {
					page = strings.Replace(page, "\n"+b.text+"```", "\n"+now+"```", 1)
				}
			}
			if outputs == 0 {
				t.Errorf("%s shows no output", name)
			}
			if *update && page != string(data) {
				if err := os.WriteFile(file, []byte(page), 0o666); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// A reader does what a page says.
type reader struct {
	temp   string // what the page's text does not tell
	dir    string
	env    []string
	once   bool   // tests are built on the patched runtime alone, which prints the same and is sooner done
	output string // of the latest commands, in words
}

func newReader(t *testing.T, page string) *reader {
	r := &reader{temp: t.TempDir(), once: page != "README.md"}
	r.dir = filepath.Join(r.temp, directories[page])
	if err := os.MkdirAll(r.dir, 0o777); err != nil {
		t.Fatal(err)
	}
	bin := filepath.Join(r.temp, "bin")
	path := strings.Join([]string{bin, host.bin, os.Getenv("PATH")}, string(os.PathListSeparator))
	r.env = append(os.Environ(), "GOWORK=off", "GOBIN="+bin, "PATH="+path)
	if page == filepath.Base(guide) {
		r.copyStack(t)
	}
	return r
}

// newDirectory matches the commands with which a page goes on in another directory.
var newDirectory = regexp.MustCompile(`^mkdir \S+ && cd (\S+)\n$`)

// follow does what one block says. It returns the block's text as it should be.
func (r *reader) follow(t *testing.T, b block) string {
	t.Helper()
	file := filepath.Join(r.dir, b.arg)
	switch {
	case b.kind == "sh" && newDirectory.MatchString(b.text):
		r.run(t, b.text, 0, b.line)
		r.dir = filepath.Join(r.dir, newDirectory.FindStringSubmatch(b.text)[1])
	case b.kind == "sh":
		want := 0
		if b.arg != "" {
			if _, err := fmt.Sscanf(b.arg, "exit=%d", &want); err != nil {
				t.Fatalf("line %d: %q: %v", b.line, b.arg, err)
			}
		}
		r.run(t, b.text, want, b.line)
	case b.kind == "text":
		r.paste(t, b)
		now, ok := r.compare(b.text, b.arg)
		if !ok || now != b.text && !*update {
			t.Errorf("line %d: the output is another; go test -run Readme -update . in cmd/terrella/e2e writes it anew, if its first and last lines are there:\n%s",
				b.line, r.output)
			return b.text
		}
		return now
	case b.kind == "quote":
		return r.quote(t, b)
	case strings.HasPrefix(b.arg, "from="): // TestReadmeExcerpts compares it
	case b.kind == "yaml" && strings.HasPrefix(b.arg, ".github/workflows/"):
		write(t, file, b.text)
		r.runWorkflow(t, b)
	case slices.Contains([]string{"go", "yaml", "sql", "dotenv"}, b.kind) && b.arg != "":
		write(t, file, b.text)
	case b.kind == "diff" && b.arg != "":
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatalf("line %d: %v", b.line, err)
		}
		was, now := sides(b.text)
		if n := strings.Count(string(data), was); n != 1 {
			t.Fatalf("line %d: what is replaced is %d times in %s:\n%s", b.line, n, b.arg, was)
		}
		write(t, file, strings.Replace(string(data), was, now, 1))
	}
	return b.text
}

// sides returns the lines before and after a change.
func sides(diff string) (was, now string) {
	for line := range strings.Lines(diff) {
		if line == "\n" {
			line = " \n"
		}
		if line[0] != '+' {
			was += line[1:]
		}
		if line[0] != '-' {
			now += line[1:]
		}
	}
	return was, now
}

// run runs commands as a shell does: what is of the checkout there, all else in the page's folder.
func (r *reader) run(t *testing.T, script string, want, line int) {
	t.Helper()
	dir := r.dir
	if strings.HasPrefix(script, "go run ") || strings.HasPrefix(script, "go install ") {
		dir = host.checkout
		out := filepath.Join(r.temp, "terrella-demo")
		script = strings.Replace(script, "internal/demo", "internal/demo --out "+out, 1)
	}
	if r.once {
		script = "eval \"$(terrella env)\"\n" + script
	}
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	cmd.Env = append(r.env, "PWD="+dir)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	if code := cmd.ProcessState.ExitCode(); code != want {
		t.Fatalf("line %d: %s: exit code %d, want %d\n%s%s", line, script, code, want, out, stderr.String())
	}
	r.output = r.inWords(string(out))
}

// terrellaStep matches a step of a workflow that calls Terrella. The other steps prepare a machine of GitHub.
var terrellaStep = regexp.MustCompile(`(?m)^ *- run: (go tool terrella .*)$`)

// runWorkflow runs the steps of a workflow that call Terrella, without the variables of terrella env, as CI would.
func (r *reader) runWorkflow(t *testing.T, b block) {
	t.Helper()
	steps := terrellaStep.FindAllStringSubmatch(b.text, -1)
	if steps == nil {
		t.Fatalf("line %d: no step of the workflow calls go tool terrella", b.line)
	}
	ci := *r
	ci.once = false
	for _, step := range steps {
		ci.run(t, step[1], 0, b.line)
	}
}

// paste runs the last line of a report that the page shows: the same failure has to be there again.
func (r *reader) paste(t *testing.T, b block) {
	t.Helper()
	if !strings.Contains(b.text, "to see it again:") {
		return
	}
	output := r.output
	for line := range strings.Lines(output) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "go test ") && strings.Contains(line, "-sim.replay=") {
			r.run(t, line, 1, b.line)
			if !strings.Contains(r.output, "the run is the same as when it was found: schedule and events") {
				t.Errorf("line %d: pasted, it runs otherwise:\n%s", b.line, r.output)
			}
		}
	}
	r.output = output
}

var (
	realTime = regexp.MustCompile(`(in real |All this took |--- (?:PASS|FAIL): \S+ \(|\t)(?:[0-9]+m)?[0-9.]+m?s\b`)
	soFar    = regexp.MustCompile(`(?m)^ *sim: .* so far.*\n`) // on a slow machine
	trailing = regexp.MustCompile(`[ \t]+\n`)
	wordTime = regexp.MustCompile(`(in real |All this took |--- (?:PASS|FAIL): \S+ \(|\t)TIME`)
	number   = regexp.MustCompile(`0x[0-9a-f]+|[0-9a-f]{16}|[0-9]+`)
)

// inWords replaces what depends on the machine.
func (r *reader) inWords(out string) string {
	out = strings.ReplaceAll(out, r.temp+"/", "")
	out = trailing.ReplaceAllString(soFar.ReplaceAllString(out, ""), "\n")
	return realTime.ReplaceAllString(out, "${1}TIME")
}

// compare looks for a text among the lines that were printed. It returns what stands there now. The
// part is found by its first and last lines, or by what they hold.
func (r *reader) compare(want, part string) (now string, ok bool) {
	blank := func(s string) string { return number.ReplaceAllString(r.inWords(s), "N") }
	lines, have := strings.SplitAfter(want, "\n"), strings.SplitAfter(r.output, "\n")
	lines = lines[:len(lines)-1]
	if strings.Contains("\n"+r.output, "\n"+r.inWords(want)) {
		return want, true
	}
	isFirst := func(line string) bool { return blank(line) == blank(lines[0]) }
	isLast := func(line string) bool { return blank(line) == blank(lines[len(lines)-1]) }
	if first, last, given := strings.Cut(part, " ... "); given {
		isFirst = func(line string) bool { return strings.Contains(line, first) }
		isLast = func(line string) bool { return strings.Contains(line, last) }
	}
	for i := range have {
		for j := i; isFirst(have[i]) && j < len(have); j++ {
			if isLast(have[j]) {
				return r.withTimes(lines, have[i:j+1]), true
			}
		}
	}
	return "", false
}

// withTimes puts the times that stood there into what was printed.
func (r *reader) withTimes(was, now []string) string {
	var b strings.Builder
	for i, line := range now {
		times := []string{"in real 2s"}
		if i < len(was) {
			times = realTime.FindAllString(was[i], -1)
		}
		for _, piece := range wordTime.FindAllString(line, -1) {
			if len(times) == 0 {
				break
			}
			line = strings.Replace(line, piece, times[0], 1)
			times = times[1:]
		}
		b.WriteString(line)
	}
	return b.String()
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}
