package kernel_test

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

func TestOutsideRunsAWorldAndLeavesNoMark(t *testing.T) {
	var inner kernel.Result
	world := func(outside bool) kernel.Result {
		return kernel.Run(kernel.Config{Seed: 3, Work: true}, func() {
			done := make(chan struct{})
			go func() { time.Sleep(time.Second); close(done) }()
			if outside {
				kernel.Outside(func() { inner = kernel.Run(kernel.Config{}, func() { time.Sleep(time.Hour) }) })
			}
			<-done
		})
	}
	with, without := world(true), world(false)
	if inner.Outcome != kernel.Done || inner.Elapsed != time.Hour {
		t.Errorf("the inner world: %+v", inner)
	}
	if with.Hash != without.Hash || with.Created != without.Created {
		t.Errorf("with the call: %+v\nwithout: %+v", with, without)
	}
}
