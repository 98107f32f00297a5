package follow

import (
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/detect"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Trail is what happened to a value.
type Trail struct {
	Value string `json:"value"`
	// Finding is empty if nothing is claimed. Summary then only says where the value was seen.
	Finding Finding `json:"finding,omitempty"`
	Summary string  `json:"summary"`
	// Similar counts the other values that have the same shape, and first appeared in the same way.
	Similar int    `json:"similar"`
	Steps   []Step `json:"steps"`
	// Names are the other names under which the value has travelled, such as the id of its row.
	Names []string `json:"names,omitempty"`
	// OutOfSight says that the messages don't show where the value went on. Summary then says where the trail ends.
	OutOfSight bool `json:"out_of_sight,omitempty"`
	// Rows are the histories of the rows and keys that have held the value. Unread says which logs could not be read.
	Rows   []Row    `json:"rows,omitempty"`
	Unread []string `json:"unread,omitempty"`
	// Omitted counts the steps that a report has left out.
	Omitted int `json:"omitted,omitempty"`

	inFailover bool
}

// BlamesFailover reports whether there is a trail, and its summary says that a failover has lost the value.
func (t *Trail) BlamesFailover() bool { return t != nil && t.inFailover }

// A Finding says how the path of a value differs from the others.
type Finding = detect.Kind

// In JSON, these findings are "lost", "doubled" and "overwritten".
const (
	Lost        = detect.Lost
	Duplicated  = detect.Duplicated
	Overwritten = detect.Overwritten
)

// A Step is a line of a trail.
type Step struct {
	Kind Kind          `json:"kind"`
	At   time.Duration `json:"at"`
	// Until is the end of a fault, the next start of a process, or the time of the last repetition.
	Until time.Duration `json:"until,omitempty"`
	// From is the node that acts, and To the one that gets a message. Answer says that it is a response.
	From   string `json:"from,omitempty"`
	To     string `json:"to,omitempty"`
	Answer bool   `json:"answer,omitempty"`
	// Nodes are those that a fault targets.
	Nodes []string `json:"nodes,omitempty"`
	// Text says what happened, and Result what came of it.
	Text   string `json:"text"`
	Result string `json:"result,omitempty"`
	// Place is the line of the program that did it. For a response, it is the line that sent the request.
	Place string `json:"place,omitempty"`
	// Times is set if the step stands for several that are alike.
	Times int `json:"times,omitempty"`
	// Related marks a step that does not carry the value, but bears on it. Undelivered marks a message that never
	// arrived. Wrong marks what the finding is about.
	Related     bool `json:"related,omitempty"`
	Undelivered bool `json:"undelivered,omitempty"`
	Wrong       bool `json:"wrong,omitempty"`
	// Event is the number of the recorded event. A missing step has the number of the step before it.
	Event uint64 `json:"event"`
	// Fields are the decoded message, or the data. Reply has the fields of its response.
	Fields []trace.Field `json:"fields,omitempty"`
	Reply  []trace.Field `json:"reply,omitempty"`

	rank rank
}

// A Kind is a kind of step.
type Kind string

// These are the kinds of steps.
const (
	Message Kind = "message"
	File    Kind = "file"
	Log     Kind = "log"
	Change  Kind = "change" // The log of a server shows a change of a row or a key.
	Fault   Kind = "fault"
	Process Kind = "process" // A process ends.
	Missing Kind = "missing" // Similar values took this hop, but this value did not.
)
