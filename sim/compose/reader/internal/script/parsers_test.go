package script

import "testing"

func FuzzTOML(f *testing.F) {
	f.Add("[build]\ncmd = \"\"\"a\nb\"\"\"\nargs = ['a', \"b\\n\"] # c\n")
	f.Fuzz(func(t *testing.T, text string) { readTOML(text) })
}

func FuzzSed(f *testing.F) {
	f.Add(`s|\(a\)\||\1&|g`, "a|b\n")
	f.Fuzz(func(t *testing.T, script, text string) { substitute(script, text, false) })
}
