package explore

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A dryRunResult is the result of a write in a world of its own.
type dryRunResult struct {
	write Request
	reads []Request // whose results it has changed
	// problem says why the write can't be in a test, and is "" for most.
	problem string
}

// works reports whether workload.Serial would check something with the write.
func (r dryRunResult) works() bool {
	return r.problem == "" && (r.write.Changes.Tables != nil || r.reads != nil)
}

func (r dryRunResult) betterThan(other dryRunResult) bool {
	return r.works() && (!other.works() || len(r.write.Changes.Tables) > len(other.write.Changes.Tables))
}

// dryRun sends a write after some steps of the log.
func (c *chooser) dryRun(write Request, steps []Step) dryRunResult {
	c.used++
	result := dryRunResult{problem: "a world has failed with it, even without faults"}
	c.worlds(func(s System) {
		client := newClient(s)
		defer client.close()
		if problem := c.prepare(client, write, steps); problem != "" {
			result = dryRunResult{problem: problem}
		} else {
			result = c.perform(client, write)
		}
	})
	return result
}

// prepare does what workload.Serial does before a write, and returns what has gone wrong or "".
func (c *chooser) prepare(client *client, write Request, steps []Step) (problem string) {
	if !client.setUp(c.setupWith(steps)) {
		return "its setup fails in a new world"
	}
	client.system.Wait(settleTime)
	if err := client.system.MoveSequences(); err != nil {
		return err.Error()
	}
	producers := c.producersOf(write, steps)
	for i, producer := range slices.Concat(producers, producers) {
		client.send(&producer, fmt.Sprint("value-", 10+i))
		if !producer.Accepted() && i < len(producers) {
			return fmt.Sprintf("it needs %s, which gets %s in a new world", producer.route(), producer.refusal())
		}
		client.system.Wait(settleTime)
	}
	if steps != nil { // their late work must not pass for a reason to keep them
		client.system.Wait(longTime)
	} else {
		client.system.Linger(longTime)
	}
	return ""
}

// perform sends a write, and sees what it changes.
func (c *chooser) perform(client *client, write Request) dryRunResult {
	reads := c.reads()
	if _, isPrepared := client.answers[write.Name]; isPrepared {
		write.Name = ""
	}
	first := client.results(reads)
	client.system.Wait(settleTime)
	before := client.results(reads)
	o := &observer{system: client.system, background: c.observer.background}
	o.look()
	client.send(&write, "value-1")
	if !write.Accepted() {
		return dryRunResult{write: write, problem: "in a new world it gets " + write.refusal()}
	}
	write.Changes = o.changes(longTime)
	r := dryRunResult{write: write}
	_, setsCookie := write.answer.Field("Set-Cookie")
	usesCookie := c.session.steps != nil && c.session.header == ""
	if !client.isLoggedIn(c.session) || setsCookie && usesCookie && carriesPassword(write.Body) {
		r.problem = "it ends the client's login"
		return r
	}
	after := client.results(reads)
	anyWrites := o.changes(settleTime).Tables != nil
	for i, read := range reads {
		varying := changedColumns(first[i], before[i], nil)
		if after[i] == nil || len(changedColumns(before[i], after[i], varying)) == 0 {
			continue
		}
		if anyWrites { // such as one that counts views
			client.send(&read, loginValue)
			if o.changes(settleTime).Tables != nil {
				continue
			}
		}
		r.reads, r.write.Changes.Reads = append(r.reads, read), append(r.write.Changes.Reads, read.route())
	}
	return r
}

// results sends the GET requests in reads, and returns their results. A result is nil unless its request was accepted.
func (c *client) results(reads []Request) []state.State {
	all := make([]state.State, len(reads))
	for i, r := range reads {
		if c.lacks(r) != "" {
			continue
		}
		r.Name = ""
		c.send(&r, loginValue)
		if r.Accepted() {
			all[i] = state.State{{Rows: state.Document(r.text)}}
		}
	}
	return all
}
