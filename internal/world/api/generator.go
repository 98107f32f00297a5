package api

import (
	"encoding/json"

	"pgregory.net/rapid"
)

// A Generator is a rapid.Generator of any type.
type Generator interface {
	String() string
	Example(seed int) any
	Draw(t *rapid.T, label string) any
	// Decode reads a value of the generator's type from JSON. It returns a value of that type with an error too.
	Decode(text []byte) (any, error)
}

// GeneratorOf hides the type of a generator's values.
func GeneratorOf[V any](gen *rapid.Generator[V]) Generator { return generator[V]{gen} }

type generator[V any] struct{ *rapid.Generator[V] }

func (g generator[V]) Example(seed int) any              { return g.Generator.Example(seed) }
func (g generator[V]) Draw(t *rapid.T, label string) any { return g.Generator.Draw(t, label) }

func (g generator[V]) Decode(text []byte) (any, error) {
	var v V
	err := json.Unmarshal(text, &v)
	return v, err
}
