//go:build antithesis_before_0_8

// This program calls the functions that differ between versions, in their forms of SDK 0.5.0 to 0.7.2.
package main

import (
	"fmt"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/antithesishq/antithesis-sdk-go/random"
)

func main() {
	assert.AssertRaw(true, "m", nil, "class", "f", "f.go", 1, true, true, "always", "Always", "id")
	assert.NumericGuidanceRaw(1, 2, "m", "id", "class", "f", "f.go", 1, "maximize", true)
	assert.BooleanGuidanceRaw(nil, "m", "id", "class", "f", "f.go", 1, "all", true)
	fmt.Println(random.RandomChoice([]int{7}))
	fmt.Println(random.RandomChoice[int](nil))
}
