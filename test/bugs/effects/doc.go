// Package effects has small shops for workload.Serial: a planted bug for each kind of difference, and
// correct programs whose data differs harmlessly from run to run.
package effects
