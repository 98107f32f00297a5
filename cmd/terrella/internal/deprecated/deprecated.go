// Package deprecated does the work of the command's deprecated verbs: view, trace, diff, shrink and
// man. They belong to a release, so they keep working. Help and manual don't name them.
package deprecated

import "fmt"

// Successor is the key of the annotation that says what to use in place of a verb.
const Successor = "successor"

// A UsageError says that a verb was used wrongly. All other errors come from the environment.
type UsageError string

func (e UsageError) Error() string { return string(e) }

func usage(format string, args ...any) error { return UsageError(fmt.Sprintf(format, args...)) }
