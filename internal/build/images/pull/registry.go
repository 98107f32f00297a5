package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// A registry is a repository in a registry.
type registry struct {
	ctx    context.Context
	repo   name.Repository
	client *remote.Puller
	auth   authn.Authenticator
}

// fromMirror sends an image from a mirror of Docker Hub. The mirror gets its own credentials, never those of the Hub.
func (p *puller) fromMirror(ctx context.Context, mirror *url.URL, ref name.Reference) error {
	host, err := name.NewRegistry(mirror.Host)
	if err != nil {
		return err
	}
	repo := host.Repo(strings.TrimPrefix(path.Join(mirror.Path, ref.Context().RepositoryStr()), "/"))
	return p.fromRegistry(ctx, within(repo, ref), mirror.Scheme == "http")
}

// within returns the same tag or digest in another repository.
func within(repo name.Repository, ref name.Reference) name.Reference {
	if _, pinned := ref.(name.Digest); pinned {
		return repo.Digest(ref.Identifier())
	}
	return repo.Tag(ref.Identifier())
}

// fromRegistry sends an image from its registry. Plain HTTP is allowed on loopback, or if insecure is set.
func (p *puller) fromRegistry(ctx context.Context, ref name.Reference, insecure bool) (err error) {
	r := &registry{ctx: ctx, repo: ref.Context(), auth: authn.Anonymous}
	local := isLoopback((&url.URL{Host: r.repo.RegistryStr()}).Hostname())
	through := p.transport
	if local || insecure {
		if r.repo.Registry, err = name.NewRegistry(r.repo.RegistryStr(), name.Insecure); err != nil {
			return err
		}
	} else {
		through = httpsOnly{r.repo.RegistryStr(), through}
	}
	p.report(progress{Source: r.host()})

	// A registry on loopback rarely wants a login, and a credential helper may be slow or ask for a password.
	var top *remote.Descriptor
	var helperErr error
	if local {
		top, err = r.connect(through, within(r.repo, ref))
	}
	if !local || isRefusal(err) {
		if r.auth, helperErr = p.keychain.Resolve(r.repo); helperErr != nil {
			r.auth = authn.Anonymous // a public image needs no login
		}
		top, err = r.connect(through, within(r.repo, ref))
	}
	if isRefusal(err) && helperErr != nil {
		return fmt.Errorf("%s wants a login, and Docker's credentials can't be read (%w); fix Docker's config.json",
			r.host(), helperErr)
	} else if err != nil {
		return r.explain(err)
	}
	img, err := resolve(r, top.Manifest)
	if err != nil {
		return err
	}
	img.Source = r.host()
	return p.send(img)
}

func (r *registry) connect(through http.RoundTripper, ref name.Reference) (_ *remote.Descriptor, err error) {
	r.client, err = remote.NewPuller(remote.WithAuth(r.auth), remote.WithTransport(through),
		remote.WithUserAgent("terrella"),
		remote.WithRetryBackoff(remote.Backoff{Duration: 200 * time.Millisecond, Factor: 3, Steps: attempts}))
	if err != nil {
		return nil, err
	}
	return r.client.Get(r.ctx, ref)
}

// host returns the registry's name as docker login takes it.
func (r *registry) host() string {
	if r.repo.RegistryStr() == name.DefaultRegistry {
		return "docker.io"
	}
	return r.repo.RegistryStr()
}

// manifest leaves it to the library to verify the digest.
func (r *registry) manifest(d v1.Descriptor) ([]byte, error) {
	got, err := r.client.Get(r.ctx, r.repo.Digest(d.Digest.String()))
	if err != nil {
		return nil, r.explain(err)
	}
	return got.Manifest, nil
}

// blob always asks the registry. It ignores the URLs of foreign layers, which only images for Windows need.
func (r *registry) blob(d v1.Descriptor) blob {
	return blob{digest: d.Digest.String(), size: d.Size, remote: true, open: func() (body io.ReadCloser, err error) {
		layer, err := r.client.Layer(r.ctx, r.repo.Digest(d.Digest.String()))
		if err == nil {
			body, err = layer.Compressed()
		}
		if statusOf(err) == http.StatusNotFound {
			return nil, fmt.Errorf("%s has lost the blob %s; push the image again", r.host(), d.Digest)
		} else if err != nil {
			return nil, r.explain(err)
		}
		return body, nil
	}}
}

func statusOf(err error) int {
	var answer *transport.Error
	if errors.As(err, &answer) {
		return answer.StatusCode
	}
	return 0
}

func isRefusal(err error) bool {
	return statusOf(err) == http.StatusUnauthorized || statusOf(err) == http.StatusForbidden
}

// explain turns an error of the library into one that says what to do.
func (r *registry) explain(err error) error {
	host, status := r.host(), statusOf(err)
	var forbidden forbiddenError
	var failed *url.Error
	switch {
	case errors.As(err, &forbidden):
		return forbidden
	case isRefusal(err) && r.auth == authn.Anonymous:
		return fmt.Errorf("%s wants a login, or has no such repository (HTTP %d); check the name, "+
			"or run: docker login %s", host, status, host)
	case isRefusal(err):
		return fmt.Errorf("%s refused the login, or has no such repository for it (HTTP %d); check the name, "+
			"or run: docker login %s", host, status, host)
	case status == http.StatusNotFound:
		return fmt.Errorf("%s has no such image; check its name, and its tag or digest", host)
	case status == http.StatusTooManyRequests:
		return fmt.Errorf("%s limits how often you may pull (HTTP 429); wait, use a mirror, or run: docker login %s",
			host, host)
	case errors.As(err, &failed):
		return fmt.Errorf("cannot reach %s (%w); check the connection, or pull from a file with --archive",
			host, failed.Err)
	}
	return fmt.Errorf("%s gave a wrong answer (%.500s); try again, or tell whoever runs that registry", host, err)
}
