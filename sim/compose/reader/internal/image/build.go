package image

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/buildkit/frontend/dockerfile/parser"
	"github.com/moby/buildkit/frontend/dockerfile/shell"
	"github.com/moby/patternmatcher/ignorefile"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// A Build is the key "build" of a service.
type Build struct {
	Context    string // an absolute directory
	Dockerfile string // an absolute file, unless Inline has the text
	Inline     string
	Target     string
	Args       map[string]string
	// Named returns the image for a name that stands for another context or service, and else nil.
	Named func(name string) (*Image, error)
	// Finished returns the program that a file of the context is, if that is compiled before the image is built, and
	// else nil. The file is nil if it is missing. Runs says that the image's command names it. Finished may be nil.
	Finished func(name string, file *tree.Node, runs bool) *tree.Program
	// Unbuilt returns the program that is taken to be a file which a stage makes in a way that can't be followed, or
	// nil. Runs is as for Finished. Unbuilt may be nil.
	Unbuilt func(name string, runs bool) *tree.Program
}

type builder struct {
	Build
	lex     *shell.Lex
	globals []string // the values of ARG before the first stage
	stages  []*stage
	context *tree.Node
}

type stage struct {
	name, from string
	lines      []*parser.Node
	image      *Image // nil until it is needed
	busy       bool
	args       []string
	hasCommand bool // it has a CMD of its own
}

// Image follows the stages that the target needs. An instruction that can't be followed is a problem of the image.
func (b Build) Image() (*Image, error) {
	if info, err := os.Stat(b.Context); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("the build context %s is no directory of this machine", b.Context)
	}
	text, name := b.Inline, "dockerfile_inline"
	if text == "" {
		data, err := os.ReadFile(b.Dockerfile)
		if err != nil && filepath.Base(b.Dockerfile) == "Dockerfile" {
			data, err = os.ReadFile(filepath.Join(filepath.Dir(b.Dockerfile), "dockerfile"))
		}
		if err != nil {
			return nil, fmt.Errorf("the Dockerfile %s can't be read", b.Dockerfile)
		}
		text, name = string(data), b.Dockerfile
	}
	state := &builder{Build: b}
	if err := state.parse(text); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if err := state.readContext(); err != nil {
		return nil, fmt.Errorf("the build context can't be read: %w", err)
	}
	target := state.stages[len(state.stages)-1]
	if b.Target != "" {
		if target = find(state.stages, b.Target); target == nil {
			return nil, fmt.Errorf("%s has no stage %q", name, b.Target)
		}
	}
	return state.build(target)
}

func (b *builder) readContext() (err error) {
	var patterns []string
	for _, name := range []string{b.Dockerfile + ".dockerignore", filepath.Join(b.Context, ".dockerignore")} {
		if data, err := os.ReadFile(name); err == nil && filepath.IsAbs(name) {
			if slices.Contains(data, 0) {
				return fmt.Errorf("%s is not text in UTF-8; save it in that encoding", name)
			}
			if patterns, err = ignorefile.ReadAll(strings.NewReader(tree.Plain(string(data)))); err != nil {
				return err
			}
			break
		}
	}
	b.context, err = tree.Read(b.Context, patterns)
	return err
}

func (b *builder) parse(text string) error {
	if strings.Contains(text, "\x00") {
		return errors.New("it is not text in UTF-8; save it in that encoding")
	}
	result, err := parser.Parse(strings.NewReader(tree.Plain(text)))
	if err != nil {
		return err
	}
	b.lex = shell.NewLex(result.EscapeToken)
	for _, side := range []string{"BUILD", "TARGET"} {
		b.globals = append(b.globals, side+"PLATFORM=linux/"+runtime.GOARCH, side+"OS=linux",
			side+"ARCH="+runtime.GOARCH, side+"VARIANT=")
	}
	for _, line := range result.AST.Children {
		verb, words := strings.ToUpper(line.Value), words(line)
		switch {
		case instructions[verb] == nil && verb != "FROM":
			err = fmt.Errorf("%q is no instruction", line.Value)
		case verb == "FROM":
			s := &stage{}
			if len(words) == 3 && strings.EqualFold(words[1], "as") {
				s.name = strings.ToLower(words[2])
			} else if len(words) != 1 {
				err = errors.New("FROM takes an image, and may have AS and a name after it")
				break
			}
			if s.from, err = b.expand(words[0], b.globals); s.from == "" {
				err = cmp.Or(err, fmt.Errorf("the image %s has no name; set the build argument", words[0]))
			}
			b.stages = append(b.stages, s)
		case len(b.stages) > 0:
			s := b.stages[len(b.stages)-1]
			s.lines = append(s.lines, line)
		case verb == "ARG":
			err = b.declare(&b.globals, words, nil)
		default:
			err = fmt.Errorf("%s comes before the first FROM", verb)
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", line.StartLine, err)
		}
	}
	if len(b.stages) == 0 {
		return errors.New("it has no FROM")
	}
	return nil
}

func words(line *parser.Node) (list []string) {
	for n := line.Next; n != nil; n = n.Next {
		list = append(list, n.Value)
	}
	return list
}

func (b *builder) expand(word string, env []string) (string, error) {
	text, _, err := b.lex.ProcessWord(word, shell.EnvsFromSlice(env))
	return text, err
}

// declare follows ARG. It adds the values to args.
func (b *builder) declare(args *[]string, words, env []string) error {
	for _, word := range words {
		name, text, hasDefault := strings.Cut(word, "=")
		value, ok := b.Args[name]
		if !ok && hasDefault {
			var err error
			if value, err = b.expand(text, slices.Concat(*args, env)); err != nil {
				return err
			}
		} else if !ok {
			if value, ok = shell.EnvsFromSlice(b.globals).Get(name); !ok {
				continue
			}
		}
		*args = append(*args, name+"="+value)
	}
	return nil
}

func find(stages []*stage, name string) *stage {
	for _, s := range stages {
		if s.name != "" && s.name == strings.ToLower(name) {
			return s
		}
	}
	return nil
}

// resolve returns the image that a name stands for, among some stages, the other contexts and the published ones.
func (b *builder) resolve(name string, stages []*stage) (*Image, error) {
	if s := find(stages, name); s != nil {
		return b.build(s)
	}
	if b.Named != nil {
		if m, err := b.Named(name); m != nil || err != nil {
			return m, err
		}
	}
	return Published(name), nil
}

// source returns the files that "--from" names. What was not understood in their making counts for s too.
func (b *builder) source(s *stage, from string) (*tree.Node, bool, error) {
	if from == "" {
		return b.context, false, nil
	}
	var m *Image
	i, err := strconv.Atoi(from)
	if err != nil {
		m, err = b.resolve(from, b.stages)
	} else if i >= 0 && i < len(b.stages) {
		m, err = b.build(b.stages[i])
	} else {
		err = fmt.Errorf("there is no stage %d", i)
	}
	if err != nil {
		return nil, false, err
	}
	s.image.Log.Add(m.Log)
	for _, p := range m.Problems {
		if !slices.Contains(s.image.Problems, p) {
			s.image.Problems = append(s.image.Problems, p)
		}
	}
	return m.Files, len(m.Log.Skipped)+len(m.Log.Failures)+len(m.Problems) > 0, nil
}

func (b *builder) build(s *stage) (*Image, error) {
	if s.busy {
		return nil, fmt.Errorf("the stage %q needs itself", s.name)
	}
	if s.image != nil {
		return s.image, nil
	}
	s.busy = true
	defer func() { s.busy = false }()
	earlier := b.stages[:slices.Index(b.stages, s)]
	base, err := b.resolve(s.from, earlier)
	if err != nil {
		return nil, err
	}
	s.image = base.Clone()
	if parent := find(earlier, s.from); parent != nil {
		s.args = slices.Clone(parent.args)
	}
	for _, line := range s.lines {
		verb := strings.ToUpper(line.Value)
		if err := instructions[verb](&instruction{b, s, s.image, line, words(line)}); err != nil {
			text := fmt.Sprintf("%s in line %d of the Dockerfile can't be followed: %v", verb, line.StartLine, err)
			s.image.Problems = append(s.image.Problems, text)
		}
	}
	return s.image, nil
}
