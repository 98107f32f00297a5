// Package backtest is part of a program, although its name ends like that of a package for tests.
package backtest

var runs int

// Run returns how often it has been called in this process.
func Run() int {
	runs++
	return runs
}
