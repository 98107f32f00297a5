package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// An image is one for our platform whose configuration has been read.
type image struct {
	offer
	layers []blob
}

// A repository has manifests and blobs by their digests. It is in a registry or an archive.
type repository interface {
	manifest(v1.Descriptor) ([]byte, error)
	blob(v1.Descriptor) blob
}

// A document is an index or a manifest. Its fields tell which, because the media type is optional.
type document struct {
	SchemaVersion int
	Manifests     []v1.Descriptor
	Config        *v1.Descriptor
	Layers        []v1.Descriptor
}

// maxDepth bounds indexes within indexes.
const maxDepth = 8

// resolve follows an index or a manifest to its image for our platform.
func resolve(repo repository, data []byte) (*image, error) {
	var digests []string
	for range maxDepth {
		digests = append(digests, digestOf(data))
		var doc document
		switch err := json.Unmarshal(data, &doc); {
		case err != nil:
			return nil, fmt.Errorf("its manifest is invalid (%w); check that the name is that of an image", err)
		case doc.SchemaVersion == 1:
			return nil, errors.New("its manifest has Docker's obsolete schema 1; use a newer image, or build it again")
		case doc.Config != nil:
			return fromManifest(repo, doc, digests)
		}
		fitting, err := forPlatform(doc.Manifests)
		if err != nil {
			return nil, err
		}
		if data, err = repo.manifest(fitting[0]); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("its indexes are nested more than %d deep; build the image again", maxDepth)
}

func fromManifest(repo repository, doc document, digests []string) (*image, error) {
	if kind := doc.Config.MediaType; kind != "" && !kind.IsConfig() && kind != "application/octet-stream" {
		return nil, fmt.Errorf("it is an artifact of the type %q, not a container image; check the name", kind)
	}
	var layers []blob
	for _, d := range doc.Layers {
		layers = append(layers, repo.blob(d))
	}
	return newImage(repo.blob(*doc.Config), layers, digests)
}

func newImage(config blob, layers []blob, digests []string) (*image, error) {
	data, err := config.bytes()
	if err != nil {
		return nil, fmt.Errorf("its configuration %w", err)
	}
	var file struct {
		v1.Platform
		RootFS v1.RootFS
	}
	if err := json.Unmarshal(data, &file); err != nil {
		return nil, fmt.Errorf("its configuration is invalid (%w); build the image again", err)
	}
	if !fits(file.Platform) {
		return nil, otherPlatforms(file.Platform.String())
	}
	if len(file.RootFS.DiffIDs) != len(layers) {
		return nil, fmt.Errorf("its manifest has %d layers, but its configuration names %d; build the image again",
			len(layers), len(file.RootFS.DiffIDs))
	}
	return &image{offer{Digests: digests, Config: data}, layers}, nil
}

// fits reports whether nodes can run an image. Like Docker, it accepts one that names no platform.
func fits(p v1.Platform) bool {
	return cmp.Or(p.OS, "linux") == "linux" && slices.Contains([]string{"", runtime.GOARCH, unameOf[runtime.GOARCH]},
		p.Architecture)
}

// unameOf has the names that Linux has for architectures, which some images use.
var unameOf = map[string]string{"amd64": "x86_64", "arm64": "aarch64"}

// platform is the one on which nodes run.
const platform = "linux/" + runtime.GOARCH

func otherPlatforms(platforms ...string) error {
	return fmt.Errorf("it is built for %s, but nodes run %s; use an image for that platform, "+
		"or build one with --platform=%[2]s", strings.Join(platforms, ", "), platform)
}

// isAttachment reports whether an entry of an index is a signature or an attestation.
func isAttachment(d v1.Descriptor) bool {
	return d.ArtifactType != "" && !types.MediaType(d.ArtifactType).IsConfig() ||
		d.Annotations["io.containerd.manifest.subject"] != "" || d.Platform != nil && d.Platform.OS == "unknown"
}

// forPlatform returns the entries of an index that may be for our platform. Those for the plainest CPU come first.
func forPlatform(all []v1.Descriptor) ([]v1.Descriptor, error) {
	var fitting []v1.Descriptor
	var others []string
	for _, d := range all {
		switch {
		case isAttachment(d):
		case d.Platform == nil || fits(*d.Platform):
			fitting = append(fitting, d)
		default:
			others = append(others, d.Platform.String())
		}
	}
	rank := func(d v1.Descriptor) string {
		if d.Platform == nil {
			return "~" // after all variants
		}
		return cmp.Or(d.Platform.Variant, "v1")
	}
	slices.SortStableFunc(fitting, func(a, b v1.Descriptor) int { return strings.Compare(rank(a), rank(b)) })
	switch {
	case len(fitting) > 0:
		return fitting, nil
	case len(others) > 0:
		return nil, otherPlatforms(others...)
	}
	return nil, errors.New("its index lists no image; check that the name is that of an image")
}
