package images

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// Each image is one entry of the cache, named after its ID, with these files in it.
const (
	configFile  = "config.json" // byte for byte, so that it hashes to the ID
	listFile    = "list"
	contentsDir = "files"
	sumsFile    = "sums"    // a CRC-32 for each file in contentsDir
	digestsDir  = "digests" // an empty file for each digest that names the image
	checkedFile = "checked" // the time of contentsDir when its files were last seen to be complete
)

// imagePrefix has the version of that layout, so that releases with different layouts can share a cache.
const imagePrefix = "v1-"

// Each tag is an entry too. Its one file holds the ID and the digest of the image that it names.
const (
	tagPrefix = "tag-"
	tagFile   = "image"
)

// lockWait is how long a process waits for another one that pulls the same image.
const lockWait = time.Hour

func imageEntry(id string) (cache.Entry, error) {
	return cache.Use(cache.Images, imagePrefix+hexOf(id))
}

func tagName(r reference) string { return tagPrefix + hexOf(digestOf([]byte(r.String())))[:32] }

func (i *Image) file(name string) string { return filepath.Join(i.dir, name) }

// lookUp returns the image of a reference, if the cache has it. Otherwise its error wraps ErrMissing.
func lookUp(r reference) (*Image, error) {
	root, err := cache.Root()
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(root, cache.Images)
	id, digest := idOfDigest(dir, r.digest), r.digest
	if digest == "" {
		text, _ := os.ReadFile(filepath.Join(dir, tagName(r), tagFile))
		id, digest, _ = strings.Cut(strings.TrimSpace(string(text)), " ")
	}
	if !isDigest(id) || !isDigest(digest) {
		return nil, ErrMissing
	}
	image, err := load(id)
	if err != nil {
		return nil, err
	}
	if r.digest == "" {
		if _, err := cache.Use(cache.Images, tagName(r)); err != nil {
			return nil, err
		}
	}
	image.Digest = digest
	return image, nil
}

// idOfDigest returns the ID of the stored image that has a digest, or "".
func idOfDigest(dir, digest string) string {
	if digest == "" {
		return ""
	}
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		id := "sha256:" + strings.TrimPrefix(e.Name(), imagePrefix)
		if !isDigest(id) {
			continue
		}
		if _, err := os.Stat(filepath.Join(dir, e.Name(), digestsDir, hexOf(digest))); err == nil || id == digest {
			return id
		}
	}
	return ""
}

// load reads a stored image, and keeps it in the cache until the process ends. A damaged image counts as missing.
func load(id string) (*Image, error) {
	entry, err := imageEntry(id)
	if err != nil {
		return nil, err
	}
	image := &Image{ID: id, Digest: id, dir: entry.Dir}
	if _, err := os.Stat(entry.Dir); err != nil {
		return nil, ErrMissing
	}
	if err := image.read(); err != nil {
		return nil, fmt.Errorf("%w (a damaged copy is there: %v)", ErrMissing, err)
	}
	return image, nil
}

func (i *Image) read() error {
	data, err := os.ReadFile(i.file(configFile))
	if err != nil {
		return err
	}
	c, err := parseConfiguration(data)
	if err != nil || c.id != i.ID {
		return errors.New("its configuration has changed")
	}
	i.Config = c.Config
	if data, err = os.ReadFile(i.file(listFile)); err != nil {
		return err
	}
	if i.Files, err = decodeList(data); err != nil {
		return err
	}
	return i.checkSizes()
}

// checkSizes checks that the contents of all files are there. That takes a system call for each file, so it is only
// done again after a file was removed, which changes the time of the directory, or after a day.
func (i *Image) checkSizes() error {
	dir, err := os.Stat(i.file(contentsDir))
	if err != nil {
		return err
	}
	stamp := fmt.Sprintln(dir.ModTime().UnixNano(), time.Now().UTC().Format(time.DateOnly))
	if was, _ := os.ReadFile(i.file(checkedFile)); string(was) == stamp {
		return nil
	}
	for _, f := range i.Files {
		if f.Contents > 0 && f.Size > 0 {
			if info, err := os.Stat(i.Path(f)); err != nil || info.Size() != f.Size {
				return fmt.Errorf("the contents of %q are missing or incomplete", "/"+f.Name)
			}
		}
	}
	_ = wholefile.Write(i.file(checkedFile), []byte(stamp)) // a cache that can't be written still serves
	return nil
}

// intact reads the contents of all files, and reports whether they are as they were unpacked.
func (i *Image) intact() bool {
	sums, _ := os.ReadFile(i.file(sumsFile))
	buffer := make([]byte, 256<<10)
	for _, f := range i.Files {
		if f.Contents == 0 || f.Size == 0 {
			continue
		}
		file, err := i.Open(f)
		if err != nil {
			return false
		}
		sum := crc32.NewIEEE()
		_, err = io.CopyBuffer(sum, io.LimitReader(file, f.Size), buffer)
		file.Close()
		end := crc32.Size * f.Contents
		if err != nil || end > len(sums) || binary.BigEndian.Uint32(sums[end-crc32.Size:]) != sum.Sum32() {
			return false
		}
	}
	return true
}

// Open opens the contents of a regular file that is not empty. Unlike opening its Path, it notices a file of the
// wrong size, and then the image counts as missing for later processes.
func (i *Image) Open(f File) (*os.File, error) {
	file, err := os.Open(i.Path(f))
	if err == nil {
		if info, err := file.Stat(); err == nil && info.Size() == f.Size {
			return file, nil
		}
		file.Close()
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	_ = os.Remove(i.file(checkedFile))
	return nil, fmt.Errorf("the cache's copy of %q in the image %.19s is damaged; run terrella pull for it again",
		"/"+f.Name, i.ID)
}

// store unpacks an image into the cache, unless an intact copy is there. It calls nextLayer for each layer, from the
// lowest up, to get it as an uncompressed tar archive.
func store(config []byte, nextLayer func() io.Reader) (image *Image, unpacked bool, err error) {
	c, err := parseConfiguration(config)
	if err != nil {
		return nil, false, err
	}
	entry, err := imageEntry(c.id)
	if err != nil {
		return nil, false, err
	}
	if unlock, err := wholefile.Lock(entry.Dir, lockWait); err == nil { // else two processes unpack the same
		defer unlock()
		entry.RemoveUnfinished()
	}
	if image, err := load(c.id); err == nil && image.intact() {
		return image, false, nil
	}
	temp, err := entry.Temp()
	if err != nil {
		return nil, false, err
	}
	defer os.RemoveAll(temp)
	if err := unpack(temp, c, config, nextLayer); errors.As(err, new(*fs.PathError)) {
		return nil, false, fmt.Errorf("%w; make room for the cache, or move it with XDG_CACHE_HOME", err)
	} else if err != nil {
		return nil, false, err
	}
	// A damaged copy passes on its digests, because failure files may name them.
	_ = os.Rename(filepath.Join(entry.Dir, digestsDir), filepath.Join(temp, digestsDir))
	if err := os.RemoveAll(entry.Dir); err != nil {
		return nil, false, err
	}
	if err := os.Rename(temp, entry.Dir); err != nil {
		return nil, false, err
	}
	defer cache.Trim()
	image, err = load(c.id)
	return image, true, err
}

// unpack fills the directory of a new entry.
func unpack(dir string, c configuration, config []byte, nextLayer func() io.Reader) (err error) {
	l := defaultLimits
	if l.cache, err = cache.ImageLimit(); err != nil {
		return err
	}
	u, err := newUnpacker(dir, l)
	if err != nil {
		return err
	}
	for _, diffID := range c.diffIDs {
		if err := u.apply(nextLayer(), diffID); err != nil {
			return err
		}
	}
	files, sums, err := u.finish()
	list := encodeList(files)
	size := strconv.AppendInt(nil, u.kept+int64(len(config)+len(list)+len(sums)), 10)
	parts := map[string][]byte{configFile: config, listFile: list, sumsFile: sums, cache.SizeFile: size}
	for name, data := range parts {
		err = errors.Join(err, os.WriteFile(u.image.file(name), data, 0o444))
	}
	// With an old time on the directory, checkSizes notices a removal even within the same clock tick.
	return errors.Join(err, os.Chtimes(u.image.file(contentsDir), time.Time{}, time.Now().Add(-time.Minute)))
}

// name records that a reference and some digests mean this image. The first digest becomes the image's Digest, unless
// the reference has one. A reference with a digest moves no tag, as in Docker.
func (i *Image) name(r reference, digests []string) error {
	for _, digest := range digests {
		if err := wholefile.Write(filepath.Join(i.dir, digestsDir, hexOf(digest)), nil); err != nil {
			return err
		}
	}
	if len(digests) > 0 {
		i.Digest = digests[0]
	}
	if r.digest != "" {
		i.Digest = r.digest
		return nil
	}
	entry, err := cache.Use(cache.Images, tagName(r))
	if err != nil {
		return err
	}
	return wholefile.Write(filepath.Join(entry.Dir, tagFile), []byte(i.ID+" "+i.Digest+"\n"))
}

// Add stores an image under a name, from its OCI configuration file and its layers as uncompressed tar archives.
func Add(name string, config []byte, layers ...io.Reader) (*Image, error) {
	r, err := parse(name)
	if err != nil {
		return nil, err
	}
	if c, err := parseConfiguration(config); err == nil && len(c.diffIDs) != len(layers) {
		return nil, fmt.Errorf("the configuration of %s names %d layers, not %d", name, len(c.diffIDs), len(layers))
	}
	next := 0
	image, _, err := store(config, func() io.Reader { next++; return layers[next-1] })
	if err == nil && r.digest != "" {
		err = image.name(r, []string{r.digest})
	} else if err == nil {
		err = image.name(r, nil)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot store the image %s: %w", name, err)
	}
	forget(r)
	return image, nil
}
