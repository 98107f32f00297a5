package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
)

// storeAddresses returns where Docker and Podman may listen. A variable replaces all the usual places.
func storeAddresses() []string {
	named := []string{os.Getenv("DOCKER_HOST"), os.Getenv("CONTAINER_HOST")}
	if named = slices.DeleteFunc(named, func(address string) bool { return address == "" }); len(named) > 0 {
		return slices.Compact(named)
	}
	var addresses []string
	add := func(dir string, sockets ...string) {
		for _, socket := range sockets {
			if dir != "" {
				addresses = append(addresses, "unix://"+filepath.Join(dir, socket))
			}
		}
	}
	home, _ := os.UserHomeDir()
	add("/var/run", "docker.sock")
	add(home, ".docker/run/docker.sock", ".docker/desktop/docker.sock", ".colima/default/docker.sock")
	add(home, ".orbstack/run/docker.sock")
	add(os.Getenv("XDG_RUNTIME_DIR"), "docker.sock", "podman/podman.sock")
	add("/run", "podman/podman.sock")
	if current := contextAddress(home); current != "" {
		others := slices.DeleteFunc(addresses, func(address string) bool { return address == current })
		return append([]string{current}, others...)
	}
	return addresses
}

// storeWait is how long a store may take to say whether it has an image.
const storeWait = 10 * time.Second

// fromStore sends an image from Docker or Podman, which have the same API. It only reads, and has them pull nothing.
func (p *puller) fromStore(ctx context.Context, address, image string) error {
	network, at, _ := strings.Cut(address, "://")
	if network != "unix" && (network != "tcp" || os.Getenv("DOCKER_TLS_VERIFY") != "") {
		return errors.New("only unix:// and plain tcp:// are supported; use docker save and terrella pull --archive")
	}
	if _, err := os.Stat(at); network == "unix" && errors.Is(err, fs.ErrNotExist) {
		return errAbsent
	}
	client := &http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, strings.TrimSuffix(at, "/"))
		},
	}}
	var about struct {
		ID          string
		RepoDigests []string
		Size        int64
	}
	soon, cancel := context.WithTimeout(ctx, storeWait)
	defer cancel()
	body, err := askStore(soon, client, image, "json")
	if _, digest, pinned := strings.Cut(image, "@"); pinned && errors.Is(err, errAbsent) {
		body, err = askStore(soon, client, digest, "json") // it may be the ID of an image that was built there
	}
	if err != nil {
		return err
	}
	defer body.Close()
	if err := json.NewDecoder(io.LimitReader(body, maxJSON)).Decode(&about); err != nil {
		return fmt.Errorf("its description of the image is invalid: %w", err)
	}

	// The ID still means the same image if the tag moves meanwhile.
	saved, err := askStore(ctx, client, cmp.Or(about.ID, image), "get")
	if err != nil {
		return err
	}
	defer saved.Close()
	a, err := p.spool(saved, progress{Source: address, Total: about.Size})
	if err != nil {
		return err
	}
	defer a.close()
	listed, err := a.images()
	if err != nil {
		return err
	}
	img, err := listed[0].read()
	if err != nil {
		return err
	}
	ids := []string{"sha256:" + strings.TrimPrefix(about.ID, "sha256:")} // Podman may leave out the algorithm
	// A store may make up the manifest that it exports. Only the registry's digest finds the image on other machines.
	img.Source, img.Digests = address, slices.Concat(digestsIn(about.RepoDigests, image), ids, img.Digests)
	return p.send(img)
}

// digestsIn returns the digests of those references that are in the repository of an image.
func digestsIn(references []string, image string) (digests []string) {
	ref, err := name.ParseReference(image)
	for _, text := range references {
		if d, other := name.NewDigest(text); err == nil && other == nil && d.Context().Name() == ref.Context().Name() {
			digests = append(digests, d.DigestStr())
		}
	}
	return digests
}

func askStore(ctx context.Context, client *http.Client, image, what string) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost/images/"+image+"/"+what, nil)
	if err != nil {
		return nil, err
	}
	answer, err := client.Do(request)
	if err != nil {
		return nil, cmp.Or(errors.Unwrap(err), err) // without the made-up URL
	}
	if answer.StatusCode == http.StatusOK {
		return answer.Body, nil
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusNotFound {
		return nil, errAbsent
	}
	said, _ := io.ReadAll(io.LimitReader(answer.Body, 500))
	return nil, fmt.Errorf("it answered %s: %s", answer.Status, strings.TrimSpace(string(said)))
}
