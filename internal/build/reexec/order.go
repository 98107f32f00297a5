package reexec

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/build/launcher"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
)

// An order tells the container how go test has built a test.
type order struct {
	Dir         string
	Flags, What []string
	Built       buildRecord
}

// A buildRecord is what the go command notes in a test binary, as far as that is the same on all systems.
type buildRecord struct {
	Path  string
	Flags []string
}

// orderEnv keeps the order for a test in the container, which is built once more when it links its programs.
const orderEnv = "TERRELLA_ORDER"

var givenOrder = os.Getenv(orderEnv)

// parseOrder returns nil if the text is no order.
func parseOrder(text string) *order {
	how := new(order)
	if err := json.Unmarshal([]byte(text), how); err != nil || len(how.What) == 0 {
		return nil
	}
	return how
}

// ownOrder returns the order for this test, or nil. The tests that it starts in turn inherit the variable.
func ownOrder() *order {
	if givenOrder == "" {
		return nil
	}
	if how := parseOrder(givenOrder); how != nil && how.Built.Path == thisBuild().Path {
		return how
	}
	return nil
}

func (how *order) origin() *origin {
	return &origin{command: "go", dir: how.Dir, flags: how.Flags, what: how.What, built: how.Built, ordered: true}
}

func thisBuild() (b buildRecord) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return b
	}
	b.Path = info.Path
	for _, s := range info.Settings {
		switch s.Key {
		case "-race", "-msan", "-asan", "-cover", "-trimpath", "-tags", "-gcflags", "-asmflags", "-ldflags":
			b.Flags = append(b.Flags, s.Key+"="+s.Value)
		}
	}
	return b
}

// tagsWithEngine returns the flag -tags for the second build.
func (b buildRecord) tagsWithEngine() string {
	tags := ""
	for _, flag := range b.Flags {
		if value, ok := strings.CutPrefix(flag, "-tags="); ok {
			tags = value
		}
	}
	return "-tags=" + gotest.AddTag(tags, gotest.EngineTag)
}

// checkOrder returns an error if this test has moved into the container, and has lost a flag on the way. Only the first
// process checks, because its workers may be instrumented builds.
func checkOrder() error {
	if how := ownOrder(); how != nil && launcher.Notices() != nil {
		return how.check(thisBuild())
	}
	return nil
}

func (how *order) check(second buildRecord) error {
	for _, flag := range how.Built.Flags {
		wanted := flag
		if strings.HasPrefix(flag, "-tags=") {
			wanted = how.Built.tagsWithEngine()
		}
		if !slices.Contains(second.Flags, wanted) {
			return fmt.Errorf("this test was built with %q, and its build in the container lacks that flag; "+
				"use terrella test, which passes all arguments on", flag)
		}
	}
	return nil
}
