package variables

import (
	"errors"
	"fmt"
	"os"
)

// A Status is an error with a code.
type Status struct{ Code int }

func (s *Status) Error() string { return fmt.Sprint("status ", s.Code) }

//go:noinline
func newStatus(code int) *Status { return &Status{code} }

// Errors that never change. Their names do not matter.
//
//lint:file-ignore ST1012 some errors have other names on purpose
var (
	ErrPlain         = errors.New("plain")
	Wrapped          = fmt.Errorf("wrapped: %w", ErrPlain)
	ErrLiteral       = &Status{404}
	ErrBoxed   error = &Status{409}
	Made             = newStatus(500)
	ErrLate    error
	// Constant has all of them, as a table that is filled when the package is initialized.
	Constant = []error{ErrPlain, Wrapped, ErrLiteral, ErrBoxed, Made}
)

func init() {
	ErrLate = errors.New("late")
	Constant = append(Constant, ErrLate)
}

// A List collects errors.
type List struct{ all []error }

func (l *List) Error() string { return fmt.Sprint(l.all) }
func (l *List) add(err error) { l.all = append(l.all, err) }

// Errors that change, or that differ between processes.
var (
	errLatest error
	errStatus = &Status{200}
	errList   = &List{}
	errHost   = fmt.Errorf("on %s", host())
)

func host() string {
	name, _ := os.Hostname()
	return name
}

// Fail notes a failure in each kind of variable. It returns what they held before.
func Fail(err error) string {
	before := fmt.Sprint(errLatest, " ", errStatus, " ", errList, " ", errHost)
	errLatest = err
	errStatus.Code = 503
	errList.add(err)
	return before
}

// A Coded error is compared by its code. It notes who has first looked at it, as messages of protobuf do.
type Coded struct{ detail *detail }

type detail struct {
	code   int
	seenOn string
}

func (c *Coded) Error() string { return fmt.Sprint("code ", c.detail.code) }

// Is compares the codes.
func (c *Coded) Is(other error) bool {
	o, ok := other.(*Coded)
	return ok && o.detail.code == c.detail.code
}

// SeenOn returns the host that has first called it.
func (c *Coded) SeenOn() string {
	if c.detail.seenOn == "" {
		c.detail.seenOn = host()
	}
	return c.detail.seenOn
}

//go:noinline
func newCoded(code int) error { return &Coded{&detail{code: code}} }

// Errors that change where the compiler can't see it.
var (
	ErrCoded        = newCoded(5)
	ErrWrappedCoded = fmt.Errorf("wrapped: %w", newCoded(6))
)
