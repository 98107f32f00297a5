// Package stored reads and writes the JSON files that users keep from one release to the next.
// A reader accepts members that a later release has added, and a writer puts them back.
// README.md in this directory lists the formats.
package stored

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// A Format is a kind of file that holds one object, whose member "schema" is its version.
type Format struct {
	Name   string // as in "failure file"
	Newest int    // version
	// Mark is a member that tells this format from others. A file with unknown members must have it.
	Mark string
}

// Decode reads a file, however an editor has saved it, into the struct that v points to. It returns
// the members that v has no field for. One that looks like a misspelt required member is an error.
func (f Format) Decode(data []byte, v any) ([]Unknown, error) {
	data, err := outside.Text(data)
	if err != nil {
		return nil, err
	}
	var head struct {
		Schema *int `json:"schema"`
	}
	if err := json.Unmarshal(data, &head); err != nil {
		return nil, fmt.Errorf("is no %s, or only a part of one: %w", f.Name, WithLine(data, err))
	}
	switch {
	case head.Schema == nil:
		return nil, fmt.Errorf(`is no %s: it has no "schema"`, f.Name)
	case *head.Schema < 1:
		return nil, fmt.Errorf("is no %s: it has schema %d, and the first is 1", f.Name, *head.Schema)
	}
	if err := outside.CheckVersion(f.Name, *head.Schema, f.Newest); err != nil {
		return nil, err
	}
	unknown, err := Unmarshal(data, v)
	if err != nil {
		return nil, fmt.Errorf("is no %s: %w", f.Name, WithLine(data, err))
	}
	for _, u := range unknown {
		if u.Required {
			return nil, fmt.Errorf("is no %s: %v", f.Name, u)
		}
	}
	if len(unknown) > 0 && f.Mark != "" && !has(data, f.Mark) {
		return nil, fmt.Errorf("is no %s: it has no %q; %v", f.Name, f.Mark, unknown[0])
	}
	return unknown, nil
}

func has(object []byte, member string) bool {
	var members map[string]json.RawMessage
	_ = json.Unmarshal(object, &members) // it was read before
	for name := range members {
		if strings.EqualFold(name, member) {
			return true
		}
	}
	return false
}

// WithLine adds the line to an error of package json. It returns any other error, and nil, as it is.
func WithLine(data []byte, err error) error {
	line := func(offset int64) int {
		return 1 + bytes.Count(data[:min(int(offset), len(data))], []byte("\n"))
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w", line(syntax.Offset), err)
	}
	if kind, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if kind.Field == "" {
			return fmt.Errorf("line %d: want an object, not %s", line(kind.Offset), kind.Value)
		}
		return fmt.Errorf("line %d: %q: want %v, not %s", line(kind.Offset), kind.Field, kind.Type, kind.Value)
	}
	return err
}

// Encode returns the contents of the file for the struct that v points to, with the members that
// its fields of type [Extra] hold.
func Encode(v any) ([]byte, error) {
	var compact, indented bytes.Buffer
	e := json.NewEncoder(&compact)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	err := json.Indent(&indented, Restore(compact.Bytes(), v), "", "  ")
	return indented.Bytes(), err
}
