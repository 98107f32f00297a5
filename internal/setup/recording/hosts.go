package recording

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
)

// partsOfURL matches its scheme, account, host and target. Package url would refuse one that has variables.
var partsOfURL = regexp.MustCompile(`^(?:([^/?#]*)://)?(?:([^/?#]*)@)?([^/?#]*)([^#]*)`)

// splitURL leaves only the path and the query in the request's target.
func (r *Request) splitURL() {
	m := partsOfURL.FindStringSubmatch(r.Target)
	scheme, account, host, target := strings.ToLower(m[1]), m[2], m[3], m[4]
	if scheme != "" && scheme != "http" && scheme != "https" && !Variable.MatchString(scheme) {
		r.refuse(errors.New("its URL is not one of HTTP"))
	}
	// In {{api}}orders, nobody can tell where the path begins.
	if _, rest, ok := strings.Cut(host, "}}"); ok && (target == "" || rest != "" && rest[0] != ':' && rest[0] != '.') {
		r.refuse(fmt.Errorf("its URL begins with %s, which has no value", Variable.FindString(host)))
	}
	if plain, err := url.PathUnescape(account); account != "" && err == nil {
		r.setDefault("Authorization", basic(plain))
	}
	if host == "" {
		host = r.header("Host")
	}
	r.Authority = host
	r.host, r.Target = hostName(host), "/"+strings.TrimPrefix(target, "/")
}

// hostName returns a host without its port. Variables are left out.
func hostName(host string) string {
	return (&url.URL{Host: strings.ToLower(Variable.ReplaceAllString(host, ""))}).Hostname()
}

// isLocal reports whether a host is one on which a developer runs a service.
func isLocal(host string) bool {
	if address, err := netip.ParseAddr(host); err == nil {
		return address.IsPrivate() || !address.IsGlobalUnicast()
	}
	return slices.Contains([]string{"", ".localhost", ".local", ".test", ".internal"}, path.Ext(host))
}

// usualSubdomain matches what sets the pages of a site apart from its API.
var usualSubdomain = regexp.MustCompile(`^(?:www|app|api)\.(.+\.)`)

// site returns the domain on whose behalf a request was made. For a browser that is the domain of the page.
func (r *Request) site() string {
	host := r.host
	for _, name := range []string{"Referer", "Origin"} {
		if page, err := url.Parse(r.header(name)); err == nil && page.Host != "" {
			host = hostName(page.Host)
		}
	}
	return usualSubdomain.ReplaceAllString(host, "$1")
}

// excludeOtherHosts refuses the requests that have gone to somebody else, such as a provider of payments. The team's
// own hosts are the local ones. If there are none, they are those of the site that has made the most requests.
func excludeOtherHosts(all []Request) {
	counts, site, anyLocal := make(map[string]int), "", false
	for _, r := range all {
		if r.Problem != nil && r.host == "" {
			continue
		}
		own := r.site()
		counts[own]++
		if counts[own] > counts[site] {
			site = own
		}
		anyLocal = anyLocal || isLocal(r.host)
	}
	for i, r := range all {
		if !isLocal(r.host) && (anyLocal || !strings.HasSuffix("."+r.host, "."+site)) {
			all[i].Problem = fmt.Errorf("it goes to %s; if that is your service, write localhost instead", r.host)
		}
	}
}

// addQuery adds parameters that are encoded already.
func (r *Request) addQuery(query string) {
	separator := "?"
	if strings.Contains(r.Target, "?") {
		separator = "&"
	}
	r.Target += separator + query
}
