package provider

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A later PUT or DELETE usually decides alone what a service has at a URL, so a worker may skip the earlier ones. But
// some services take the body as members to add to a collection, and then each request counts.

// An update says what a PUT or a DELETE does to the earlier ones for its URL.
type update struct {
	// url is empty for any other call.
	url string
	// members identifies what it adds to a collection or takes from it. It is nil if the call replaces everything.
	members []string
	// mayReplace says that it may replace everything all the same, so its order counts too.
	mayReplace bool
}

func (r *Rules) updateOf(c *Call) update {
	if method := c.request.Method; method != http.MethodPut && method != http.MethodDelete {
		return update{}
	}
	u := update{url: c.request.URL.RequestURI()}
	location := strings.TrimSuffix(c.request.URL.Path, "/")
	hasID := generalPath(location) != location
	switch {
	case matchesAny(r.Replaces, c):
	case matchesAny(r.Adds, c):
		if u.members, _ = membersOf(c); u.members == nil {
			u.members = []string{fmt.Sprint(c.fields)}
		}
	case !collectionName.MatchString(path.Base(location)): // as in /users/7
	default:
		members, isList := membersOf(c)
		if isList || !hasID { // the object for /users/7/settings is no member, whatever fields it has
			u.members, u.mayReplace = members, hasID || !isList
		}
	}
	return u
}

// collectionName matches a plural noun, by which Google's API guidelines name a collection (AIP-122).
var collectionName = regexp.MustCompile(`^[A-Za-z_-]*[^su]s(?:\.json)?$`)

// membersOf identifies the objects in the outermost lists of a body. Without any, the body itself is a member if it has
// an identifier.
func membersOf(c *Call) (members []string, isList bool) {
	lists := []json.RawMessage{c.body}
	var fields map[string]json.RawMessage
	if json.Unmarshal(c.body, &fields) == nil {
		lists = slices.Collect(maps.Values(fields))
	}
	for _, list := range lists {
		var elements []map[string]json.RawMessage
		if json.Unmarshal(list, &elements) != nil {
			continue
		}
		for _, element := range elements {
			id := identifierIn(func(name string) string { return string(element[name]) })
			if id == "" {
				id = fmt.Sprintf("%s", element)
			}
			members = append(members, id)
		}
	}
	if members != nil {
		return members, true
	}
	if id := identifierIn(c.Field); id != "" {
		return []string{id}, false
	}
	return nil, false
}

// identifierIn returns the first of the usual identifiers that an object has, or "".
func identifierIn(field func(name string) string) string {
	for _, name := range []string{"id", "uuid", "key", "sku", "email"} {
		if value := field(name); value != "" {
			return name + "=" + strings.Trim(value, `"`)
		}
	}
	return ""
}

// supersededAmong returns the updates that a later one has made unnecessary. It also returns those that are left, but
// that a later one may have replaced.
func supersededAmong(calls []*Call) (superseded, doubtful map[*Call]bool) {
	superseded, doubtful = make(map[*Call]bool), make(map[*Call]bool)
	type member struct{ url, id string }
	isUpdated, isReplaced, isNamed := make(map[string]bool), make(map[string]bool), make(map[member]bool)
	for _, c := range slices.Backward(calls) {
		u := c.update
		switch {
		case u.url == "":
			continue
		case isReplaced[u.url]:
			superseded[c] = true
		case u.members == nil: // such as an empty list, which a worker may skip
			superseded[c] = isUpdated[u.url]
		case slices.ContainsFunc(u.members, func(id string) bool { return isNamed[member{u.url, id}] }):
			superseded[c] = true // by a repeat, or by a later state of the same list
		default:
			doubtful[c] = u.mayReplace && isUpdated[u.url]
		}
		isUpdated[u.url] = true
		isReplaced[u.url] = isReplaced[u.url] || u.members == nil
		for _, id := range u.members {
			isNamed[member{u.url, id}] = true
		}
	}
	return superseded, doubtful
}
