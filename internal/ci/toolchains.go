package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/world/kernel/selfcheck"
)

const withEngine = "-tags=" + gotest.EngineTag

// systems are those for which the library is built with the patched runtime, beside this one.
var systems = []string{"darwin/arm64", "darwin/amd64", "windows/amd64", "linux/arm64"}

// doctor has the command check itself on all releases. One program is built and run on each. It fails
// from the first candidate of a new release on, until that release is supported.
func doctor(w io.Writer, releases []string, err error) error {
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "terrella-ci-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	terrella := filepath.Join(dir, "terrella")
	if err := command(w, ".", nil, "go", "build", "-o", terrella, "./cmd/terrella"); err != nil {
		return err
	}
	if err := command(w, ".", nil, terrella, "doctor"); err != nil {
		return err
	}
	for _, r := range releases {
		err := command(w, ".", []string{"GOTOOLCHAIN=" + r}, terrella, "doctor")
		if err != nil {
			return fmt.Errorf("on %s: %w", r, err)
		}
	}
	return nil
}

// testReleases runs the tests of determinism, the demo and a stack on each release.
func testReleases(w io.Writer, releases []string, err error) error {
	for _, r := range releases {
		commands := [][]string{
			{"test", noVet, "-run=TestSameWorldsEachWay", "./cmd/terrella/internal/clitest"},
			{"run", "./cmd/terrella", "test", noVet, "-short", "-timeout=30m", "./internal/world/kernel/...", "./sim"},
		}
		if databases.on {
			commands = append(commands,
				[]string{"run", "./cmd/terrella", "test", noVet, "./examples/stack/e2e", "-sim.runs=2"})
		}
		err = errors.Join(err, runOn(w, r, commands))
	}
	return err
}

// runOn runs go commands with one release, and then the demo.
func runOn(w io.Writer, release string, commands [][]string) error {
	dir, err := os.MkdirTemp("", "terrella-ci-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	for _, args := range append(commands, []string{"run", "./internal/demo", "--out", filepath.Join(dir, "demo")}) {
		if err := command(w, ".", []string{"GOTOOLCHAIN=" + release}, "go", args...); err != nil {
			return fmt.Errorf("on %s: go %s: %w", release, strings.Join(args, " "), err)
		}
	}
	return nil
}

// buildFor builds the library on the patched runtime for another system, as far as that can be done
// from here. It links the self-check, which holds all of the runtime's inserts, and the command.
// Where the code that differs is the processor's alone, the self-check is enough.
func buildFor(w io.Writer, system string) error {
	link := []string{"-o", os.DevNull, "./internal/world/kernel/selfcheck/run"}
	if system != "darwin/amd64" {
		if err := build(w, system, ".", "list", "-export", `-f={{""}}`, "std", "./..."); err != nil {
			return err
		}
		link = append(link, "./cmd/terrella")
	}
	return build(w, system, ".", "build", link...)
}

// build runs a go command that builds for a system, on the patched runtime.
func build(w io.Writer, system, dir, verb string, args ...string) error {
	tc, err := toolchain.In(dir)
	if err != nil {
		return err
	}
	goos, goarch, _ := strings.Cut(system, "/")
	env := append(tc.Env(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0")
	return command(w, dir, toolchain.ForCompilers(env), tc.Command, append([]string{verb, withEngine}, args...)...)
}

// linkedOtherwise runs worlds in a position-independent program, as macOS, Windows and some distributions
// build them by default, and in one that the C compiler has linked, as it does where packages use C.
func linkedOtherwise(w io.Writer) error {
	tc, err := toolchain.In(".")
	if err != nil {
		return err
	}
	for _, how := range []string{"-buildmode=pie", "-ldflags=-linkmode=external"} {
		args := []string{"test", noVet, withEngine, how, "-run=^TestPass$", "./sim/testdata/planted"}
		if err := command(w, ".", tc.Env(), tc.Command, args...); err != nil {
			return err
		}
	}
	return nil
}

// simulatorUnderRace runs the tests which show that the race detector reports nothing of the
// simulator's own. They are compiled once, by Terrella's toolchain.
func simulatorUnderRace(w io.Writer) error {
	tc, err := toolchain.In(".")
	if err != nil {
		return err
	}
	return errors.Join(
		command(w, ".", tc.Env(), tc.Command, "test", noVet, withEngine, "-race", "./internal/search/runner/races"),
		command(w, ".", tc.Env(), tc.Command, "test", noVet, withEngine, "-race", "-short", "-run=Storms|Promoted",
			"./sim/services"))
}

// needEmulator installs what the command internal/ci/arm64 needs, unless it is there.
func needEmulator(w io.Writer) error {
	for _, program := range []string{"qemu-system-aarch64", "aarch64-linux-gnu-gcc", "cpio"} {
		if _, err := exec.LookPath(program); err != nil {
			return aptInstall(w, "qemu-system-arm", "gcc-aarch64-linux-gnu", "libc6-dev-arm64-cross", "cpio")
		}
	}
	return nil
}

// compareArm64 runs the self-check and worlds of hashicorp/raft on linux/amd64 and on linux/arm64,
// that of the two which this machine is not by an emulator: steps, virtual times and hashes have to
// be the same.
func compareArm64(w io.Writer, emulator string) error {
	dir, err := os.MkdirTemp("", "terrella-ci-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	const raft = "examples/hashiraft"
	var reports []*selfcheck.Report
	var sums []string
	for _, arch := range []string{"amd64", "arm64"} {
		check, test := filepath.Join(dir, "selfcheck-"+arch), filepath.Join(dir, "raft-"+arch+".test")
		if err := build(w, "linux/"+arch, ".", "build", "-o", check, "./internal/world/kernel/selfcheck/run"); err != nil {
			return err
		}
		if err := build(w, "linux/"+arch, raft, "test", "-c", "-vet=off", "-o", test, "."); err != nil {
			return err
		}
		var prefix []string
		if arch != runtime.GOARCH {
			prefix = []string{emulator}
		}
		out, err := output(".", append(prefix, check))
		if err != nil {
			return err
		}
		r := new(selfcheck.Report)
		if err := json.Unmarshal(out, r); err != nil {
			return fmt.Errorf("the self-check on %s: %w in %s", arch, err, out)
		}
		fmt.Printf("ci: %s: self-check of %d seeds: %v\n", arch, len(r.Worlds), r.Sum())
		reports = append(reports, r)
		hashes := filepath.Join(dir, "hashes-"+arch)
		if _, err := output(raft, append(prefix, test, "-test.run=^TestHashiRaft$", "-sim.runs=25", "-sim.hashes="+hashes)); err != nil {
			return err
		}
		sum, err := os.ReadFile(hashes)
		if err != nil {
			return err
		}
		fmt.Printf("ci: %s: %d worlds of %s\n", arch, bytes.Count(sum, []byte("\n")), raft)
		sums = append(sums, string(sum))
	}
	if sums[0] != sums[1] {
		return fmt.Errorf("the worlds of %s differ", raft)
	}
	return selfcheck.Compare(reports)
}

func output(dir string, args []string) ([]byte, error) {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = dir
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return out, nil
}
