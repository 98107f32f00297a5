// Command arm64 tries real programs on an arm64 kernel, which QEMU emulates. Run it from the module's root, on Debian:
//
//	go run ./internal/ci/arm64
//
// It needs the packages qemu-system-arm, cpio, gcc-aarch64-linux-gnu and libc6-dev-arm64-cross, which
// "go run ./internal/ci -long" installs. The machine is booted twice, and its worlds must have the same hashes.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
)

const (
	conformance = "test/conform/programs"
	snapshots   = "test/bugs/snapshots"
	compiler    = "aarch64-linux-gnu-gcc"
)

// tested are the packages whose tests the machine gets, by their modules.
var tested = map[string][]string{
	".": {"./internal/world/machine/native/stub", "./internal/world/engine", "./sim",
		"./sim/services/internal/selfcheck"},
	"test": {"../" + conformance, "../" + snapshots},
}

// What the machine runs. Of package sim and its engine it has the tests of --exec, of faults that strike real programs,
// and of programs that spin or are killed. Snapshots run without root, and under the security module Yama as Ubuntu
// sets it.
const (
	programs = `./stub.test
PROGRAMS_COMPILED=$PWD/programs ./programs.test -test.short -test.v -sim.dir=none
./engine.test -test.run=CommandOnNode -test.v -sim.dir=none
./sim.test -test.run='FaultsStrikeReal|ARealProgramHasNotSynced' -test.v -sim.dir=none
./sim.test -test.run='ThreadThatSpins|KilledFromOutside' -test.v -sim.dir=none
`
	branches = `echo 1 > /proc/sys/kernel/yama/ptrace_scope
HOME=/tmp setpriv --reuid=65534 --regid=65534 --clear-groups ./snapshots.test -test.v -stateful=$PWD/programs/stateful \
	-test.run='RealProgramsAreTheSame|SignalsEndAllCopies'
`
	servers = `./selfcheck.test -test.run=PowerFailure -test.v -sim.dir=none -sim.hashes=hashes
sed 's/^/` + hashMark + `/' hashes
`
	hashMark = "hashes: "
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintf(os.Stderr, "arm64: %v\n", err)
		os.Exit(1)
	}
}

func run() error {
	// Ubuntu has other names for its kernels, and keeps the packages for arm64 on servers that apt does not know.
	system, _ := os.ReadFile("/etc/os-release") // Debian has it
	if !bytes.Contains(system, []byte("\nID=debian\n")) {
		fmt.Println("arm64: left out, because the emulated machine can be assembled only on Debian. " +
			"On GitHub, the job arm64 runs real programs on a real processor instead.")
		return nil
	}
	m, err := prepare()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "terrella-ci-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := compile(filepath.Join(dir, "tests")); err != nil {
		return err
	}
	var hashes [2]string
	for i, script := range []string{programs + branches + servers, servers} {
		out, err := m.boot(dir, script)
		if err != nil {
			return err
		}
		for line := range bytes.Lines(out) {
			if bytes.HasPrefix(line, []byte(hashMark)) {
				hashes[i] += string(line)
			}
		}
	}
	if hashes[0] == "" || hashes[0] != hashes[1] {
		return errors.New("the worlds of two boots differ")
	}
	fmt.Println("arm64: the worlds of two boots have the same hashes")
	return nil
}

// compile puts the tests and their programs into a directory.
func compile(tests string) error {
	tests, err := filepath.Abs(tests)
	if err != nil {
		return err
	}
	if err := os.CopyFS(filepath.Join(tests, "testdata"), os.DirFS(conformance+"/testdata")); err != nil {
		return err
	}
	if err := os.Mkdir(filepath.Join(tests, "programs"), 0o755); err != nil {
		return err
	}
	topics, _ := filepath.Glob(conformance + "/testdata/*.c") // the patterns are valid
	others, _ := filepath.Glob(conformance + "/testdata/*/*.c")
	for _, source := range slices.Concat(topics, others, []string{snapshots + "/testdata/stateful.c"}) {
		program := filepath.Join(tests, "programs", strings.TrimSuffix(filepath.Base(source), ".c"))
		if err := show(exec.Command(compiler, "-pthread", "-o", program, source, "-lrt")); err != nil {
			return err
		}
	}
	const external = "-ldflags=-s -linkmode=external"
	for name, args := range map[string][]string{
		"callsc-exe": {external, "./callsc"}, "callsc-pie": {external, "-buildmode=pie", "./callsc"},
		"collector": {"./collector"},
	} {
		build := exec.Command("go", append([]string{"build", "-o", filepath.Join(tests, "programs", name)}, args...)...)
		build.Dir = conformance + "/testdata"
		build.Env = append(build.Environ(), "GOOS=linux", "GOARCH=arm64", "CGO_ENABLED=1", "CC="+compiler)
		if err := show(build); err != nil {
			return err
		}
	}
	tc, err := toolchain.In(".")
	if err != nil {
		return err
	}
	for module, packages := range tested {
		args := append([]string{"test", "-c", "-vet=off", "-o", tests + "/"}, gotest.WithEngine(packages, "")...)
		build := exec.Command(tc.Command, args...)
		build.Dir = module
		build.Env = append(append(os.Environ(), tc.Env()...), "GOOS=linux", "GOARCH=arm64", "CGO_ENABLED=0")
		if err := show(build); err != nil {
			return err
		}
	}
	return nil
}

// show runs a command, with the output going to ours unless it has another place.
func show(cmd *exec.Cmd) error {
	if cmd.Stderr = os.Stderr; cmd.Stdout == nil {
		cmd.Stdout = os.Stdout
	}
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", filepath.Base(cmd.Path), err)
	}
	return nil
}
