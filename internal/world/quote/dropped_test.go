package quote

import "testing"

const callees = `package p
func (c *conn) flush() error { return c.err }
func (c *conn) reset() {}
func (r *rows) Next() bool { return false }
func (r *rows) Err() error { return r.err }
func (c *conn) Next() bool { return false }
`

func TestCall(t *testing.T) {
	const flush, reset, rowsNext, connNext = 2, 3, 4, 6 // lines of the callees
	for _, c := range []struct {
		body   string
		callee int
		want   Treatment
	}{
		{"c.flush()", flush, Discarded},
		{"_ = c.flush()", flush, Discarded},
		{"err := c.flush()\n c.n++\n err = c.close()", flush, Discarded},
		{"n, _ := c.flush()", flush, Bypassed},
		{"if err := c.flush(); err == nil {\n c.n++\n}", flush, Bypassed},
		{"if err := c.flush(); err == nil {\n return\n}", flush, Examined},
		{"if err = c.flush(); err == nil {\n c.n++\n}", flush, Examined},
		{"return c.flush()", flush, Returned},
		{"err := c.flush()\n c.n++\n return err", flush, Returned},
		{"err := c.flush()\n err = wrap(err)", flush, Examined},
		{"err := c.flush()\n cmd.SetErr(err)\n return err", flush, Examined},
		{"err = c.flush()\n if done { return }\n err = nil", flush, Examined},
		{"c.err = c.flush()", flush, Examined},
		{"must(c.flush())", flush, Examined},
		{"c.flush()\n return c.Flush()", flush, Examined},
		{"c.other()", flush, Examined},
		{"c.reset()", reset, Examined},
		{"for r.Next() {\n}", rowsNext, Unasked},
		{"for c.Next() {\n}", connNext, Examined},
	} {
		files := Files{"callee.go": parse(callees), "caller.go": parse("package p\nfunc f() {\n" + c.body + "\n}")}
		if got := files.Call(Position{"caller.go", 3}, Position{"callee.go", c.callee}); got.Treatment != c.want {
			t.Errorf("%q: got %+v; want the treatment %d", c.body, got, c.want)
		}
	}
}
