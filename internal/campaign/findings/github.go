package findings

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf16"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
)

// mostAnnotations is how many error annotations GitHub shows for one step. It drops the others
// silently.
const mostAnnotations = 10

// WriteAnnotations writes a workflow command of GitHub for each open bucket. GitHub shows it at the
// line of the program that found the failure. If there are too many, the last one says how many are
// missing.
func (r *Report) WriteAnnotations(to io.Writer) error {
	var rows []Row
	for _, row := range r.Rows() {
		if row.State != Resolved {
			rows = append(rows, row)
		}
	}
	var b strings.Builder
	for i, row := range rows {
		if i == mostAnnotations-1 && len(rows) > mostAnnotations {
			fmt.Fprintf(&b, "::error title=%s::%s\n", property(fmt.Sprintf("Terrella: %d more buckets", len(rows)-i)), data("The summary of the job lists all of them."))
			break
		}
		b.WriteString(row.annotation())
	}
	_, err := io.WriteString(to, b.String())
	return err
}

func (row *Row) annotation() string {
	f := row.Smallest
	var props []string
	if f.Path != "" {
		props = append(props, "file="+property(outside.Line(f.Path)))
		if f.Site.Line > 0 {
			props = append(props, fmt.Sprintf("line=%d", f.Site.Line))
		}
	}
	title := f.Test + ": " + f.label()
	if row.State != "" {
		title += " (" + string(row.State) + ")"
	}
	props = append(props, "title="+property(title))
	return fmt.Sprintf("::error %s::%s\n", strings.Join(props, ","), data(row.annotationText()))
}

// longestAnnotation is how many UTF-16 code units of a message GitHub's runner keeps. It drops the
// rest (actions/runner, ExecutionContext.cs).
const longestAnnotation = 4096

// annotationText returns the text of a row. If that is too long its middle is left out, since the
// replay command comes last.
func (row *Row) annotationText() string {
	const gap = "\n[… too long for an annotation …]\n"
	text := strings.TrimSpace(row.text())
	if len(utf16.Encode([]rune(text))) <= longestAnnotation {
		return text
	}
	// No character has more code units than bytes, so bytes are a safe measure of the parts.
	room := longestAnnotation - len(gap)
	tail := min(room, max(room/3, len(row.Smallest.Replay())))
	return strings.ToValidUTF8(text[:room-tail], "") + gap + strings.ToValidUTF8(text[len(text)-tail:], "")
}

// data escapes the message of a workflow command.
func data(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(s)
}

func property(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C").Replace(s)
}

// largestSummary is how many bytes GitHub accepts from a step. It shows nothing of a longer
// summary.
const largestSummary = 1 << 20

// WriteSummary writes the report in Markdown: a table, and a section for each bucket.
func (r *Report) WriteSummary(to io.Writer) error { return r.writeSummary(to, largestSummary) }

func (r *Report) writeSummary(to io.Writer, room int) error {
	rows := r.Rows()
	var b bytes.Buffer
	fmt.Fprintf(&b, "## Terrella: %s\n\n", markdown(r.summary()))
	if ran := SumRan(r.Ran); len(ran) > 0 {
		seeds := 0
		for _, x := range ran {
			seeds += x.Seeds
		}
		fmt.Fprintf(&b, "%s, %s.\n\n", source.Count(len(ran), "test"), source.Count(seeds, "seed"))
	}
	for _, u := range r.Unjudged {
		fmt.Fprintf(&b, "- %s\n", markdown(u.String()))
	}
	if len(r.Unjudged) > 0 {
		b.WriteString("\n")
	}
	if len(rows) > 0 {
		b.WriteString("| state | bucket | count | test | failure | faults | where |\n| --- | --- | ---: | --- | --- | --- | --- |\n")
	}
	for _, row := range rows {
		f := row.Smallest
		state := cmp.Or(row.State, "found")
		fmt.Fprintf(&b, "| %s | `%s` | %d | %s | %s | %s | %s |\n", state, row.ID, row.Count,
			markdown(f.Test), markdown(f.label()), markdown(f.faultText()), markdown(f.Where()))
	}
	const cut = "\nThe rest is left out: a summary can't be longer.\n"
	for _, row := range rows {
		if row.State == Resolved {
			continue
		}
		if section := row.section(); b.Len()+len(section)+len(cut) <= room {
			b.WriteString(section)
			continue
		}
		b.WriteString(cut)
		break
	}
	out := b.Bytes()
	if len(out) > room { // the table alone is too long: whole lines of it
		out = out[:bytes.LastIndexByte(out[:max(0, room-len(cut))], '\n')+1]
		out = append(out, cut...)
	}
	_, err := to.Write(out)
	return err
}

func (row *Row) section() string {
	text := strings.TrimSpace(row.text())
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fmt.Sprintf("\n<details><summary><code>%s</code> %s</summary>\n\n%s\n%s\n%s\n\n</details>\n",
		row.ID, html(row.Smallest.Test+": "+row.Smallest.label()), fence, text, fence)
}

func markdown(s string) string {
	return strings.NewReplacer("\\", `\\`, "|", `\|`, "\n", " ", "\r", " ", "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`,
		"#", `\#`, "~", `\~`, "&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(s)
}

func html(s string) string {
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\n", " ").Replace(s)
}

// AppendSummary appends the report in Markdown to a file, such as the one that GITHUB_STEP_SUMMARY
// names.
func (r *Report) AppendSummary(name string) error {
	room := int64(largestSummary)
	if info, err := os.Stat(name); err == nil {
		room -= info.Size()
	}
	var b bytes.Buffer
	if err := r.writeSummary(&b, int(max(room, 200))); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666)
	if err != nil {
		return err
	}
	_, err = f.Write(b.Bytes())
	if closing := f.Close(); err == nil {
		err = closing
	}
	return err
}
