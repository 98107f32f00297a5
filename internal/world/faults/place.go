package faults

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// A Place is a call site, as failure files name it. Its hashes are stored, so the way in which they
// are computed must never change.
type Place struct {
	// ID is a hash of the call and its whole call path. It survives edits, except in the functions on
	// that path.
	ID string `json:"id,omitempty"`
	// Path is a hash of the user's part of that path. All calls that a library makes for one line of
	// the user's code have the same, and so do their responses. It is empty if there is no such part.
	Path string `json:"path,omitempty"`
	// Key is a coarser hash, which has only the innermost lines. The files of release 29d296cd have
	// no other. It is empty for a fault that has met no call.
	Key  string `json:"key"`
	Name string `json:"name"`
	// Callers are the lines of the path that the name leaves out, with commas between them.
	Callers string `json:"callers,omitempty"`
	// Concurrent marks a site of a window that belongs to another task than the window's first site,
	// such as a poller that happens to run at the same time.
	Concurrent bool `json:"concurrent,omitempty"`
}

// Is reports whether two places are one site, as far as both of them can tell.
func (p Place) Is(other Place) bool {
	if p.ID == "" || other.ID == "" {
		return p.Key == other.Key
	}
	return p.ID == other.ID
}

// String returns the name with all callers.
func (p Place) String() string {
	if p.Callers == "" {
		return p.Name
	}
	return p.Name + " via " + p.Callers
}

func hex(key prng.Key) string { return fmt.Sprintf("%016x", key.Uint64()) }

func hash(text string) string { return hex(prng.Seed(0).Name(text)) }

// place returns the site of a call. That of a server's answer follows from its request.
func (c *surveyedCall) place() Place {
	at, prefix, path := c.site, "", c.userPath()
	if c.Kind == site.Answer && !at.swept {
		c, at, prefix = c.request, c.request.site, "the answer to the "
	}
	key := prng.Seed(0).Name(fmt.Sprint(prefix, at.call, at.subject, at.stack.Funcs, at.stack.Offsets))
	if at.stack.File == "" { // a goroutine of a library may send all requests of the program
		key = key.Name(c.statement.command)
	}
	id := key.Name(at.path.Key).Name(path.Key)
	if at.stack.File == "" && path.Key != "" {
		// How the library splits a message into writes depends on the schedule.
		id = prng.Seed(0).Name(prefix + at.call).Name(at.subject).Name(path.Key)
	}
	name := prefix + at.site(path).Name
	if at.call == site.Answer && path != at.path {
		name = at.site(at.path).Name + " to " + path.Text
	}
	// A driver sends all requests from one function, but a storage engine opens each file in another.
	if within := at.stack.Within; c.peer == "" && !strings.Contains(name, within) {
		name += ", down to " + within
	}
	p := Place{ID: hex(id), Key: hex(key), Name: name, Callers: strings.Join(path.Callers, ", ")}
	if path.Key != "" {
		p.Path = hash(path.Key)
	}
	return p
}

// userPath returns the user's code that has led to a call. For a response that is the caller of its
// request, because one handler serves all callers, and only some of them may mishandle its loss.
func (c *surveyedCall) userPath() *site.Path {
	if c.Kind == site.Answer && c.caller != nil {
		return c.caller
	}
	return c.path
}

// withoutCall returns the place of a fault that has met no call. A failpoint has a call path of its
// own, and other faults have only their victims, among which replicas count as one.
func (f *struck) withoutCall() Place {
	if p := f.failpoint; p != nil {
		return Place{ID: hash(p.Key), Path: hash(p.Key), Name: p.Text, Callers: strings.Join(p.Callers, ", ")}
	}
	return Place{ID: hash(fmt.Sprint(services(f.victims)))}
}

// services returns the names of some nodes without the numbers of replicas, in order and each once.
func services(nodes []string) (names []string) {
	for _, node := range nodes {
		names = append(names, strings.TrimRight(node, "-_0123456789"))
	}
	slices.Sort(names)
	return slices.Compact(names)
}
