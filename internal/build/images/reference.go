package images

import (
	"fmt"
	"net/netip"
	"regexp"
	"strings"
)

// A reference is the name of an image in its full form. It has a tag, a digest or both.
type reference struct{ registry, path, tag, digest string }

const dockerHub = "docker.io"

// These patterns follow the grammar of Docker's references.
var (
	registryForm = regexp.MustCompile(`^(?:[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?|\[[a-fA-F0-9:]+\])(?::\d+)?$`)
	pathForm     = regexp.MustCompile(`^[a-z0-9]+(?:(?:[./_]|__|-+)[a-z0-9]+)*$`)
	tagForm      = regexp.MustCompile(`^\w[\w.-]*$`)
	digestForm   = regexp.MustCompile(`^sha256:[0-9a-f]+$`)
)

func isDigest(text string) bool {
	return len(text) == len("sha256:")+64 && digestForm.MatchString(text)
}

func hexOf(digest string) string { return strings.TrimPrefix(digest, "sha256:") }

// parse completes a name as Docker does: redis stands for docker.io/library/redis:latest.
func parse(name string) (reference, error) {
	r := reference{registry: dockerHub}
	var pinned, tagged bool
	r.path, r.digest, pinned = strings.Cut(name, "@")
	if i := strings.LastIndexAny(r.path, ":/"); i >= 0 && r.path[i] == ':' {
		r.path, r.tag, tagged = r.path[:i], r.path[i+1:], true
	}
	first, rest, ok := strings.Cut(r.path, "/")
	if ok && (strings.ContainsAny(first, ".:") || first == "localhost" || first != strings.ToLower(first)) {
		r.registry, r.path = first, rest
	}
	if r.registry == "index."+dockerHub {
		r.registry = dockerHub
	}
	var problem string
	switch {
	case !registryForm.MatchString(r.registry):
		problem = "its registry must be a host, with or without a port"
	case len(r.path) > 255 || !pathForm.MatchString(r.path):
		problem = "write it in lower case, such as redis:7 or registry.example.com/team/api:1.4"
	case tagged && (len(r.tag) > 128 || !tagForm.MatchString(r.tag)):
		problem = "a tag has 1 to 128 letters, digits, dots, dashes and underscores"
	case pinned && !isDigest(r.digest):
		problem = "a digest is sha256: followed by 64 hexadecimal digits"
	}
	if problem != "" {
		return reference{}, fmt.Errorf("%q is not a valid image name: %s", name, problem)
	}
	if r.registry == dockerHub && !strings.Contains(r.path, "/") {
		r.path = "library/" + r.path
	}
	if !tagged && !pinned {
		r.tag = "latest"
	}
	return r, nil
}

// String returns the full name. A digest alone decides which image is meant, so it replaces the tag.
func (r reference) String() string {
	if r.digest != "" {
		return r.registry + "/" + r.path + "@" + r.digest
	}
	return r.registry + "/" + r.path + ":" + r.tag
}

// short returns the name as people write it.
func (r reference) short() string {
	name, ok := strings.CutPrefix(r.String(), dockerHub+"/library/")
	if !ok || strings.Contains(name, "/") {
		name = strings.TrimPrefix(r.String(), dockerHub+"/")
	}
	if again, err := parse(name); err != nil || again.String() != r.String() {
		return r.String()
	}
	return name
}

// onLoopback reports whether the registry is on this machine. It asks no DNS server.
func (r reference) onLoopback() bool {
	host := r.registry
	if i := strings.LastIndexAny(host, ":]"); i >= 0 && host[i] == ':' {
		host = host[:i]
	}
	addr, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return host == "localhost" || err == nil && addr.IsLoopback()
}

// CheckName returns an error if a text can't be the name of an image.
func CheckName(name string) error {
	_, err := parse(name)
	return err
}

// Pinned returns the reference to a digest in the repository of name. For "redis:7" that is "redis@sha256:…".
// An invalid name is returned as it is, so that Find can say what is wrong with it.
func Pinned(name, digest string) string {
	r, err := parse(name)
	if err != nil {
		return name
	}
	r.digest = digest
	return r.short()
}
