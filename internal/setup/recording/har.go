package recording

import (
	"encoding/json"
	"errors"
	"regexp"
	"strings"
)

// A harLog is the part of a HAR file that has its requests.
type harLog struct {
	Entries []struct{ Request json.RawMessage }
}

type harRequest struct {
	Method, URL string
	Headers     []struct{ Name, Value string }
	BodySize    int
	PostData    struct {
		MimeType, Text string
		Params         []struct{ Name, Value, FileName string }
	}
}

// ofNetwork matches a URL for which a browser sends a request. It also lists others, such as data: and blob:.
var ofNetwork = regexp.MustCompile(`^(?i)(http|ws)`)

// escapeBraces encodes what the path and the query of a URL can't have, although browsers leave it in a query.
var escapeBraces = strings.NewReplacer("{", "%7B", "}", "%7D").Replace

func (l *harLog) requests(lines *lineFinder) (all []Request) {
	for _, entry := range l.Entries {
		var recorded harRequest
		r := Request{Line: lines.find(entry.Request), Problem: json.Unmarshal(entry.Request, &recorded)}
		recorded.fill(&r)
		if ofNetwork.MatchString(r.Target) || r.Problem != nil {
			all = append(all, r)
		}
	}
	return all
}

func (h *harRequest) fill(r *Request) {
	r.IsLiteral = true
	r.Method = h.Method
	r.Target = escapeBraces(h.URL)
	r.Body = h.PostData.Text
	for _, header := range h.Headers {
		if !strings.HasPrefix(header.Name, ":") { // a pseudo-header of HTTP/2
			r.Header = append(r.Header, header.Name+": "+header.Value)
		}
	}
	if h.PostData.MimeType != "" {
		r.setDefault("Content-Type", h.PostData.MimeType)
	}
	var fields []field
	for _, p := range h.PostData.Params {
		fields = append(fields, field{p.Name, p.Value})
		if p.FileName != "" {
			r.refuse(errUpload)
		}
	}
	switch {
	case r.Body != "":
	case fields != nil && strings.HasPrefix(h.PostData.MimeType, "multipart/"):
		r.setMultipart(fields)
	case fields != nil:
		r.setForm(fields)
	case h.BodySize > 0:
		r.refuse(errors.New("its body was not recorded"))
	}
}
