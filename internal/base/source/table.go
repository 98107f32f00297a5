package source

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// widestColumn is how long a text may be for the places of other lines to stand behind it.
const widestColumn = 100

// Table aligns the columns of some lines, after it has cleaned each cell. The last column has places in the source, and
// the one before is only as wide as they need. A column that is empty in all lines is left out.
func Table(lines [][]string, clean func(string) string) string {
	widths, used := make(map[int]int), make(map[int]bool)
	for _, cells := range lines {
		last := len(cells) - 1
		for n := range cells {
			cells[n] = clean(cells[n])
			used[n] = used[n] || cells[n] != ""
			if width := utf8.RuneCountInString(cells[n]); n < last-1 || cells[last] != "" && width <= widestColumn {
				widths[n] = max(widths[n], width)
			}
		}
	}
	var b strings.Builder
	for _, cells := range lines {
		line := ""
		for n, cell := range cells {
			if used[n] {
				line += fmt.Sprintf("%-*s  ", widths[n], cell)
			}
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}
