package provider

import (
	"bytes"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Most requests may reach a provider in any order, as two messages may. But of those that change one resource, the last
// decides what it is in the end.

// overwrittenAmong returns the calls whose change a later call has undone, or may have.
func overwrittenAmong(calls []*Call) map[*Call]bool {
	type target struct{ url, field string }
	final, overwritten := make(map[target]string), make(map[*Call]bool)
	set := func(c *Call, t target, value string) {
		if later, isSet := final[t]; !isSet {
			final[t] = value
		} else if later != value {
			overwritten[c] = true
		}
	}
	issued := issuedIDs(calls)
	for _, c := range slices.Backward(calls) {
		if resource, action := c.action(); action != "" {
			set(c, target{url: resource}, action)
		} else if c.setsFields(issued) {
			for _, name := range state.Columns(c.fields) {
				value, _ := c.fields.Value(name)
				set(c, target{c.request.URL.Path, name}, value)
			}
		}
	}
	return overwritten
}

// issuedIDs returns the fresh ids of the responses to some calls.
func issuedIDs(calls []*Call) map[string]bool {
	issued := make(map[string]bool)
	for _, c := range calls {
		for _, id := range c.ids {
			issued[id.Value] = true
		}
	}
	return issued
}

// setsFields reports whether the call changes a part of a resource. A POST does so if the provider has made that
// resource. Any other URL may be a channel, which takes each body as a new message.
func (c *Call) setsFields(issued map[string]bool) bool {
	if c.request.Method == http.MethodPost {
		return issued[path.Base(c.request.URL.Path)]
	}
	return c.request.Method == http.MethodPatch
}

// action splits the path of a call such as POST /plans/7/pause or POST /plans/7:pause. Such a call has no data, so all
// that it can do is to change the state of its resource. For any other call, the action is "".
func (c *Call) action() (resource, action string) {
	body, url := bytes.TrimSpace(c.body), c.request.URL
	hasData := url.RawQuery != "" || len(body) > 0 && string(body) != "{}"
	end := strings.LastIndexAny(url.Path, "/:")
	if c.request.Method != http.MethodPost || hasData || end < 0 {
		return "", ""
	}
	resource, action = url.Path[:end], url.Path[end+1:]
	if !strings.HasSuffix(generalPath(resource), "/*") || generalPath(action) != action {
		return "", ""
	}
	return resource, action
}
