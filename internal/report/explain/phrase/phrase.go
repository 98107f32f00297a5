// Package phrase formats times, counts and long texts, so that all explanations write them in the same way.
package phrase

import (
	"fmt"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
)

// Width is how many characters of a message or a key a report shows.
const Width = 80

// Time formats a moment of a run.
func Time(at time.Duration) string { return fmt.Sprintf("%.3fs", at.Seconds()) }

// Duration formats the length of a wait.
func Duration(d time.Duration) string { return d.Round(10 * time.Millisecond).String() }

// Times says how often something happened.
func Times(n int) string {
	switch n {
	case 1:
		return "once"
	case 2:
		return "twice"
	}
	return fmt.Sprint(n, " times")
}

// Shorten removes words from the middle of a long text. If the decoder has cut the last word, that word goes too.
func Shorten(text string, width int) string {
	if rest, ok := strings.CutSuffix(text, "…"); ok && len(rest) > width {
		text = rest[:source.WordEnd(rest, len(rest)-1)] + "…"
	}
	return source.Shorten(text, width, width/2)
}
