package server

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// ReadSchema calls each for the files that the option Schema names, in order.
func (o *Options) ReadSchema(each func(name string, text []byte)) error {
	for _, pattern := range o.Schema {
		names, err := schemaFiles(pattern)
		if err != nil {
			return err
		}
		for _, name := range names {
			text, err := outside.ReadFile(name, maxSchemaSize)
			if err == nil {
				text, err = outside.Text(text)
			}
			if err != nil {
				return fmt.Errorf("the schema %s: %w", name, err)
			}
			each(name, text)
		}
	}
	return nil
}

// A Migration runs the functions that the option SchemaFunc has given to a server.
type Migration struct {
	Key string // is the same in each world of a test
	Run func(context.Context) error
}

// Migration returns that of the server, or nil if it has none. URL is what the functions connect to.
func (s *Instance) Migration(url string) *Migration {
	if s.Options.SchemaFuncs == nil {
		return nil
	}
	key := fmt.Sprintf("%q %q", s.test, s.Name)
	for _, f := range s.Options.SchemaFuncs {
		key += fmt.Sprint(" ", reflect.ValueOf(f).Pointer())
	}
	return &Migration{key, func(ctx context.Context) error {
		for _, f := range s.Options.SchemaFuncs {
			if err := f(ctx, url); err != nil {
				return fmt.Errorf("the function of SchemaFunc: %w", err)
			}
		}
		return nil
	}}
}

// maxSchemaSize is the size of the largest schema file.
const maxSchemaSize = 1 << 30

// schemaFiles returns the files that a name or a pattern stands for. Numbers in their names count by
// value, so 2_a.sql comes before 10_b.sql.
func schemaFiles(pattern string) ([]string, error) {
	if info, err := os.Stat(pattern); err == nil && info.IsDir() {
		return nil, fmt.Errorf("the schema %q is a directory; name its files, as in %q", pattern, pattern+"/*.sql")
	} else if err == nil {
		return []string{pattern}, nil
	}
	names, err := filepath.Glob(pattern)
	if err != nil || len(names) == 0 {
		return nil, fmt.Errorf("the schema %q names no file", pattern)
	}
	padded := func(name string) string {
		return digits.ReplaceAllStringFunc(name, func(n string) string { return fmt.Sprintf("%030s", n) })
	}
	slices.SortStableFunc(names, func(a, b string) int { return strings.Compare(padded(a), padded(b)) })
	return names, nil
}

var digits = regexp.MustCompile(`[0-9]+`)
