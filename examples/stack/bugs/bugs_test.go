// Package bugs has mistakes that one could make in the shop, as patches, and shows that the shop's test finds them.
package bugs

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestBugsAreFound(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the shop four times")
	}
	for _, c := range []struct {
		name, patch string
		committed   bool   // both versions have it
		want        string // "" if all worlds pass
	}{
		{"marked too early", "marked-too-early", true, `(?s)lost job.* missing +api\S* → kafka produce placed`},
		{"shipped twice", "shipped-twice", true, `(?s)doubled job.* went from shipping to db (twice|\d times)`},
		{"renamed field", "renamed-field", false, `(?s)lost job.* last seen on (billing|shipping).* → kafka +commit `},
		{"renamed field without an upgrade", "renamed-field", true, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := copyOfShop(t)
			commit(t, dir)
			must(t, dir, "git", "apply", "bugs/"+c.patch+".patch")
			if c.committed {
				commit(t, dir)
			}
			out, err := run(dir, "go", "test", "-vet=off", "./e2e", "-sim.runs=50", "-sim.dir=none", "-sim.shrinktime=0")
			if (err != nil) != (c.want != "") || !regexp.MustCompile(c.want).MatchString(out) {
				t.Fatalf("want %q; the test says (%v):\n%s", c.want, err, out)
			}
			t.Log(regexp.MustCompile(`(?m)^ok.*|sim: .*failed.*|\w+ job: .*`).FindAllString(out, 2))
		})
	}
}

func TestRecipesFindTheirBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the recipes three times")
	}
	for _, c := range []struct{ test, patch, want string }{
		{"TestOutbox", "marked-too-early", "lost job: "},
		{"TestConsumer", "committed-too-early", "lost job: "},
		{"TestIdempotentRequest", "key-stored-too-late", "doubled job: "},
	} {
		t.Run(c.test, func(t *testing.T) {
			dir := copyOfShop(t)
			must(t, dir, "git", "apply", "bugs/"+c.patch+".patch")
			out, err := run(dir, "go", "test", "-vet=off", "./recipes", "-run="+c.test,
				"-sim.runs=50", "-sim.dir=none", "-sim.shrinktime=0")
			if err == nil || !strings.Contains(out, c.want) {
				t.Fatalf("want %q; the test says (%v):\n%s", c.want, err, out)
			}
			t.Log(regexp.MustCompile(`sim: .*failed.*|\w+ job: .*`).FindAllString(out, 2))
		})
	}
}

func TestBugsAreFoundWithoutACheck(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the shop three times")
	}
	for patch, want := range map[string]string{
		"marked-too-early":    "partial effect: shipments lacks a row",
		"committed-too-early": "partial effect: shipments lacks a row",
		"shipped-twice":       "duplicated effect: shipments has a row",
	} {
		t.Run(patch, func(t *testing.T) {
			dir := copyOfShop(t)
			must(t, dir, "git", "apply", "bugs/"+patch+".patch")
			out, err := run(dir, "go", "test", "-vet=off", "./data", "-sim.dir=none", "-sim.shrinktime=0")
			if err == nil || !strings.Contains(out, want) {
				t.Fatalf("want %q; the test says (%v):\n%s", want, err, out)
			}
		})
	}
}

func TestRenamedFieldIsFoundWithoutACheck(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds two releases of the shop")
	}
	dir := copyOfShop(t)
	commit(t, dir)
	must(t, dir, "git", "apply", "bugs/renamed-field.patch")
	out, err := run(dir, "go", "test", "-vet=off", "./data", "-sim.deployfrom=HEAD", "-sim.dir=none", "-sim.shrinktime=0")
	if want := "POST /orders/$value during a deploy"; err == nil || !strings.Contains(out, want) {
		t.Fatalf("want %q; the test says (%v):\n%s", want, err, out)
	}
}

// BenchmarkDeploy compares the CPU time of the complete sweep with and without the deploy of a harmless change.
func BenchmarkDeploy(b *testing.B) {
	dir := copyOfShop(b)
	commit(b, dir)
	const addition = "package orders\n\nconst Release = 2\n"
	if err := os.WriteFile(filepath.Join(dir, "internal/orders/release.go"), []byte(addition), 0o666); err != nil {
		b.Fatal(err)
	}
	cpu := func(flags ...string) float64 {
		// A file of hashes keeps the test from reusing any outcome.
		args := []string{"test", "-vet=off", "-timeout=0", "./data", "-sim.hashes=" + filepath.Join(b.TempDir(), "hashes")}
		cmd := exec.Command("go", append(args, flags...)...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%v: %v\n%s", cmd, err, out)
		}
		return (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	}
	cpu("-sim.deployfrom=HEAD", "-sim.seed=1") // builds both releases
	for b.Loop() {
		without, with := cpu("-sim.sweep"), cpu("-sim.sweep", "-sim.deployfrom=HEAD")
		b.ReportMetric(without, "CPU-s/sweep")
		b.ReportMetric(with/without, "x-with-deploy")
	}
}

// copyOfShop returns a new repository with the shop's files.
func copyOfShop(t testing.TB) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("..")); err != nil {
		t.Fatal(err)
	}
	// If the shop has a repository of its own, the new one begins without that history.
	if err := os.RemoveAll(filepath.Join(dir, ".git")); err != nil {
		t.Fatal(err)
	}
	const terrella = "github.com/terrella-go/terrella"
	source, err := exec.Command("go", "list", "-m", "-f={{.Dir}}", terrella).Output()
	if err != nil {
		t.Fatalf("go list -m %s: %v", terrella, err)
	}
	must(t, dir, "go", "mod", "edit", "-replace="+terrella+"="+strings.TrimSpace(string(source)))
	must(t, dir, "git", "init", "-q")
	return dir
}

func commit(t testing.TB, dir string) {
	must(t, dir, "git", "add", "-A")
	must(t, dir, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false",
		"commit", "-qm", "A version")
}

func run(dir, command string, args ...string) (string, error) {
	cmd := exec.Command(command, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func must(t testing.TB, dir, command string, args ...string) {
	t.Helper()
	if out, err := run(dir, command, args...); err != nil {
		t.Fatalf("%s %v: %v\n%s", command, args, err, out)
	}
}
