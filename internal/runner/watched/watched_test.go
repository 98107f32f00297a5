package watched

import (
	"os/exec"
	"testing"
)

// What sim and checker import is no part of the program. Each failure of a module with only tests
// would start a build in vain otherwise: the go command replaces no file of the module cache.
func TestSimulatorIsNotWatched(t *testing.T) {
	const module = "github.com/terrella-go/terrella/"
	list, err := exec.Command("go", "list", "-deps", "-json=Dir,ImportPath,GoFiles,Module",
		module+"sim", module+"checker", module+"internal/bugs/concurrency").Output()
	if err != nil {
		t.Fatal(err)
	}
	own, others, _ := programs(list)
	if len(own) != 1 {
		t.Errorf("%d packages of the module are watched; want the one with planted bugs", len(own))
	}
	for _, p := range others {
		t.Errorf("%s is watched; add its module to source.Simulator", p.ImportPath)
	}
}
