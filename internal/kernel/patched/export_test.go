package patched

import "reflect"

// Compare returns, for each function that a package has asked for, how the type that it has
// declared differs from the one that the standard library has; "" if it does not.
func Compare() map[string]string {
	found := make(map[string]string)
	for _, b := range bound {
		found[b.name] = "there is no such function"
		for _, o := range *offers {
			if o.name == b.name {
				found[b.name] = Difference(reflect.TypeOf(b.as), reflect.TypeOf(o.value))
			}
		}
	}
	return found
}

// Offered returns the names of all functions of the table.
func Offered() []string {
	var names []string
	for _, o := range *offers {
		if reflect.TypeOf(o.value).Kind() == reflect.Func {
			names = append(names, o.name)
		}
	}
	return names
}
