//go:build !antithesis_before_0_8

package assert

// AssertRaw is the assertion that assertType and mustHit describe:
//
//	assertType      mustHit    not mustHit
//	"always"        Always     AlwaysOrUnreachable
//	"sometimes"     Sometimes  Sometimes
//	"reachability"  Reachable  Unreachable
//
// Another assertType fails the world, since it can't be judged. A call without hit only declares an
// assertion, and counts for nothing. The message names the assertion, and the report has the place
// of the call: the other arguments are for the catalog of Antithesis.
func AssertRaw(
	cond bool, message string, details map[string]any, classname, funcname, filename string, line, column int,
	hit, mustHit bool, assertType, displayType, id string,
) {
	raw(cond, message, details, hit, mustHit, assertType)
}
