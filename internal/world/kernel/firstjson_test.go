package kernel_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Package json prepares each type at its first use, under locks that all worlds share. Each seed has new types here.
func TestFirstUseOfATypeInJSONLeavesNoMark(t *testing.T) {
	const text = `{"Map":{"a":{}},"Slice":[{}],"Array":[{}],"Pointer":{}}`
	for seed := range uint64(100) {
		inner := reflect.StructOf([]reflect.StructField{{Name: fmt.Sprint("F", seed), Type: reflect.TypeFor[int]()}})
		outer := reflect.StructOf([]reflect.StructField{
			{Name: "Map", Type: reflect.MapOf(reflect.TypeFor[string](), inner)},
			{Name: "Slice", Type: reflect.SliceOf(inner)},
			{Name: "Array", Type: reflect.ArrayOf(1, inner)},
			{Name: "Pointer", Type: reflect.PointerTo(inner)},
		})
		use := func() {
			value := reflect.New(outer).Interface()
			if err := json.Unmarshal([]byte(text), value); err != nil {
				t.Error(err)
			}
			if _, err := json.Marshal(value); err != nil {
				t.Error(err)
			}
		}
		run := func() kernel.Result {
			return kernel.Run(kernel.Config{Seed: seed}, func() {
				var wg sync.WaitGroup
				for range 3 {
					wg.Go(use)
				}
				wg.Wait()
			})
		}
		if first, second := run(), run(); first.Outcome != kernel.Done || first.Hash != second.Hash {
			t.Fatalf("seed %d: the first world is %+v, the second %+v", seed, first, second)
		}
	}
}
