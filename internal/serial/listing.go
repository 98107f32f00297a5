package serial

// ListingOf returns the script that lists the requests of an existing test. Each run of a pair is the same as that one,
// until the test stands still. So it can send a request that the test would have sent only later.
func ListingOf(test string) Script { return Script{Pair: Pair{Test: test}, Ending: Listing} }

// Listing returns the listing that is the same run as a script, until its test stands still.
func (s Script) Listing() Script {
	return ListingOf(s.Pair.Test).twin(Twin{Anew: s.Twin.Anew, Schedule: min(s.Twin.Schedule, 1), Slow: s.Twin.Slow})
}

// IsSurvey reports whether a script runs an existing test to its end.
func (s Script) IsSurvey() bool { return s.Ending == Listing || s.Ending == Measuring }

// A Request is one that an existing test has sent.
type Request struct {
	// ID has its method, its path with a star for each id, and its number among such requests, as in "PUT /carts/* #2".
	ID string
	// Method, Target, Host, Header and Body are what a client has to send.
	Method, Target, Host string
	Header               map[string][]string `json:",omitempty"`
	Body                 []byte              `json:",omitempty"`
	// Mutation is the name of its mutation of GraphQL, or "". IsQuery says that it is a query of GraphQL.
	Mutation string `json:",omitempty"`
	IsQuery  bool   `json:",omitempty"`
	// Handler is the same for the requests that one server or router has got.
	Handler string
	// Status is 0 if it is not known.
	Status int `json:",omitempty"`
	// Code is the same for requests whose handlers have called servers and disks from the same
	// lines. It is empty if there was no such call. It ends with the pattern of the request's
	// route, if a router has told that; see suite.Code.
	Code string `json:",omitempty"`
	// Effect is nil unless the script has asked for it, and the request has changed stored data.
	Effect *Effect `json:",omitempty"`
}

// An Effect says which rows a request has changed.
type Effect struct {
	Tables []string
	// Replaced identifies the rows that it has updated or deleted, and Keys has the values of their keys.
	Replaced, Keys []string `json:",omitempty"`
	// Values are the values in its rows that may be the key of another row.
	Values []string `json:",omitempty"`
}
