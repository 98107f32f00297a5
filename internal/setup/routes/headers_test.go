package routes

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/recording"
)

func TestHeadersOfGivenRequests(t *testing.T) {
	const site = "Origin: https://shop.example\nX-Forwarded-For: 203.0.113.7"
	const guards = "If-Match: \"7c1e9a40b6d2f83501ce\"\n" + site
	const browser = "User-Agent: Mozilla/5.0\nSec-Fetch-Mode: cors"
	for _, c := range []struct {
		from explore.Source
		text string
		want []string // the headers of each form
	}{
		{explore.Answer, "PUT /a\n" + guards, []string{guards}},
		{explore.Recorded, "PUT /a\n" + guards, []string{guards, site, ""}},
		{explore.Answer, "PUT /a\nContent-Length: 2\n" + browser, []string{browser}},
		{explore.Recorded, "PUT /a\nContent-Length: 2\nHost: localhost:80\nAccept: */*\n" + browser, []string{""}},
		{explore.Answer, "PUT /a\nHost: localhost\nX-Team: the-blue-one", []string{
			"Host: localhost\nX-Team: the-blue-one",
		}},
		{explore.Recorded, "GET /a\nIf-None-Match: 1\nHost: eu.shop.test", []string{"Host: eu.shop.test", ""}},
		{explore.Recorded, "PUT /a\nIf-Match: {{tag}}\nOrigin: {{site}}", []string{"If-Match: 1", ""}},
		{explore.Answer, "PUT http://localhost:8080/a\nOrigin: http://localhost:8080", []string{
			"Origin: http://localhost:8080\nHost: localhost:8080",
		}},
		{explore.Recorded, "PUT http://h/a\nReferer: http://h/invite/7c1e9a40b6d2f83501ce", []string{
			"Referer: http://h/\nHost: h", "Referer: http://h/invite/7c1e9a40b6d2f83501ce\nHost: h", "",
		}},
	} {
		all, leftOut := FromRecording("", c.from, []recording.Request{recording.FromTest(requests.Parse(c.text))})
		if leftOut != nil {
			t.Fatalf("%s: %v", c.text, leftOut[0].Problem)
		}
		var got []string
		for _, form := range append(all, all[0].Fallbacks...) {
			got = append(got, strings.Join(form.Header, "\n"))
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s:\n%s", c.text, diff)
		}
	}
}
