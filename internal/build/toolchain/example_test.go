package toolchain_test

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

func Example() {
	tc, err := toolchain.In(".")
	if err != nil {
		fmt.Println(err)
		return
	}
	out, err := tc.Go(".", "build", "runtime").CombinedOutput()
	fmt.Printf("%s%v", out, err)
	// Output: <nil>
}
