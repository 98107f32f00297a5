//go:build ignore && !(race && unix)

package runtime

func simRaces(to, from int32) {}
func simTellRaces()           {}
