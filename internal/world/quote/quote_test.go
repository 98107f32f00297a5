package quote

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

const program = `package p

func (c *conn) receive() (msg Message, err error) {
	c.mu.Lock() // entry
	msg, err = c.frontend.Receive()
	if err != nil {
		var netErr net.Error // declaration
		if !errors.As(err, &netErr) {
			c.close() // inner
		}
		c.mu.Unlock()
		return nil, err
	}
	switch msg.(type) { // past
	case *Ready: // empty case
	case *Notice:
		log.Printf("the server has sent a notice that nobody has asked for: %v", // long
			msg)
	}
	if c.busy {
		defer func() { c.wake() }() // two on a line
	} else {
		c.idle++ // else
	}
	if c.done {
		if c.idle > 0 { // may leave
			return msg, nil
		}
		return nil, io.EOF
	}
	c.mu.Unlock()
	err = c.flush() // keeps
	return msg, nil
}
`

func lineOf(mark string) int {
	return 1 + strings.Count(program[:strings.Index(program, "// "+mark+"\n")], "\n")
}

var withoutFields = cmpopts.IgnoreFields(Branch{}, "Tests", "Sets", "Returns")

func TestBranch(t *testing.T) {
	const method, received = "p.(*conn).receive", "if msg, err = c.frontend.Receive(); err != nil"
	failed := Branch{Lead: received, Text: "if !errors.As(err, &netErr) {…}; …; return nil, err", Fails: true}
	failed.Catches, failed.Passes, failed.Call = true, true, "c.frontend.Receive()"
	files := Files{"p.go": parse(program)}
	for _, c := range []struct {
		mark, function string
		want           Branch
	}{
		{"entry", method, Branch{Text: "c.mu.Lock()", Entry: true}},
		{"declaration", method, failed},
		{"inner", method, Branch{Lead: "if !errors.As(err, &netErr)", Text: "c.close()"}},
		{"past", method, Branch{Lead: received, Text: "switch msg.(type) {…}", Past: true}},
		{"empty case", method, Branch{Lead: "case *Ready"}},
		{"long", method, Branch{Lead: "case *Notice", Text: "log.Printf(…)"}},
		{"two on a line", method, Branch{Lead: "if c.busy", Text: "defer func() {…}()"}},
		{"two on a line", method + ".func1", Branch{Text: "c.wake()", Entry: true}},
		{"else", method, Branch{Lead: "if c.busy", Text: "c.idle++", Past: true}},
		{"may leave", method, Branch{Lead: "if c.done", Text: "if c.idle > 0 {…}; …"}},
		{"keeps", method, Branch{}},
	} {
		if got := files.Branch("p.go", lineOf(c.mark), c.function); !cmp.Equal(got, c.want, withoutFields) {
			t.Errorf("%s: got %+v; want %+v", c.mark, got, c.want)
		}
	}
	if got := files.Branch("no such file.go", 1, method); !cmp.Equal(got, Branch{}) {
		t.Errorf("without its file a branch is %+v", got)
	}
}

func TestFields(t *testing.T) {
	files := Files{"p.go": parse(`package p

func (p *pool) release() {
	p.idle, local = nil, state{open: true}
	p.byName[name]++
	p.tokens <- token
	<-p.turn
	close(p.done)
	atomic.StoreInt32(&p.closed, 1)
	p.count.Add(1)
	p.lock.Unlock()
	if n := p.size; n > p.limit {
		return
	}
	p.size = 0
	select {
	case <-p.done:
	case p.tokens <- token:
	}
}
`)}
	for line, want := range map[int]string{
		4:  "tests [], sets [idle open byName tokens turn done closed count]",
		13: "tests [size limit], sets []",
		15: "tests [size limit], sets [size]",
		17: "tests [done tokens], sets []",
	} {
		b := files.Branch("p.go", line, "p.(*pool).release")
		var sets []string
		for _, a := range b.Sets {
			sets = append(sets, a.Field)
		}
		if got := fmt.Sprintf("tests %v, sets %v", b.Tests, sets); got != want {
			t.Errorf("line %d %s; want %s", line, got, want)
		}
	}
}

func FuzzBranch(f *testing.F) {
	f.Add(program)
	f.Fuzz(func(t *testing.T, text string) {
		files := Files{"p.go": parse(text)}
		for line := range strings.Count(text, "\n") + 2 {
			at := Position{"p.go", line}
			b, call := files.Branch("p.go", line, "p.f"), files.Call(at, at)
			files.HasLater(at, "err")
			if r := (Reaction{}).Finished(files.Statement("p.go", line, 0, false)); !r.MayReturnError() {
				call.Text += strings.Join(r.Summary(), "")
			}
			if strings.Contains(b.Lead+b.Text+call.Text, "\n") {
				t.Errorf("line %d is quoted in several lines: %+v", line, b)
			}
		}
	})
}
