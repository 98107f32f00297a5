//go:build antithesis_before_0_8 || antithesis_before_0_9

package assert

// NumericGuidanceRaw does nothing. It asserts nothing in the SDK either: it steers the search of
// Antithesis, and Terrella's worlds follow from their seeds alone.
func NumericGuidanceRaw[T Number](
	left, right T, message, id, classname, funcname, filename string, line int, behavior string, hit bool,
) {
}

// BooleanGuidanceRaw does nothing, like NumericGuidanceRaw.
func BooleanGuidanceRaw(
	conditions []NamedBool, message, id, classname, funcname, filename string, line int,
	behavior string, hit bool,
) {
}
