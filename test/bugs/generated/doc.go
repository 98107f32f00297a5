// Package generated tests workload.Serial on generated services whose correctness is known from how they are built.
//
// A seed gives a design: one or two write requests, perhaps an outbox with workers, a periodic job and unrelated
// background writes, and the formats of ids, times and errors. The service with that design must pass without any
// entry in Serial.Ignore. The same service with one planted flaw must fail with a property that fits the flaw.
//
// The seeds from 100,000 on also vary how a service shows its data: in nested JSON, under ids as
// keys, or one in ten in Redis, with short ids or ids of letters only, and in several forms of responses. They
// have two more flaws, which only put values into the wrong places.
//
// Two thirds of those services have a login, with a bearer token or a cookie. The sessions are
// signed, or are kept in the database, or in the server's memory, where a restart ends them.
//
// By default the test runs a fixed sample of seeds. This command runs the 100 seeds from 1000 on, and prints a line
// for each:
//
//	terrella test ./test/bugs/generated -v -timeout=0 -sim.shrinktime=0 -sim.dir=none -services=100 -first=1000
//
// To resume such a run or to repeat one service, give its seed as -first. A change to how designs are drawn, or to the
// list of flaws, gives each seed another service.
package generated
