package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// edits are changes that fix no bug. The first renames the helper functions of the tests and moves
// all their lines. The others do that too, and are chosen by editVariable.
var edits = []string{"rename", "log", "goroutine", "slower"}

const editVariable = "REPLAYS_EDIT"

// editSource is added to the tests of a package. They start their nodes and clients through it.
const editSource = `

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/terrella-go/terrella/sim"
)

var replaysEdit = os.Getenv("` + editVariable + `")

type editedWorld struct{ *sim.World }

func editedStart(ctx context.Context, server bool) {
	switch {
	case replaysEdit == "log":
		log.Print("starting")
	case replaysEdit == "goroutine":
		go func() {
			for ctx.Err() == nil {
				time.Sleep(250 * time.Millisecond)
			}
		}()
	case replaysEdit == "slower" && server:
		time.Sleep(1300 * time.Millisecond)
	}
}

func editedSleep(d time.Duration) {
	if replaysEdit == "log" {
		log.Print("waiting for ", d)
	}
	time.Sleep(d)
}

func (w editedWorld) Node(name string, boot func(context.Context, *sim.Node) error) *sim.Node {
	return w.World.Node(name, func(ctx context.Context, n *sim.Node) error {
		editedStart(ctx, true)
		return boot(ctx, n)
	})
}

func (w editedWorld) Client(run func(context.Context, *sim.Node)) *sim.Node {
	return w.World.Client(func(ctx context.Context, n *sim.Node) {
		editedStart(ctx, false)
		run(ctx, n)
	})
}
`

// edited returns the program with an edit chosen.
func (b *build) edited(edit string) *worker.Program {
	p := b.Program
	p.Env = append(os.Environ(), editVariable+"="+edit)
	return &p
}

// writeEdits writes edited copies of a package's tests to a directory, and returns the name of the
// overlay that has the go command use them.
func writeEdits(pkg, dir string) (string, error) {
	names, err := filepath.Glob(filepath.Join(pkg, "*_test.go"))
	if err != nil {
		return "", err
	}
	sources := make(map[string]string)
	var helpers []string
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			return "", err
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, data, parser.SkipObjectResolution)
		if err != nil {
			return "", err
		}
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil && !fn.Name.IsExported() && fn.Name.Name != "init" {
				helpers = append(helpers, fn.Name.Name)
			}
		}
		sources[name] = editCalls(string(data))
		if sources[name] != string(data) {
			sources[filepath.Join(pkg, "edited_"+f.Name.Name+"_test.go")] = "package " + f.Name.Name + editSource
		}
	}
	replace := make(map[string]string)
	for name, text := range sources {
		if !strings.HasSuffix(text, editSource) {
			text = strings.Repeat("\n", 17) + renameAll(text, helpers)
		}
		replace[name] = filepath.Join(dir, filepath.Base(name))
		if err := wholefile.Write(replace[name], []byte(text)); err != nil {
			return "", err
		}
	}
	overlay := filepath.Join(dir, "overlay.json")
	data, _ := json.Marshal(map[string]any{"Replace": replace})
	return overlay, wholefile.Write(overlay, data)
}

// editCalls has a test call the functions of editSource.
func editCalls(source string) string {
	edited := strings.NewReplacer("w.Node(", "(editedWorld{w}).Node(", "w.Client(", "(editedWorld{w}).Client(").Replace(source)
	if edited != source && strings.Contains(source, "time.Sleep(") {
		edited = strings.ReplaceAll(edited, "time.Sleep(", "editedSleep(") + "\nvar _ time.Duration\n"
	}
	return edited
}

// renameAll gives functions other names where they are declared, called, or listed.
func renameAll(source string, names []string) string {
	for _, name := range names {
		use := regexp.MustCompile(fmt.Sprintf(`([^.\w"])%s([(),}\[])`, name))
		source = use.ReplaceAllString(source, "${1}"+name+"Renamed$2")
	}
	return source
}
