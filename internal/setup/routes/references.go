package routes

// This file follows the references of an OpenAPI document, which may lead into other files.

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/stored"
)

// A Loader returns the contents of a file as JSON. It must refuse the files that a document may not refer to.
type Loader func(file string) ([]byte, error)

// A reference is the value of a "$ref", with the file in which it stands.
type reference struct{ file, text string }

// references has the files of one document.
type references struct {
	load     Loader
	files    map[string]loadedFile
	warnings []string
}

type loadedFile struct {
	root any
	err  error
}

// These limits end cycles, and keep init quick.
const maxReferenceChain, maxFiles = 16, 1000

// parse decodes a file, and remembers it.
func (all *references) parse(file string, text []byte) loadedFile {
	var f loadedFile
	f.err = stored.WithLine(text, json.Unmarshal(text, &f.root))
	markReferences(f.root, file)
	all.files[file] = f
	return f
}

// markReferences turns the text of each "$ref" in v into a reference, so that it is resolved from its own file.
func markReferences(v any, file string) {
	switch v := v.(type) {
	case []any:
		for _, item := range v {
			markReferences(item, file)
		}
	case map[string]any:
		for _, value := range v {
			markReferences(value, file)
		}
		if text, ok := v["$ref"].(string); ok {
			v["$ref"] = reference{file, text}
		}
	}
}

// MarshalJSON returns the original text, since an example may have a field that is called "$ref".
func (r reference) MarshalJSON() ([]byte, error) { return json.Marshal(r.text) }

// resolve returns the object that v is or refers to, or nil. Fields beside a "$ref" override the target's fields.
func (all *references) resolve(v any) object {
	o := objectOf(v)
	for length := 0; ; length++ {
		ref, isReference := o["$ref"].(reference)
		if !isReference {
			return o
		}
		target, err := all.follow(ref)
		if length == maxReferenceChain {
			err = errors.New("it is part of a cycle")
		}
		if err != nil {
			all.warn(ref, err)
			return nil
		}
		merged := maps.Clone(o)
		delete(merged, "$ref")
		for key, value := range target {
			if _, isOverridden := merged[key]; !isOverridden {
				merged[key] = value
			}
		}
		o = merged
	}
}

func (all *references) warn(ref reference, err error) {
	text := fmt.Sprintf("the reference %q in %s can't be followed: %v", ref.text, filepath.Base(ref.file), err)
	if !slices.Contains(all.warnings, text) {
		all.warnings = append(all.warnings, text)
	}
}

// follow returns the target of a reference.
func (all *references) follow(ref reference) (object, error) {
	address, pointer, _ := strings.Cut(ref.text, "#")
	if strings.Contains(address, ":") || strings.HasPrefix(address, "/") {
		return nil, errors.New("init reads only files with a relative path")
	}
	file := ref.file
	if address != "" {
		file = filepath.Join(filepath.Dir(file), filepath.FromSlash(unescaped(address)))
	}
	f := all.file(file)
	if f.err != nil {
		return nil, f.err
	}
	target := lookUp(f.root, unescaped(pointer))
	if target == nil {
		return nil, errors.New("the file has no such place")
	}
	return objectOf(target), nil
}

// unescaped decodes a part of a URL. Many documents don't encode a percent sign, so invalid text stays as it is.
func unescaped(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		return plain
	}
	return text
}

// file loads each file only once.
func (all *references) file(name string) loadedFile {
	if f, isKnown := all.files[name]; isKnown {
		return f
	}
	if len(all.files) >= maxFiles {
		return loadedFile{err: fmt.Errorf("the document has more than %d files", maxFiles)}
	}
	text, err := all.load(name)
	if err != nil {
		all.files[name] = loadedFile{err: err}
		return all.files[name]
	}
	return all.parse(name, text)
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

// lookUp returns the value at a JSON pointer (RFC 6901), or nil.
func lookUp(v any, pointer string) any {
	if pointer == "" || pointer == "/" {
		return v
	}
	for key := range strings.SplitSeq(strings.TrimPrefix(pointer, "/"), "/") {
		list, _ := v.([]any)
		if i, err := strconv.Atoi(key); err == nil && i >= 0 && i < len(list) {
			v = list[i]
		} else {
			v = objectOf(v)[pointerEscapes.Replace(key)]
		}
	}
	return v
}
