// Package hostfs shows a node the programs that are installed on the real machine, with their libraries
// and data. It only reads. Its calls leave no mark in the schedule of a world.
package hostfs
