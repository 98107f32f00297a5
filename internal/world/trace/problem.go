package trace

import "time"

// A Problem is what a failure states as data. Its message is for people, and decides nothing but may name a value.
type Problem struct {
	// Wrong is empty if the check has not said what is wrong.
	Wrong Wrong `json:"wrong,omitempty"`
	// Values are those that it is wrong with, such as the ids of orders.
	Values []string `json:"values,omitempty"`
	// Subject tells the violations of one property apart, if they have no value that a report could follow.
	Subject string `json:"-"`
	// Server is the node of a database, and Transaction its id of the one that has broken an invariant.
	Server      string `json:"server,omitempty"`
	Transaction string `json:"transaction,omitempty"`
	// Rows are those that differ from a serial order of the run's requests.
	Rows []RowDifference `json:"rows,omitempty"`
	// Lead says what the clients of those requests saw.
	Lead string `json:"lead,omitempty"`
}

// A RowDifference is a row as a run has left it, and as a serial order does.
type RowDifference struct {
	Server string `json:"server,omitempty"`
	Table  string `json:"table"`
	// Text says what differs.
	Text string `json:"text"`
	// Got is empty if the row is missing, and Want if it is extra. Want has "…" for generated values.
	Got  []Field `json:"got,omitempty"`
	Want []Field `json:"want,omitempty"`
	// Columns are those that differ if both have the row.
	Columns []string `json:"columns,omitempty"`
}

// A Scenario says when a run of workload.Serial has sent its requests.
type Scenario struct {
	// Began is just before the first request. Final is just before the final one, or 0 if there was none.
	Began time.Duration `json:"began"`
	Final time.Duration `json:"final,omitempty"`
	// Retried is when a failed request was sent again after the last check, or 0. What follows has not caused the failure.
	Retried time.Duration `json:"retried,omitempty"`
	// Checked is when the test began to read the state.
	Checked time.Duration `json:"checked,omitempty"`
}

// Wrong says what is wrong with a run.
type Wrong string

// What can be wrong.
const (
	Missing  Wrong = "lost"    // the values should be there, and are not
	Doubled  Wrong = "doubled" // they are there more often than they should be
	Deadlock Wrong = "deadlock"
	Broken   Wrong = "broken"  // the query of an invariant returns rows
	Differs  Wrong = "differs" // the data is not that of any serial order
)
