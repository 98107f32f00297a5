package worker

import "slices"

// Verify asks whether a failure still occurs: as it was, and in variations. The answer holds Verified
// and a Report, or, if the file does not fit the program, a Verdict and a Report.
//
// A test may call sim.Config.Test several times. At the calls that the file is not about, only the
// test's own worlds run.
type Verify struct {
	File string `json:"file"`           // absolute
	Runs int    `json:"runs,omitempty"` // of each variation; 0: as many as it takes to tell
	// Still is the absolute name of a new file for the first run that fails. If it is empty, no run
	// is saved.
	Still string `json:"still,omitempty"`
	// AnyCall has the file count for each call, since its own is gone.
	AnyCall bool `json:"any_call,omitempty"`
}

// Verified is what has come of a Verify.
type Verified struct {
	Tallies []Tally `json:"tallies"`
	// Conclusive says that no run has failed, and that this is very unlikely to be chance.
	Conclusive bool `json:"conclusive,omitempty"`
	// Still is the file of the request, if it was written. Others are the files beside it, one for each
	// further way in which runs have failed.
	Still  string   `json:"still,omitempty"`
	Others []string `json:"others,omitempty"`
	// OtherCall says that only the test's own worlds have run, since the file is about another call.
	OtherCall bool `json:"other_call,omitempty"`
}

// Failed reports whether any run has failed.
func (v *Verified) Failed() bool {
	return slices.ContainsFunc(v.Tallies, func(n Tally) bool { return n.Same+n.Other > 0 })
}

// A Tally counts runs of one variation of a failure, and those that failed: in the same way, or in another.
type Tally struct {
	Name  string `json:"name"`
	Runs  int    `json:"runs"`
	Same  int    `json:"same"`
	Other int    `json:"other"`
	// Before are how many such runs failed when the failure was found, and of how many.
	Before [2]int `json:"before,omitzero"`
}
