package sim

import "github.com/terrella-go/terrella/internal/hooks"

func init() {
	hooks.FailProperty = func(world any, property, message string) bool {
		w := world.(*World)
		w.fail(property, message, nil)
		return w.failsTest()
	}
}
