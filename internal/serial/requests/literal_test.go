package requests

import "testing"

func FuzzLiteral(f *testing.F) {
	for _, text := range []string{"5$OFF", "$value.uuid $$number", "${order.id} ${order}", "${$}", "$${$}{order}$"} {
		f.Add(text)
	}
	answers := Answers{"order": NewAnswer(nil, []byte(`{"id": 7}`))}
	f.Fuzz(func(t *testing.T, text string) {
		written := Literal(text)
		sent, err := answers.Fill(Request{Body: WithValue(written, "value-1")}, noCookie)
		if err != nil || sent.Body != text {
			t.Errorf("%q is sent as %q (%v)", text, sent.Body, err)
		}
		if Varies(written) || Needs(written) != nil {
			t.Errorf("%q has a placeholder or a reference", written)
		}
	})
}
