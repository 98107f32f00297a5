//go:build cgo

package limits

import "testing"

// The panic of the refusal does not reach the world.
func TestRecoveredC(t *testing.T) {
	defer func() { t.Log(recover()) }()
	t.Log(one())
}
