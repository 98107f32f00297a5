package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// A listing is an image in an archive. It is read only if it is wanted, because it may be for another CPU.
type listing struct {
	names []string
	tag   string // in an OCI layout that names no repository
	read  func() (*image, error)
}

var errNoImages = errors.New("the archive lists no images in an index.json or a manifest.json; " +
	"write it with docker save, not docker export")

// fromArchive sends the image of an archive that has a name, or else all its images.
func (p *puller) fromArchive(file, wanted string) error {
	a, err := p.openArchive(file)
	if err != nil {
		return err
	}
	defer a.close()
	listed, err := a.images()
	if err != nil {
		return err
	}
	if wanted != "" {
		listed, err = choose(listed, wanted)
	} else if listed = slices.DeleteFunc(listed, func(l listing) bool { return l.names == nil }); len(listed) == 0 {
		err = errors.New("the archive gives its image no name; add one: terrella pull --archive FILE NAME")
	}
	if err != nil {
		return err
	}
	for _, l := range listed {
		img, err := l.read()
		if err == nil {
			img.Source, img.Names = file, l.names
			err = p.send(img)
		}
		if err != nil && wanted == "" {
			return fmt.Errorf("%s: %w", l.names[0], err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// choose returns the listing of the wanted image. The only image of an archive may be given any name.
func choose(listed []listing, wanted string) ([]listing, error) {
	ref, err := name.ParseReference(wanted)
	if err != nil || len(listed) == 1 {
		return listed, err
	}
	var known []string
	for _, l := range listed {
		if l.is(ref) {
			return []listing{l}, nil
		}
		if known = append(known, l.names...); l.names == nil {
			known = append(known, cmp.Or(l.tag, "an image without a name"))
		}
	}
	return nil, fmt.Errorf("the archive has %s; name one of these, or save the image alone", strings.Join(known, ", "))
}

func (l listing) is(ref name.Reference) bool {
	if _, pinned := ref.(name.Digest); pinned {
		img, err := l.read()
		return err == nil && slices.Contains(append(img.Digests, digestOf(img.Config)), ref.Identifier())
	}
	return l.tag == ref.Identifier() || slices.ContainsFunc(l.names, func(text string) bool {
		other, err := name.ParseReference(text)
		return err == nil && other.Name() == ref.Name()
	})
}

// images lists at least one image. Newer releases of Docker write both formats, and only OCI's keeps the digests.
func (a *archive) images() ([]listing, error) {
	var index document
	var manifest []savedImage
	if err := errors.Join(a.decode("index.json", &index), a.decode("manifest.json", &manifest)); err != nil {
		return nil, err
	}
	listed := a.ociImages(index.Manifests)
	named := slices.ContainsFunc(listed, func(l listing) bool { return l.names != nil })
	if len(listed) == 0 || !named && slices.ContainsFunc(manifest, func(s savedImage) bool { return s.isNamed() }) {
		listed = a.savedImages(manifest)
	}
	if len(listed) == 0 {
		return nil, errNoImages
	}
	return listed, nil
}

// decode reads a JSON file, if the archive has it.
func (a *archive) decode(file string, v any) error {
	b, err := a.find(file)
	if err != nil {
		return nil
	}
	data, err := b.bytes()
	if err != nil {
		return fmt.Errorf("the archive's %s %w", file, err)
	}
	if err := json.Unmarshal(data, v); err != nil {
		return fmt.Errorf("the archive's %s is invalid (%w); save the image again", file, err)
	}
	return nil
}

// ociImages lists the images of an OCI layout. Entries with the same name are one image, for several platforms.
func (a *archive) ociImages(entries []v1.Descriptor) (listed []listing) {
	var order []string
	byName := make(map[string][]v1.Descriptor)
	for _, d := range entries {
		if isAttachment(d) {
			continue
		}
		key := cmp.Or(d.Annotations["io.containerd.image.name"], d.Annotations["org.opencontainers.image.ref.name"])
		if key == "" && d.Platform == nil {
			key = "@" + d.Digest.String()
		}
		if byName[key] == nil {
			order = append(order, key)
		}
		byName[key] = append(byName[key], d)
	}
	for _, key := range order {
		l := listing{read: func() (*image, error) {
			fitting, err := forPlatform(byName[key])
			if err != nil {
				return nil, err
			}
			data, err := a.manifest(fitting[0])
			if err != nil {
				return nil, err
			}
			return resolve(a, data)
		}}
		switch {
		case strings.HasPrefix(key, "@"):
		case strings.ContainsAny(key, ":/"):
			l.names = []string{key}
		default:
			l.tag = key
		}
		listed = append(listed, l)
	}
	return listed
}

func (a *archive) blob(d v1.Descriptor) blob {
	b := a.file(path.Join("blobs", d.Digest.Algorithm, d.Digest.Hex))
	b.digest = d.Digest.String()
	return b
}

func (a *archive) manifest(d v1.Descriptor) ([]byte, error) {
	data, err := a.blob(d).bytes()
	if err != nil {
		return nil, fmt.Errorf("its manifest %w", err)
	}
	return data, nil
}

// A savedImage is an entry in the manifest.json of docker save.
type savedImage struct {
	Config           string
	RepoTags, Layers []string
}

func (s savedImage) isNamed() bool { return len(s.RepoTags) > 0 }

func (a *archive) savedImages(manifest []savedImage) (listed []listing) {
	for _, saved := range manifest {
		l := listing{read: func() (*image, error) {
			var layers []blob
			for _, file := range saved.Layers {
				layers = append(layers, a.file(file)) // the configuration has their digests
			}
			// The configuration's own digest is only in the name of its file.
			config := a.file(saved.Config)
			hex := strings.TrimPrefix(strings.TrimSuffix(path.Base(saved.Config), ".json"), "sha256:")
			if digest, err := v1.NewHash("sha256:" + hex); err == nil {
				config.digest = digest.String()
			}
			return newImage(config, layers, nil)
		}}
		if saved.isNamed() {
			l.names = saved.RepoTags
		}
		listed = append(listed, l)
	}
	return listed
}
