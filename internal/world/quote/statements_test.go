package quote

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const queueSource = `package queue

func (q *Queue) Take(limit int) (item Item, err error) {
	size := len(q.items)
	if size > limit {
		q.dropped++
	}
	for q.open {
		select {
		case <-q.done:
			return item, ErrClosed
		case item = <-q.in:
			q.seen.Add(item)
		}
		total += size
	}
	if err = q.flush(); err != nil {
		return
	}
	if _, err := q.sync(); err != nil {
		log.Print(err)
	}
	go func() { delete(q.names, item.Name) }()
	return item, nil
}
`

func TestStatementsBetweenTwoNotes(t *testing.T) {
	files := Files{"q.go": parse(queueSource)}
	const choice = "select { <-q.done; item = <-q.in }"
	for _, c := range []struct {
		from, to int
		want     []string
	}{
		{4, 6, []string{"size := len(q.items)", "if size > limit: true"}},
		{5, 9, []string{"if size > limit: false", "for q.open"}},
		{12, 13, []string{choice + ": case item = <-q.in"}},
		{13, 9, []string{"q.seen.Add(item)", "total += size", "for q.open"}},
		{11, 0, []string{"return item, ErrClosed"}},
		{23, 0, []string{"go func() {…}()", "return item, nil"}},
	} {
		var got []string
		for _, s := range files.Statement("q.go", c.from, 3, false).Until(files.Statement("q.go", c.to, 3, true)) {
			got = append(got, strings.TrimSuffix(s.Text()+": "+s.Outcome, ": "))
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("from line %d to %d: %s", c.from, c.to, diff)
		}
	}
}

func TestWhatAStatementWrites(t *testing.T) {
	files := Files{"q.go": parse(queueSource)}
	for _, c := range []struct {
		line, function int
		want           string
	}{{4, 3, ""}, {5, 3, ""}, {6, 3, ".dropped"}, {13, 3, ".seen"}, {15, 3, "total"}, {23, 3, ""}, {23, 23, ".names"}} {
		s := files.Statement("q.go", c.line, c.function, false)
		if got := strings.Join(s.Uses().Writes, " "); got != c.want {
			t.Errorf("%s writes %q; want %q", s.Text(), got, c.want)
		}
	}
}

func TestWhatABranchDoesWithAnError(t *testing.T) {
	files := Files{"q.go": parse(queueSource)}
	if b := files.Branch("q.go", 18, "Take"); !b.Catches || !b.Passes || b.Call != "q.flush()" {
		t.Errorf("a bare return with a named error is %+v", b)
	}
	if b := files.Branch("q.go", 21, "Take"); !b.Catches || b.Passes || b.Call != "q.sync()" {
		t.Errorf("a branch that logs its error is %+v", b)
	}
}

// FuzzStatements checks that the way between any two lines ends, whatever the source is.
func FuzzStatements(f *testing.F) {
	f.Add(queueSource, 13, 9)
	f.Add("package p\nfunc f() {\nL: for {\nswitch {\n}\nif a {\n} else if b {\ngoto L\n}\n}\n}", 6, 4)
	f.Fuzz(func(t *testing.T, text string, from, to int) {
		files := Files{"q.go": parse(text)}
		for _, s := range files.Statement("q.go", from, 0, false).Until(files.Statement("q.go", to, 0, true)) {
			s.Uses()
			if strings.Contains(s.Text(), "\n") {
				t.Errorf("the statement %q has several lines", s.Text())
			}
		}
	})
}
