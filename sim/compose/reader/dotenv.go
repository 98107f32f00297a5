package main

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// printDotenv prints the variables of some files. Without any, it takes the first .env that one of the directories has.
func printDotenv(files, dirs []string, out io.Writer) error {
	for _, name := range []string{".env", ".envrc"} {
		for _, dir := range dirs {
			found := orSample(filepath.Join(dir, name), new([]string))
			if info, err := os.Stat(found); err != nil || info.IsDir() || files != nil {
				continue
			}
			// An .envrc is a script, and only some are mere lists of variables.
			if _, err := variables(dir, options{envFiles: []string{found}}); err == nil || name == ".env" {
				files = []string{found}
			}
		}
	}
	here, _ := os.Getwd() // it only fills in $PWD
	env, err := variables(here, options{envFiles: files})
	if err != nil {
		return err
	}
	isPWD := func(v string) bool { return strings.HasPrefix(v, "PWD=") }
	return json.NewEncoder(out).Encode(slices.DeleteFunc(slices.Sorted(slices.Values(env.Values())), isPWD))
}
