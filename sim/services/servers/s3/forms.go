package main

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// parseForm returns the fields of an upload from a browser, and its file. Like S3, it reads nothing after the file.
func parseForm(contentType string, body []byte) (fields http.Header, file []byte, no *answer) {
	kind, parameters, err := mime.ParseMediaType(contentType)
	if err != nil || kind != "multipart/form-data" {
		return nil, nil, preconditionFailed.saying("A POST to a bucket must have the type multipart/form-data")
	}
	fields = make(http.Header)
	for parts := multipart.NewReader(bytes.NewReader(body), parameters["boundary"]); ; {
		part, err := parts.NextRawPart()
		if err == io.EOF {
			return nil, nil, invalidArgument.saying("The form has no field file")
		}
		var value []byte
		if err == nil {
			value, err = io.ReadAll(part)
		}
		if err != nil {
			return nil, nil, malformedPOSTRequest.saying("The form can't be read: %v", err)
		}
		if !strings.EqualFold(part.FormName(), "file") {
			fields.Add(part.FormName(), string(value))
			continue
		}
		for _, values := range fields {
			for i := range values {
				values[i] = strings.ReplaceAll(values[i], "${filename}", part.FileName())
			}
		}
		return fields, value, nil
	}
}

// readForm checks an upload from a browser against its policy. Then the form's fields become the request's header,
// and its file the body.
func (r *request) readForm(now time.Time) *answer {
	fields, file, no := parseForm(r.header.Get("Content-Type"), r.body)
	if no != nil {
		return no
	}
	key, signed := fields.Get("Key"), cmp.Or(fields.Get("X-Amz-Signature"), fields.Get("Signature")) != ""
	switch {
	case len(fields["Key"]) != 1 || key == "":
		return invalidArgument.saying("The form needs one field key, before its file")
	case signed != (fields.Get("Policy") != ""):
		return invalidArgument.saying("A form needs both a policy and a signature, or neither")
	case signed:
		p, err := parsePolicy(fields.Get("Policy"))
		if err != nil {
			return invalidPolicyDocument.saying("The policy is invalid: %v", err)
		}
		fields.Set("Bucket", r.bucket)
		if no := p.check(fields, len(file), now); no != nil {
			return no
		}
	}
	if fields.Get("Tagging") != "" {
		return notImplemented.saying("This server lacks the field tagging")
	}
	r.header, r.body = fields, file
	return (&request{key: key}).checkKey()
}

func (s *store) postObject(b *bucket, r *request) *answer {
	put := *r
	put.key = r.header.Get("Key")
	a := s.putObject(b, &put)
	if a.status != http.StatusOK {
		return a
	}
	etag := a.header.Get("ETag")
	a.header.Set("Location", put.location())
	next, err := url.Parse(cmp.Or(r.header.Get("success_action_redirect"), r.header.Get("redirect")))
	switch status := r.header.Get("success_action_status"); {
	case err == nil && next.IsAbs():
		result := url.Values{"bucket": {r.bucket}, "key": {put.key}, "etag": {etag}}.Encode()
		next.RawQuery = strings.TrimPrefix(next.RawQuery+"&"+result, "&")
		a.status = http.StatusSeeOther
		a.header.Set("Location", next.String())
	case status == "201":
		a.status = http.StatusCreated
		a.withXML(xml.Name{Local: "PostResponse"},
			struct{ Location, Bucket, Key, ETag string }{put.location(), r.bucket, put.key, etag})
	case status != "200":
		a.status = http.StatusNoContent
	}
	return a
}
