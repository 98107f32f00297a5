// Package program stands for the code under test.
package program

// Limit is a setting that one test makes for the later ones.
var Limit int
