package jepsen_test

import (
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/checker/jepsen"
)

func ExampleRead() {
	const log = `INFO [2021-02-24 09:46:22,260] jepsen worker 0 - jepsen.util 0	:invoke	:add	[:bread 2]
INFO [2021-02-24 09:46:22,271] jepsen worker 0 - jepsen.util 0	:info	:add	[:bread 2]	:timed-out`
	events, err := jepsen.Read(strings.NewReader(log))
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, e := range events {
		item := e.Value.([]any)
		fmt.Println(e.Process, e.Type, e.F, item[0] == jepsen.Keyword("bread"), item[1])
	}
	// Output:
	// 0 invoke add true 2
	// 0 info add true 2
}

// Jepsen's bank workload has maps as values.
func ExampleRead_maps() {
	const history = `{:process 0, :type :invoke, :f :transfer, :value {:from 2, :to 5, :amount 3}}`
	events, err := jepsen.Read(strings.NewReader(history))
	if err != nil {
		fmt.Println(err)
		return
	}
	transfer := events[0].Value.(map[any]any)
	fmt.Println(transfer[jepsen.Keyword("amount")], "to", transfer[jepsen.Keyword("to")])
	// Output:
	// 3 to 5
}
