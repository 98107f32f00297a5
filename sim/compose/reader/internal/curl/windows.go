package curl

import (
	"regexp"
	"strings"
)

// isForWindows reports whether a line begins a command for cmd.exe, as "Copy as cURL (cmd)" of a browser writes it.
var isForWindows = regexp.MustCompile(`^ *curl(\.exe)? +(\^"|(.* )?\^$)`).MatchString

// splitForWindows returns the words of the command with which a text begins, and the length of that command.
func splitForWindows(text string) (words []string, length int) {
	line, length := withoutCarets(text)
	var word strings.Builder
	quoted, begun := false, false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\': // backslashes escape only if a quote follows them
			rest := strings.TrimLeft(line[i:], `\`)
			n := len(line) - i - len(rest)
			if strings.HasPrefix(rest, `"`) {
				word.WriteString(strings.Repeat(`\`, n/2) + strings.Repeat(`"`, n%2))
				n += n % 2
			} else {
				word.WriteString(line[i : i+n])
			}
			i += n - 1
		case quoted && strings.HasPrefix(line[i:], `""`):
			word.WriteByte('"')
			i++
		case c == '"':
			quoted = !quoted
		case quoted || c != ' ' && c != '\t':
			word.WriteByte(c)
		default:
			if begun {
				words = append(words, word.String())
			}
			word.Reset()
			begun = false
			continue
		}
		begun = true
	}
	if begun {
		words = append(words, word.String())
	}
	return words, length
}

// withoutCarets returns the command line that cmd.exe gives to the program, and how much of the text it has read.
func withoutCarets(text string) (_ string, length int) {
	var line strings.Builder
	quoted := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\n', !quoted && (c == '&' || c == '|' || c == '>'):
			return line.String(), i
		case c == '"':
			quoted = !quoted
		case !quoted && strings.HasPrefix(text[i:], "^\n"): // it escapes the first character of the next line
			i += 2
		case !quoted && c == '^':
			i++
		}
		if i < len(text) {
			line.WriteByte(text[i])
		}
	}
	return line.String(), len(text)
}
