package quote

import "testing"

func TestReactionToAnError(t *testing.T) {
	const returns, handsOn, drops = "returns", "hands on", "drops"
	for _, c := range []struct{ head, body, want string }{
		{"error {", "return put()", returns},
		{"error {", "err := put()\n return wrap(err)", returns},
		{"error {", "err := put()\n err = fmt.Errorf(text)\n return err", returns},
		{"error {", "err := put()\n err = flush()\n return err", drops},
		{"error {", "err := put()\n return flush()", drops},
		{"error {", "err := put()\n return errors.New(text)", returns},
		{"error {", "err := put()\n log(err)\n return nil", drops},
		{"(result error) { defer func() { result = err }()", "err = put()\n return nil", returns},
		{"(err error) { defer func() {", "err = put()\n }()\n return nil", returns},
		{"error { defer func() {", "err = put()\n }()\n return err", drops},
		{"*Cmd {", "_ = process(cmd)\n return cmd", returns},
		{"bool {", "row := query()\n row.Scan(&n)\n return n == 0", drops},
		{"error { for range 3 {", "err = put()\n break\n }\n return err", returns},
		{"error { for range 3 {", "err = put()\n continue\n }\n return nil", drops},
		{"{", "results <- put()", handsOn},
		{"{", "err := put()\n s.err = err", handsOn},
		{"{", "err := put()\n firstErr = err", handsOn},
		{"{", "all = append(all, put())", handsOn},
	} {
		files := Files{"p.go": parse("package p\nfunc f() " + c.head + "\n" + c.body + "\n}")}
		r, got := Reaction{}.Finished(files.Statement("p.go", 3, 0, false)), drops
		if r.MayReturnError() {
			got = returns
		} else if r.HandsOn() {
			got = handsOn
		}
		if got != c.want {
			t.Errorf("%s %q %s the error; want that it %s it", c.head, c.body, got, c.want)
		}
	}
}
