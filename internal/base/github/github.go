// Package github writes what GitHub Actions shows of a job: annotations, and Markdown for its summary. Whatever text
// it is given stays text.
package github

import (
	"fmt"
	"os"
	"strings"
	"unicode/utf16"
)

// SummaryVariable names the file to which a step appends its summary.
const SummaryVariable = "GITHUB_STEP_SUMMARY"

// MaxSummary is how many bytes GitHub accepts from a step. It shows nothing of a longer summary.
const MaxSummary = 1 << 20

// MaxAnnotations is how many error annotations GitHub shows for one step. It drops the others silently.
const MaxAnnotations = 10

// MaxAnnotation is how many UTF-16 code units of a message GitHub's runner keeps. It drops the rest (actions/runner,
// ExecutionContext.cs).
const MaxAnnotation = 4096

// An Annotation is an error that GitHub shows at a line of the repository.
type Annotation struct {
	// File is relative to the repository's root. It may be empty, and Line may be 0.
	File           string
	Line           int
	Title, Message string
	// Tail is how many bytes at the end of a long message have to stay, such as the bytes of a command.
	Tail int
}

// String returns the workflow command, with its newline.
func (a Annotation) String() string {
	data := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace
	property := func(s string) string { return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(data(s)) }
	var properties []string
	if a.File != "" {
		properties = append(properties, "file="+property(a.File))
	}
	if a.File != "" && a.Line > 0 {
		properties = append(properties, fmt.Sprint("line=", a.Line))
	}
	properties = append(properties, "title="+property(a.Title))
	return fmt.Sprintf("::error %s::%s\n", strings.Join(properties, ","), data(a.shortMessage()))
}

// shortMessage leaves out the middle of a message that is too long.
func (a Annotation) shortMessage() string {
	const gap = "\n[… too long for an annotation …]\n"
	text := a.Message
	if len(utf16.Encode([]rune(text))) <= MaxAnnotation {
		return text
	}
	// No character has more code units than bytes, so bytes are a safe measure of the parts.
	room := MaxAnnotation - len(gap)
	tail := min(room, max(room/3, a.Tail))
	return strings.ToValidUTF8(text[:room-tail], "") + gap + strings.ToValidUTF8(text[len(text)-tail:], "")
}

// Markdown returns a text as one line of Markdown, which may stand in a table.
func Markdown(s string) string {
	return strings.NewReplacer("\\", `\\`, "|", `\|`, "\n", " ", "\r", " ", "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`,
		"]", `\]`, "#", `\#`, "~", `\~`, "$", `\$`, "&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(s)
}

// HTML returns a text as one line of HTML.
func HTML(s string) string {
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\n", " ", "\r", " ").Replace(s)
}

// Details returns a section that opens to show a text as it is. Its heading is HTML.
func Details(heading, text string) string {
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fmt.Sprintf("\n<details><summary>%s</summary>\n\n%s\n%s\n%s\n\n</details>\n", heading, fence, text, fence)
}

// AppendSummary appends Markdown to a file. Write is told how many bytes GitHub would still accept.
func AppendSummary(name string, write func(room int) []byte) error {
	const leastRoom = 200
	room := int64(MaxSummary)
	if info, err := os.Stat(name); err == nil {
		room -= info.Size()
	}
	f, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666)
	if err != nil {
		return err
	}
	_, err = f.Write(write(int(max(room, leastRoom))))
	if closing := f.Close(); err == nil {
		err = closing
	}
	return err
}
