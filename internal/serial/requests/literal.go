package requests

import "regexp"

// Dollar stands for a dollar sign that begins no placeholder and no reference.
const Dollar = "${$}"

// specialDollar matches a dollar sign that would begin a placeholder, a reference or a Dollar.
var specialDollar = regexp.MustCompile(`\$(value|number|\{)`)

// referenceOrDollar matches all that [Answers.Fill] replaces.
var referenceOrDollar = regexp.MustCompile(reference.String() + "|" + regexp.QuoteMeta(Dollar))

// Literal returns what a request must contain so that text is sent unchanged. "5$value" becomes "5${$}value".
func Literal(text string) string {
	return specialDollar.ReplaceAllStringFunc(text, func(found string) string { return Dollar + found[1:] })
}
