package faults

import "time"

var clockKinds = []Kind{
	{Name: "drift", Victims: Nodes, Amount: Amount{Unit: Rate, Least: -999_999, Most: 1_000_000},
		Example: "drift c +200ppm at 0s",
		Does:    "the clock runs fast or slow; `Heal` corrects it if it is off by more than 128 ms",
		Begins:  "the {clock|clocks} of %s {drifts|drift} by %a", Ends: "the extra clock drift ends on %s",
		Apply: eachOnMachine(func(c Cluster, a *Active, machine string) (func(), error) {
			return c.Clock(machine).Drift(a.Fault.Amount), nil
		})},
	{Name: "jump", Victims: Nodes, Amount: Amount{Span, -century, century, 0.01, 3600},
		Example: "jump c -3s at 5s for 1s",
		Does:    "the wall clock jumps, and jumps back at the end; monotonic time is not affected",
		Begins:  "the wall clock jumps by %a on %s", Ends: "the wall clock jumps back on %s",
		Apply: eachOnMachine(func(c Cluster, a *Active, machine string) (func(), error) {
			return c.Clock(machine).Jump(time.Duration(a.Fault.Amount)), nil
		})},
	{Name: "strobe", Victims: Nodes,
		Amount: Amount{Span, -century, century, 0.01, 3600}, Params: []string{"period"},
		Example: "strobe c 200ms period=3ms at 5s for 1s", Does: "the wall clock jumps back and forth",
		Begins: "the wall clock jumps back and forth by %a on %s", Ends: "the wall clock is steady again on %s",
		Apply: eachOnMachine(func(c Cluster, a *Active, machine string) (func(), error) {
			period, err := time.ParseDuration(a.Fault.Param("period"))
			if err != nil {
				period = 100 * time.Millisecond
			}
			return c.Clock(machine).Strobe(time.Duration(a.Fault.Amount), period), nil
		})},
	{Name: "stop-clock", Victims: Nodes,
		Storm:   Usage{OnRequest: true}, // no clock stands still while its machine runs
		Example: "stop-clock c at 5s for 1s", Does: "the clock is stopped while the node runs",
		Begins: "the clock freezes on %s", Ends: "the clock runs again on %s",
		Apply: eachOnMachine(func(c Cluster, _ *Active, machine string) (func(), error) {
			return c.Clock(machine).Stop(), nil
		})},
	{Name: "leap-second", Victims: Nodes, Instant: true,
		Example: "leap-second c at 5s", Does: "the clock shows a second twice, and stays behind until `Heal`",
		Begins: "the clock repeats a second on %s",
		Apply: eachOnMachine(func(c Cluster, _ *Active, machine string) (func(), error) {
			clock := c.Clock(machine)
			clock.LeapSecond(clock.Now().Add(time.Second))
			return nil, nil
		})},
}

// pointKinds are the faults that the program asks for.
var pointKinds = []Kind{holdKind, {
	Name: fire, Victims: Name, Instant: true,
	Example: "fire before-ack at 2nd visit of b",
	Does: "[`prop.Fault(\"before-ack\")`](../sim/prop/prop.go) in the program returns true, " +
		"the second time that node b reaches it; without `of`, the visits of all nodes count",
	Begins: "the failpoint %s fires",
}}

// ClockJumps returns by how much the faults so far can have moved a wall clock, up to a day.
func (in *Injector) ClockJumps() (sum time.Duration) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, a := range in.begun {
		if a.Fault.Kind == "jump" || a.Fault.Kind == "strobe" {
			sum = min(sum+time.Duration(a.Fault.Amount).Abs(), 24*time.Hour)
		}
	}
	return sum
}
