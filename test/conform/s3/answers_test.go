package s3

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// An answer has what is compared of a response: "status", the names of headers in lower case, "body" for an object's
// bytes, and the paths of the elements of an XML body, such as "Contents.0.Key". Empty values are left out.
type answer map[string]string

// comparedHeaders are those that say something about an object. Those with the user's metadata are compared too.
var comparedHeaders = strings.Fields(`accept-ranges cache-control content-disposition content-encoding content-language
	content-length content-range content-type etag expires last-modified x-amz-checksum-crc32 x-amz-checksum-sha256
	x-amz-mp-parts-count x-amz-storage-class x-amz-tagging-count`)

// These are elements of XML bodies. The first can be repeated. The others hold times and names of the server's own.
var (
	repeated = strings.Fields("Bucket CommonPrefixes Contents Deleted Error Part Upload")
	ignored  = strings.Fields("CreationDate Initiated Initiator LastModified Location Message Owner")
)

// send makes a call, and returns the answer.
func (s *server) send(c *call, chosen map[string]string) answer {
	var body []byte
	response, err := s.client.Do(c.request(s.address, chosen))
	if err == nil {
		defer response.Body.Close()
		body, err = io.ReadAll(response.Body)
	}
	if err != nil {
		s.stop()
		s.t.Fatalf("%v: %v\nThe server has printed:\n%s", c, err, &s.output)
	}
	a := answer{"status": strconv.Itoa(response.StatusCode)}
	hasObject := c.is("GetObject", "HeadObject") && a.succeeded()
	var root element
	switch {
	case response.StatusCode >= http.StatusBadRequest:
		var e struct{ Code string }
		xml.Unmarshal(body, &e) // the answer to HEAD has no body
		a.set("code", e.Code)
		return a
	case hasObject && len(body) > 0:
		a["body"] = fmt.Sprintf("%d bytes with the CRC %08x", len(body), crc32.ChecksumIEEE(body))
	case len(body) == 0:
	case xml.Unmarshal(body, &root) != nil:
		a["body"] = string(body)
	default:
		a["root"] = root.XMLName.Local
		a.flatten("", root)
		a.decodeKeys()
	}
	for name := range response.Header {
		name, value := strings.ToLower(name), response.Header.Get(name)
		aboutBody := !hasObject && (strings.HasPrefix(name, "content-") || name == "accept-ranges")
		if slices.Contains(comparedHeaders, name) && !aboutBody || strings.HasPrefix(name, "x-amz-meta-") {
			a.set(name, value)
		}
	}
	return a
}

func (a answer) set(name, value string) {
	if value != "" {
		a[name] = value
	}
}

func (a answer) succeeded() bool { return strings.HasPrefix(a["status"], "2") }

type element struct {
	XMLName  xml.Name
	Text     string    `xml:",chardata"`
	Children []element `xml:",any"`
}

func (a answer) flatten(path string, e element) {
	if len(e.Children) == 0 {
		a.set(cmp.Or(path, "text"), e.Text)
	}
	counts := make(map[string]int)
	for _, child := range e.Children {
		name := child.XMLName.Local
		if slices.Contains(ignored, name) {
			continue
		}
		if counts[name]++; slices.Contains(repeated, name) && len(child.Children) > 0 {
			name += "." + strconv.Itoa(counts[name]-1)
		}
		a.flatten(strings.TrimPrefix(path+"."+name, "."), child)
	}
}

// decodeKeys undoes the encoding of a listing, in which a server may escape more characters than it must.
func (a answer) decodeKeys() {
	for path, value := range a {
		switch path[strings.LastIndex(path, ".")+1:] {
		case "Key", "Prefix", "Delimiter", "Marker", "NextMarker", "StartAfter", "KeyMarker", "NextKeyMarker":
			if plain, err := url.QueryUnescape(value); err == nil && a["EncodingType"] == "url" {
				a[path] = plain
			}
		}
	}
}

// drop removes the values whose names begin with one of some texts.
func (a answer) drop(starts ...string) {
	maps.DeleteFunc(a, func(name, _ string) bool {
		return slices.ContainsFunc(starts, func(start string) bool { return strings.HasPrefix(name, start) })
	})
}

// differences returns a line for each value in which two answers differ.
func differences(fake, minio answer) (lines []string) {
	all := maps.Clone(fake)
	maps.Copy(all, minio)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if fake[name] != minio[name] {
			lines = append(lines, fmt.Sprintf("%s is %q in the fake, and %q in MinIO", name, fake[name], minio[name]))
		}
	}
	return lines
}
