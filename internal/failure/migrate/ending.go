package migrate

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// saysNoEnd reports whether a failure file leaves out how its world ended, as those of release
// aeab153 do. They have the same schema as those of 903b581, but name no strategy.
func saysNoEnd(f *plan.File) bool {
	return f.Schema == 1 && f.Found.Strategy == "" && f.Ended == "" && f.Waits == nil
}

// limits are the properties of worlds that a limit has stopped. Release aeab153 does not count a
// livelock among them.
var limits = []string{"step limit", "time limit", "real-time limit", "memory limit", "no yield"}

// ReadEnding sets how the world of a failure has ended, and the place of a deadlock. It takes them from the property
// and the message, as release aeab153 does. The keys of stored buckets depend on these rules.
func ReadEnding(f *plan.File) {
	switch {
	case f.Property == "" && strings.HasPrefix(f.Message, "panic in "):
		f.Ended = plan.ByPanic
	case f.Site.Func != "":
	case slices.Contains(limits, f.Property):
		f.Ended = plan.ByLimit
	case f.Property == "deadlock":
		if site := deadlockSite(f.Message, f.Package); site.Func != "" {
			f.Waits = &site
		}
	}
}

// These match the stacks in the message of a deadlock, as release aeab153 prints them.
var (
	stackBegins = regexp.MustCompile(`(?m)^goroutine \d+ \[`)
	waitsFor    = regexp.MustCompile(`(?m)^ +waits for a lock of goroutine \d+$`)
	stackFrame  = regexp.MustCompile(`(?m)^    (\S.*)\n        (.+):(\d+)$`)
)

// deadlockSite returns a place in the program that waits for a lock of another goroutine. Of several
// it is the one whose function comes first by its name.
func deadlockSite(message, pkg string) plan.Site {
	var best plan.Site
	for _, stack := range stackBegins.Split("\n"+message, -1)[1:] {
		if !waitsFor.MatchString(stack) {
			continue
		}
		for _, m := range stackFrame.FindAllStringSubmatch(stack, -1) {
			if !ofProgram(m[1], pkg) {
				continue
			}
			if line, err := strconv.Atoi(m[3]); err == nil && (best.Func == "" || m[1] < best.Func) {
				best = plan.Site{Func: m[1], File: source.ShortFile(m[2]), Line: line}
			}
			break
		}
	}
	return best
}

// ofProgram reports whether a function is the program's, and not Go's or the simulator's: its import
// path begins with a domain, or as that of the test does.
func ofProgram(fn, pkg string) bool {
	if own, ok := strings.CutPrefix(fn, "github.com/terrella-go/terrella/"); ok {
		for _, p := range []string{"sim.", "sim/", "net.", "disk.", "clock.", "checker.", "internal/"} {
			if strings.HasPrefix(own, p) {
				return false
			}
		}
	}
	first, _, _ := strings.Cut(fn, "/")
	home, _, _ := strings.Cut(pkg, "/")
	return first != fn && strings.Contains(first, ".") ||
		pkg != "" && (first == home || strings.HasPrefix(first, home+"."))
}
