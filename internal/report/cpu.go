package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
)

const (
	// A test says where its CPU went if a world takes costlyWorld on average, and all of them take
	// costlyTest. That is a hundred samples, so a share is off by about five points at most.
	costlyWorld, costlyTest = 100 * time.Millisecond, time.Second
	// maxShares is how many nodes, and how many checks, are named.
	maxShares = 6
	// hotShare is the part of the CPU from which a function is named. It is well below a half, because
	// one cause often has two calls, such as those that hash a password and that check it.
	hotShare = 0.2
)

// cpuText says which nodes, checks and functions the CPU of costly worlds went to. It is empty for others.
func cpuText(test string, cpu results.CPU, worlds int) (text string) {
	total := cpu.Total()
	if total < max(costlyTest, costlyWorld*time.Duration(worlds)) {
		return ""
	}
	if list := shares(cpu.Nodes, total); list != "" {
		text += fmt.Sprintf("sim: %s: CPU of nodes: %s\n", test, list)
	}
	if list := shares(cpu.Checks, total); list != "" {
		text += fmt.Sprintf("sim: %s: CPU of checks: %s\n", test, list)
	}
	hot := maps.Clone(cpu.Functions)
	maps.DeleteFunc(hot, func(_ string, d time.Duration) bool { return d.Seconds() < hotShare*total.Seconds() })
	if list := shares(hot, total); list != "" {
		text += fmt.Sprintf("sim: %s: CPU of functions: %s\n", test, list)
	}
	return text
}

// shares lists the largest of some times as parts of a total. It leaves out what rounds to 0%.
func shares(times map[string]time.Duration, total time.Duration) string {
	names := slices.SortedFunc(maps.Keys(times), func(a, b string) int {
		return cmp.Or(cmp.Compare(times[b], times[a]), cmp.Compare(a, b))
	})
	percent := func(d time.Duration) int { return int(100*d.Seconds()/total.Seconds() + 0.5) }
	var list []string
	var rest time.Duration
	for i, name := range names {
		if p := percent(times[name]); p > 0 && (i < maxShares || len(names) == maxShares+1) {
			list = append(list, fmt.Sprintf("%s %d%%", name, p))
		} else {
			rest += times[name]
		}
	}
	if percent(rest) > 0 {
		list = append(list, fmt.Sprintf("others %d%%", percent(rest)))
	}
	return strings.Join(list, ", ")
}
