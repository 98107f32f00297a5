package recording

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial/requests"
)

// Variable matches one such as {{name}}.
var Variable = regexp.MustCompile(`\{\{[^{}\n]*\}\}`)

// variables have values by their names. An empty one counts as unknown, since it is there to be filled in.
type variables map[string]string

// expand replaces those of a text that have a value. It stops when the text has grown much, as it does if definitions
// double each other.
func (all variables) expand(text string) string {
	room := largestBody
	return Variable.ReplaceAllStringFunc(text, func(whole string) string {
		value := all[strings.Trim(whole, "{} ")]
		room -= len(value)
		if value == "" || room < 0 {
			return whole
		}
		return value
	})
}

// dynamic has the variables that the editors and Postman fill anew for each request.
var dynamic = variables{
	"$uuid": requests.UUID, "$guid": requests.UUID, "$random.uuid": requests.UUID, "$randomUUID": requests.UUID,
	"$randomInt": "$number", "$random.integer": "$number", "$random.integer()": "$number",
	"$random.email": "$value@example.com", "$randomEmail": "$value@example.com", "$randomUserName": "user$number",
	// A world begins at this time.
	"$timestamp":    strconv.FormatInt(plan.DefaultStart.Unix(), 10),
	"$isoTimestamp": plan.DefaultStart.Format(time.RFC3339), "$datetime iso8601": plan.DefaultStart.Format(time.RFC3339),
}

// randomInRange matches such a variable with limits. No placeholder stays within those, so it gets the lower one.
var randomInRange = regexp.MustCompile(`\{\{ *\$random(?:Int +|\.integer\( *)(-?\d+)[ ,]+-?\d+[ )]*\}\}`)

func withPlaceholders(text string) string {
	return dynamic.expand(randomInRange.ReplaceAllString(text, "$1"))
}
