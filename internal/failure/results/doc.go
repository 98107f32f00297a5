// Package results has the plain values that say what came of a world, such as its [Outcome] and its [Failure].
//
// Nearly every part of Terrella reads them, whether the world ran in this process or in another. Package worker sends
// them between processes, and campaigns store them, so their JSON names must not change.
package results
