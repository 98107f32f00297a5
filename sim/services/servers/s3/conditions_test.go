package main

import "testing"

const (
	matches    = ifMatch + `: "` + hello + `"`
	mismatches = ifMatch + `: "` + otherETag + `"`
	isCached   = ifNoneMatch + `: "` + hello + `"`
	isStale    = ifNoneMatch + `: "` + otherETag + `"`
	refused    = "412 PreconditionFailed"
)

// A copy has the same conditions on its source as a read, and is refused where the read would not get the object.
func TestConditionsOfReadsAndSources(t *testing.T) {
	c := newClient(t)
	c.send("PUT /box/a", "hello")
	written := c.send("HEAD /box/a", "").Header().Get("Last-Modified")
	for _, row := range []struct {
		want    string
		headers []string
	}{
		{"200", []string{matches}},
		{"200", []string{"If-Match: " + hello}},
		{"200", []string{"If-Match: *"}},
		{"200", []string{mismatches + `, "` + hello + `"`}},
		{refused, []string{mismatches}},
		{refused, []string{`If-Match: W/"` + hello + `"`}},
		{"200", []string{isStale}},
		{"304", []string{isCached}},
		{"304", []string{`If-None-Match: W/"` + hello + `"`}},
		{"304", []string{"If-None-Match: *"}},
		{"200", []string{"If-Modified-Since: " + past}},
		{"304", []string{"If-Modified-Since: " + written}},
		{"200", []string{"If-Unmodified-Since: " + written}},
		{refused, []string{"If-Unmodified-Since: " + past}},
		{"200", []string{"If-Unmodified-Since: yesterday"}},
		{"200", []string{matches, "If-Unmodified-Since: " + past}},
		{refused, []string{mismatches, "If-Unmodified-Since: " + future}},
		{"304", []string{isCached, "If-Modified-Since: " + past}},
		{"200", []string{isStale, "If-Modified-Since: " + future}},
		{refused, []string{mismatches, isCached}},
		{refused, []string{"If-Unmodified-Since: " + past, "If-Modified-Since: " + future}},
	} {
		c.send("GET /box/a", "", row.headers...).is(row.want)
		c.send("HEAD /box/a", "", row.headers...).is(row.want)
		c.send("GET /box/none", "", row.headers...).is("404 NoSuchKey")
		ofCopy := []string{copySource + ": box/a"}
		for _, header := range row.headers {
			ofCopy = append(ofCopy, copySource+"-"+header)
		}
		if row.want != "200" {
			row.want = refused
		}
		c.send("PUT /box/b", "", ofCopy...).is(row.want)
		c.send("PUT "+c.begin("b")+"&partNumber=1", "", ofCopy...).is(row.want)
	}
}

func TestConditionsOfWrites(t *testing.T) {
	writes := map[string]func(c client, key string, headers []string) reply{
		"put": func(c client, key string, headers []string) reply { return c.send("PUT /box/"+key, "new", headers...) },
		"copy": func(c client, key string, headers []string) reply {
			c.send("PUT /box/source", "new")
			return c.send("PUT /box/"+key, "", append(headers, copySource+": box/source")...)
		},
		"complete": func(c client, key string, headers []string) reply {
			at := c.begin(key)
			return c.complete(at, c.part(at, 1, "new"), headers...)
		},
		"begin": func(c client, key string, headers []string) reply {
			r := c.send("POST /box/"+key+"?uploads", "", headers...)
			if at := "/box/" + key + "?uploadId=" + r.element("UploadId"); r.Code == 200 {
				c.complete(at, c.part(at, 1, "new")).is("200")
			}
			return r
		},
	}
	for name, write := range writes {
		t.Run(name, func(t *testing.T) {
			for _, row := range []struct {
				key, want string
				headers   []string
			}{
				{"a", "200", []string{matches}},
				{"a", refused, []string{mismatches}},
				{"a", refused, []string{"If-None-Match: *"}},
				{"none", "200", []string{"If-None-Match: *"}},
				{"none", "404 NoSuchKey", []string{matches}},
				{"a", "501 NotImplemented", []string{isStale}},
				{"a", "501 NotImplemented", []string{matches, "If-None-Match: *"}},
				{"a", "501 NotImplemented", []string{"If-Unmodified-Since: " + past}},
			} {
				c := newClient(t)
				c.send("PUT /box/a", "hello")
				write(c, row.key, row.headers).is(row.want)
				if written := c.send("GET /box/"+row.key, "").Body.String() == "new"; written != (row.want == "200") {
					t.Errorf("%q: the answer is %s, but written is %t", row.headers, row.want, written)
				}
			}
		})
	}
}

func TestAWriteDuringAnUploadFailsItsCondition(t *testing.T) {
	c := newClient(t)
	at := c.begin("a")
	list := c.part(at, 1, "second")
	c.send("PUT /box/a", "first")
	c.complete(at, list, "If-None-Match: *").is(refused)
	c.send("GET /box/a", "").body("first")
	c.complete(at, list).is("200")
}

func TestConditionsOfDeletes(t *testing.T) {
	c := newClient(t)
	c.send("PUT /box/a", "hello")
	c.send("DELETE /box/a", "", mismatches).is(refused)
	c.send("DELETE /box/a", "", "If-None-Match: *").is("501 NotImplemented").has(ifNoneMatch)
	c.send("DELETE /box/a", "", "If-Unmodified-Since: "+past).is("501 NotImplemented").has(ifUnmodifiedSince)
	c.send("DELETE /box/a", "", matches).is("204")
	c.send("DELETE /box/a", "", "If-Match: *").is("404 NoSuchKey")
	c.send("DELETE /box/a", "").is("204")
}
