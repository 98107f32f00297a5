//go:build unix && !linux

package processes

import "os"

func children(int) []Process       { return nil }
func withVariable(v string) []int  { return psWithVariable(v) }
func programs() []string           { return psPrograms() }
func dir(id int) (string, error)   { return psDir(id) }
func environ(int) []string         { return nil }
func stderr(int) (*os.File, error) { return os.OpenFile("/dev/tty", os.O_WRONLY, 0) }
