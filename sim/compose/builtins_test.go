package compose

import (
	"fmt"
	"strings"
	"testing"
)

func TestCommandLines(t *testing.T) {
	for line, want := range map[string]string{
		"x -qO- url":          "[url] map[-O:- -q:]",
		"x -O file --tries=1": "[] map[--tries:1 -O:file]",
		"x -nv -qq --tries 2": "[] map[--tries:2 -nv: -q:]",
		"x -O":                "",
		"x -qz":               "",
		"x --post-data=1":     "",
	} {
		operands, flags, ok := parse(strings.Fields(line), "-q -nv -O= --tries=")
		if got := fmt.Sprint(operands, flags); ok != (want != "") || ok && got != want {
			t.Errorf("%s: got %s, %v; want %q", line, got, ok, want)
		}
	}
}

func TestImageNames(t *testing.T) {
	for ref, want := range map[string]string{
		"postgres": "postgres ", "docker.io/library/redis:7@sha256:0": "redis 7", "localhost:5000/a/b": "a/b ",
		"public.ecr.aws/docker/library/nats:2": "nats 2",
	} {
		if name, tag := splitImage(ref); name+" "+tag != want {
			t.Errorf("%s has the name %q and the tag %q", ref, name, tag)
		}
	}
}

func FuzzBuiltins(f *testing.F) {
	f.Add("-qO- http://localhost/ --tries=1")
	f.Add("-z -w 1 db 5432")
	f.Fuzz(func(t *testing.T, line string) {
		args := append([]string{"x"}, strings.Split(line, " ")...)
		if operands, _, _ := parse(args, "-q -z -w= -O= --tries="); len(operands) >= len(args) {
			t.Errorf("%q has the operands %q", line, operands)
		}
		for _, b := range builtins {
			b(args)
		}
	})
}
