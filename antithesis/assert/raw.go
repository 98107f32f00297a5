package assert

import "maps"

// raw makes the assertion that AssertRaw describes.
func raw(cond bool, message string, details map[string]any, hit, mustHit bool, assertType string) {
	switch {
	case !hit:
	case assertType == "always" && mustHit:
		Always(cond, message, details)
	case assertType == "always":
		AlwaysOrUnreachable(cond, message, details)
	case assertType == "sometimes":
		Sometimes(cond, message, details)
	case assertType == "reachability" && mustHit:
		Reachable(message, details)
	case assertType == "reachability":
		Unreachable(message, details)
	default:
		Unreachable(message, map[string]any{"unknown assertType": assertType})
	}
}

// RichAssertRaw is AssertRaw with a second map of details.
func RichAssertRaw(
	cond bool, message string, details, guidanceDetails map[string]any, classname, funcname, filename string,
	line, column int, hit, mustHit bool, assertType, displayType, id string,
) {
	all := make(map[string]any)
	maps.Copy(all, details)
	maps.Copy(all, guidanceDetails)
	raw(cond, message, all, hit, mustHit, assertType)
}
