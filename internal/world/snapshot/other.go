//go:build !linux || !(amd64 || arm64)

package snapshot

import (
	"context"
	"errors"
	"time"
)

var errUnsupported = errors.New("snapshots need Linux on amd64 or arm64")

// A Stack can't exist on this system, so no process is a copy.
type Stack struct{}

func Start(uint64, func()) (*Stack, error) { return nil, errUnsupported }

func (*Stack) Ask(context.Context, []byte, time.Duration, Responder) ([]byte, error) {
	return nil, errUnsupported
}

func (*Stack) Close() {}

func InCopy() bool                                  { return false }
func Serve(func([]byte)) []byte                     { return nil }
func Take([]byte, func([]byte) Fit) ([]byte, error) { return nil, errUnsupported }
func Alive()                                        {}
func Call([]byte) []byte                            { return nil }
func Output() string                                { return "" }
func Written() []string                             { return nil }
func WokeOthers() bool                              { return false }
func Reply([]byte)                                  {}
func CloseAll()                                     {}
