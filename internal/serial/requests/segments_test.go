package requests

import (
	"net/http"
	"testing"
)

func TestSegmentsOfURLsAreFields(t *testing.T) {
	header := http.Header{"Location": {"http://api:8080/orders/a%2Fb/?full=1"}}
	answer := NewAnswer(header, []byte(`{"links": {"self": "/bills/7"}, "sizes": {"2": "large"}}`))
	for path, want := range map[string]string{
		"Location.2": "a/b", "self.2": "7", "sizes.2": "large", "Location.0": "", "Location.3": "", "other.1": "",
	} {
		if got, ok := answer.Field(path); got != want || ok != (want != "") {
			t.Errorf("the field %s is %q (%v); want %q", path, got, ok, want)
		}
	}
}
