package trace

import "time"

// A ChangeLog is what a database has really changed, as its own log says at the end of a run. So it has the work of
// triggers, cascades and scripts, and lacks what was rolled back or lost in a crash. No hash depends on it.
type ChangeLog struct {
	Node string `json:"node"`
	// Protocol is that of the server's messages, "postgres" or "redis".
	Protocol string   `json:"protocol"`
	Commits  []Commit `json:"commits,omitempty"` // in the order of the log
	// Whole says that the node's logs have every commit of the run that has lasted.
	Whole bool `json:"whole,omitempty"`
	// Unread says why the log could not be read.
	Unread string `json:"unread,omitempty"`
}

// A Commit is a transaction in a [ChangeLog].
type Commit struct {
	ID string `json:"id,omitempty"` // the server's own
	// At is when it was logged. If Untimed is set, that is not known, and At is the time of the commit before.
	At      time.Duration `json:"at"`
	Untimed bool          `json:"untimed,omitempty"`
	Changes []Change      `json:"changes"`
	// Lost says that the standby which has replaced the node did not have it.
	Lost bool `json:"lost,omitempty"`

	// The reader of a log sets either the time that the server's clock showed, or where the commit ends in a file.
	// At is found from that.
	Clock time.Time `json:"-"`
	File  string    `json:"-"`
	End   int64     `json:"-"`
}

// A Change is one of a row, or of a key of Redis.
type Change struct {
	// Verb is INSERT, UPDATE, DELETE or TRUNCATE, or a command of Redis.
	Verb  string `json:"verb"`
	Table string `json:"table,omitempty"`
	// Key is "id=18" for a row. It is empty if the table has no key, or if the change is one of all keys of Redis.
	Key string `json:"key,omitempty"`
	// Row is the same for all changes of one row or key in a log. It is 0 if the log does not say which row it is.
	Row int `json:"row,omitempty"`
	// Fields are the row after the change, the last that is known of a deleted row, or the arguments of a command.
	// Old has the earlier values of the columns that an UPDATE has changed, if the log has had the row before.
	Fields []Field `json:"fields,omitempty"`
	Old    []Field `json:"old,omitempty"`
}

// Limits of what a run keeps of a log.
const (
	MostChanges    = 100_000
	MostChangeText = 4 << 10 // bytes of one field
)
