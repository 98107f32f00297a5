// Package findings sorts failures into buckets, keeps a record of buckets across runs, and writes both
// in the forms that people and CI systems read.
//
// A finding is one failure. A bucket holds the findings that are probably one bug: those of one test
// that break the same property, at the same function of the program, under the same kinds of faults.
// For findings that have been investigated, package samebug has the last word (join.go).
// A set is what one run found. A record is a file that is kept from run to run. It knows which buckets
// are new, ongoing, resolved or regressed.
//
// Nothing here runs a test, and nothing depends on the order of findings or on the time of day.
package findings
