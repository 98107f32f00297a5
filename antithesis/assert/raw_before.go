//go:build antithesis_before_0_8

package assert

// AssertRaw is the assertion that assertType and mustHit describe. It takes no column, as in SDK
// 0.5.0 to 0.7.2.
func AssertRaw(
	cond bool, message string, details map[string]any, classname, funcname, filename string, line int,
	hit, mustHit bool, assertType, displayType, id string,
) {
	raw(cond, message, details, hit, mustHit, assertType)
}
