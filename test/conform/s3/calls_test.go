package s3

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"hash"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A call is a request that is not signed yet. A value of its query or header may be a name in angle brackets, which
// stands for something that each server chooses itself, such as the ID of an upload.
type call struct {
	operation     string // as in Amazon's reference
	method        string
	bucket, key   string
	query, header map[string]string
	body          []byte

	signing  signing
	age      time.Duration // how long ago it was signed
	lifetime time.Duration // of a link or a form
	rules    []any         // the conditions of a form's policy; its fields are in header

	// The generator notes these facts, by which the known differences recognize a call.
	target, source *object // what is at the key and at the source of a copy before the call, or nil
	upload         *upload
	noBucket       bool
	flawedForm     bool  // it breaks a rule of its policy
	gaps           bool  // the parts of the target did not have the numbers from 1 on
	ontoItself     bool  // the source is the target
	listed         []int // the numbers of the parts that complete an upload
	wholeKey       bool  // the prefix of a listing is a key, and begins no other
	damaged        bool  // the digest is that of another body
}

// A signing is a way to sign a call.
type signing string

const (
	inHeader signing = ""
	linkV2   signing = "link of version 2"
	linkV4   signing = "link of version 4"
	inForm   signing = "form"
)

func (c *call) is(operations ...string) bool { return slices.Contains(operations, c.operation) }

func (c *call) String() string {
	text := fmt.Sprintf("%s /%s/%s %v %v", c.operation, c.bucket, c.key, c.query, c.header)
	if bytes.HasPrefix(c.body, []byte("<")) {
		text += " " + string(c.body)
	} else if len(c.body) > 0 {
		text += fmt.Sprintf(" with %d bytes", len(c.body))
	}
	if c.signing != inHeader || c.age != 0 {
		text += fmt.Sprintf(" (%s, age %v, lifetime %v, rules %v)", c.signing, c.age, c.lifetime, c.rules)
	}
	return text
}

// request returns the signed request for a server. Chosen has what that server has chosen for the names.
func (c *call) request(address string, chosen map[string]string) *http.Request {
	fill := func(with map[string]string) map[string]string {
		filled := make(map[string]string)
		for name, value := range with {
			if own, ok := chosen[value]; ok {
				value = own
			}
			filled[name] = value
		}
		return filled
	}
	s := signer{at: time.Now().UTC().Add(-c.age), method: c.method, host: address, path: "/" + c.bucket,
		query: fill(c.query), header: fill(c.header), body: c.body}
	if c.key != "" && c.signing != inForm {
		s.path += "/" + escapePath(c.key)
	}
	switch c.signing {
	case inHeader:
		s.signHeader()
	case linkV2:
		s.signLinkV2(c.lifetime)
	case linkV4:
		s.signLinkV4(c.lifetime)
	case inForm:
		s.signForm(c.lifetime, c.rules)
	}
	r, err := http.NewRequest(c.method, "http://"+address+s.path+"?"+s.encodedQuery(), bytes.NewReader(s.body))
	if err != nil {
		panic(err)
	}
	for name, value := range s.header {
		r.Header.Set(name, value)
	}
	if len(s.body) > 0 { // a server may refuse the call, and close the connection while the body is being sent
		r.Header.Set("Expect", "100-continue")
	}
	return r
}

func escape(text string) string     { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }
func escapePath(text string) string { return strings.ReplaceAll(escape(text), "%2F", "/") }

// A signer has the parts of a request. The names in its header are in lower case.
type signer struct {
	at                 time.Time
	method, host, path string
	query, header      map[string]string
	body               []byte
}

const algorithm, unsignedPayload = "AWS4-HMAC-SHA256", "UNSIGNED-PAYLOAD"

func (s *signer) date() string       { return s.at.Format("20060102T150405Z") }
func (s *signer) scope() string      { return s.at.Format("20060102") + "/us-east-1/s3/aws4_request" }
func (s *signer) credential() string { return accessKey + "/" + s.scope() }

func (s *signer) encodedQuery() string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(s.query)) {
		pairs = append(pairs, escape(name)+"="+escape(s.query[name]))
	}
	return strings.Join(pairs, "&")
}

func (s *signer) signedHeaders() string {
	return strings.Join(slices.Sorted(maps.Keys(s.header)), ";")
}

func mac(h func() hash.Hash, key []byte, text string) []byte {
	m := hmac.New(h, key)
	m.Write([]byte(text))
	return m.Sum(nil)
}

// sign returns the signature of version 4 for a text.
func (s *signer) sign(text string) string {
	key := []byte("AWS4" + secretKey)
	for part := range strings.SplitSeq(s.scope(), "/") {
		key = mac(sha256.New, key, part)
	}
	return fmt.Sprintf("%x", mac(sha256.New, key, text))
}

func (s *signer) signRequest(payload string) string {
	lines := []string{s.method, s.path, s.encodedQuery()}
	for _, name := range slices.Sorted(maps.Keys(s.header)) {
		lines = append(lines, name+":"+s.header[name])
	}
	canonical := strings.Join(append(lines, "", s.signedHeaders(), payload), "\n")
	return s.sign(fmt.Sprintf("%s\n%s\n%s\n%x", algorithm, s.date(), s.scope(), sha256.Sum256([]byte(canonical))))
}

func (s *signer) signHeader() {
	const payload = "x-amz-content-sha256"
	if s.header["host"], s.header["x-amz-date"] = s.host, s.date(); s.header[payload] == "" {
		s.header[payload] = unsignedPayload
	}
	s.header["authorization"] = fmt.Sprintf("%s Credential=%s, SignedHeaders=%s, Signature=%s",
		algorithm, s.credential(), s.signedHeaders(), s.signRequest(s.header[payload]))
}

func (s *signer) signLinkV4(lifetime time.Duration) {
	s.header["host"] = s.host
	maps.Copy(s.query, map[string]string{
		"X-Amz-Algorithm": algorithm, "X-Amz-Credential": s.credential(), "X-Amz-Date": s.date(),
		"X-Amz-Expires": strconv.Itoa(int(lifetime.Seconds())), "X-Amz-SignedHeaders": s.signedHeaders(),
	})
	s.query["X-Amz-Signature"] = s.signRequest(unsignedPayload)
}

// signLinkV2 is for calls without a query or a header.
func (s *signer) signLinkV2(lifetime time.Duration) {
	expires := strconv.FormatInt(s.at.Add(lifetime).Unix(), 10)
	signature := mac(sha1.New, []byte(secretKey), s.method+"\n\n\n"+expires+"\n"+s.path)
	s.query = map[string]string{
		"AWSAccessKeyId": accessKey, "Expires": expires, "Signature": base64.StdEncoding.EncodeToString(signature),
	}
}

// signForm makes a form of the header and the body.
func (s *signer) signForm(lifetime time.Duration, rules []any) {
	fields, rules := s.header, slices.Clone(rules)
	for _, f := range [][2]string{
		{"x-amz-algorithm", algorithm}, {"x-amz-credential", s.credential()}, {"x-amz-date", s.date()},
	} {
		fields[f[0]], rules = f[1], append(rules, map[string]string{f[0]: f[1]})
	}
	policy, err := json.Marshal(map[string]any{
		"expiration": s.at.Add(lifetime).Format("2006-01-02T15:04:05.000Z"), "conditions": rules,
	})
	if err != nil {
		panic(err)
	}
	fields["policy"] = base64.StdEncoding.EncodeToString(policy)
	fields["x-amz-signature"] = s.sign(fields["policy"])
	var body bytes.Buffer // writes to it can't fail
	form := multipart.NewWriter(&body)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		form.WriteField(name, fields[name])
	}
	file, _ := form.CreateFormFile("file", "photo")
	file.Write(s.body)
	form.Close()
	s.header, s.body = map[string]string{"content-type": form.FormDataContentType()}, body.Bytes()
}
