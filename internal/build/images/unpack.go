package images

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
)

// limits bound what an image may take. All but the last count every layer, even if a later one deletes the files.
type limits struct {
	bytes     int64
	entries   int
	nameBytes int
	cache     int64
}

var defaultLimits = limits{bytes: 8 << 30, entries: 1_000_000, nameBytes: 256 << 20}

// A limitError refuses an image for its size.
type limitError string

func (e limitError) Error() string { return string(e) }

const (
	whiteoutPrefix = ".wh."
	opaqueWhiteout = ".wh..wh..opq"
)

// An unpacker applies layers as the OCI image specification says, and writes the contents of their files.
type unpacker struct {
	*tree
	limits limits
	image  Image // only for its paths
	buffer []byte

	entries, numbers int
	// streamed counts the bytes of the layers, and declared those of their files, which is more if some are sparse.
	streamed, declared int64
	kept               int64
}

func newUnpacker(dir string, l limits) (*unpacker, error) {
	u := &unpacker{limits: l, image: Image{dir: dir}, buffer: make([]byte, 256<<10)}
	u.tree = newTree(func(in *inode) {
		if in.Mode.IsRegular() && in.Size > 0 {
			u.kept -= in.Size
			_ = os.Remove(u.image.Path(in.File)) // at worst it takes up room
		}
	})
	return u, os.Mkdir(u.image.file(contentsDir), 0o755)
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// apply applies the next layer, which is an uncompressed tar archive with the given digest.
func (u *unpacker) apply(layer io.Reader, diffID string) error {
	u.layer++
	hash := sha256.New()
	layer = io.TeeReader(layer, writerFunc(func(p []byte) (int, error) {
		u.streamed += int64(len(p))
		hash.Write(p)
		return len(p), u.checkLimits()
	}))
	err := u.applyEntries(tar.NewReader(layer))
	if errors.As(err, new(limitError)) || errors.As(err, new(*fs.PathError)) {
		return err
	}
	// Damage can make a layer say anything, so the digest is checked before any complaint about an entry.
	if _, err := io.Copy(io.Discard, layer); err != nil {
		return err
	}
	if got := fmt.Sprintf("sha256:%x", hash.Sum(nil)); got != diffID {
		return fmt.Errorf("layer %d is damaged: its contents have the digest %s, but the image's configuration "+
			"says %s; build or save the image again", u.layer, got, diffID)
	}
	if err != nil {
		return fmt.Errorf("layer %d is invalid: %w; build the image again", u.layer, err)
	}
	return nil
}

func (u *unpacker) applyEntries(archive *tar.Reader) error {
	for {
		h, err := archive.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil && !errors.Is(err, tar.ErrInsecurePath) {
			return err
		}
		u.entries++
		if err := u.applyEntry(h, archive); errors.As(err, new(limitError)) {
			return err
		} else if err != nil {
			return fmt.Errorf("cannot unpack %.200q: %w", h.Name, err)
		}
		if err := u.checkLimits(); err != nil {
			return err
		}
	}
}

func (u *unpacker) checkLimits() error {
	const remedy = "; use a smaller image"
	switch l := u.limits; {
	case max(u.streamed, u.declared) > l.bytes:
		return limitError("unpacked, it is larger than the limit of " + Size(l.bytes) + remedy)
	case max(u.entries, u.nodes) > l.entries:
		return limitError("it has more than the limit of " + withCommas(l.entries) + " entries" + remedy)
	case u.nameBytes > l.nameBytes:
		return limitError("the names of its files take more than the limit of " + Size(int64(l.nameBytes)) + remedy)
	case u.kept > l.cache:
		return limitError(fmt.Sprintf("unpacked, it is larger than the cache's limit of %s; raise %s",
			Size(l.cache), cache.LimitVariable))
	}
	return nil
}

// inside returns a name of an archive as a clean path from the image's root.
func inside(name string) (string, error) {
	name = path.Clean(strings.TrimLeft(name, "/"))
	switch {
	case name == ".." || strings.HasPrefix(name, "../"):
		return "", errors.New("it leads out of the image")
	case len(name) >= pathMax:
		return "", errLongName
	}
	return name, nil
}

func (u *unpacker) applyEntry(h *tar.Header, contents io.Reader) error {
	if h.Typeflag == tar.TypeXGlobalHeader {
		return nil
	}
	name, err := inside(h.Name)
	if err != nil {
		return err
	}
	parent, base := path.Split(name)
	if strings.Contains("/"+parent, "/"+whiteoutPrefix) {
		return nil // the bookkeeping of AUFS, in old images
	}
	if hidden, ok := strings.CutPrefix(base, whiteoutPrefix); ok {
		// Without the directory there is nothing to hide.
		if dir, err := u.directory(parent, base == opaqueWhiteout); err == nil && base == opaqueWhiteout {
			u.hideChildren(dir)
		} else if err == nil {
			u.hide(dir, hidden)
		}
		return nil
	}
	in, err := u.inodeOf(h)
	switch {
	case err != nil:
		return err
	case name == "." && !in.Mode.IsDir():
		return errors.New("the root must be a directory")
	case name == ".":
		u.root.File = in.File
		return nil
	}
	dir, err := u.directory(parent, true)
	if err != nil {
		return err
	}
	isNew := in.links == 0
	if _, err := u.put(dir, base, in); err != nil || !isNew || !in.Mode.IsRegular() {
		return err
	}
	return u.write(in, contents)
}

// inodeOf returns a new inode for an entry, or the one that a hard link names.
func (u *unpacker) inodeOf(h *tar.Header) (*inode, error) {
	if h.Uid < 0 || h.Gid < 0 || int64(max(h.Uid, h.Gid)) > math.MaxUint32 {
		return nil, fmt.Errorf("its owner %d:%d is out of range", h.Uid, h.Gid)
	}
	in := new(inode)
	switch h.Typeflag {
	case tar.TypeReg, tar.TypeCont, tar.TypeGNUSparse:
		u.numbers++
		in.Size, in.Contents = min(h.Size, u.limits.bytes+1), u.numbers // so that no sum overflows
	case tar.TypeDir:
		in.Mode = fs.ModeDir
	case tar.TypeFifo:
		in.Mode = fs.ModeNamedPipe
	case tar.TypeChar, tar.TypeBlock:
		in.Mode = fs.ModeDevice
	case tar.TypeSymlink:
		if h.Linkname == "" || len(h.Linkname) >= pathMax {
			return nil, errors.New("the target of the symbolic link is empty or too long")
		}
		in.Mode, in.Target, in.Size = fs.ModeSymlink, strings.Clone(h.Linkname), int64(len(h.Linkname))
	case tar.TypeLink:
		var err error
		// As in Docker, a link's attributes apply to the file. Some tools leave them out.
		if in, err = u.linked(h.Linkname); err != nil || h.Mode == 0 {
			return in, err
		}
	default:
		return nil, fmt.Errorf("it has the unknown type %q", h.Typeflag)
	}
	in.Mode = in.Mode.Type() | h.FileInfo().Mode()&(fs.ModePerm|fs.ModeSetuid|fs.ModeSetgid|fs.ModeSticky)
	if in.Mode.Type() == fs.ModeSymlink {
		in.Mode = fs.ModeSymlink | fs.ModePerm
	}
	in.UID, in.GID, in.ModTime = uint32(h.Uid), uint32(h.Gid), 0
	if year := h.ModTime.Year(); year > 1678 && year < 2262 { // which nanoseconds can express
		in.ModTime = h.ModTime.UnixNano()
	}
	return in, nil
}

// linked returns the target of a hard link, which may be in a lower layer.
func (u *unpacker) linked(target string) (*inode, error) {
	name, err := inside(target)
	if err != nil {
		return nil, fmt.Errorf("it is a hard link to %.200q: %w", target, err)
	}
	parent, base := path.Split(name)
	dir, err := u.directory(parent, false)
	if err != nil || dir.children[base] == nil || dir.children[base].Mode.IsDir() {
		return nil, fmt.Errorf("it is a hard link to %.200q, which is not a file of the image", target)
	}
	return dir.children[base].inode, nil
}

func (u *unpacker) write(in *inode, contents io.Reader) error {
	u.declared += in.Size
	u.kept += in.Size
	if err := u.checkLimits(); err != nil || in.Size == 0 {
		return err
	}
	f, err := os.OpenFile(u.image.Path(in.File), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o444)
	if err != nil {
		return err
	}
	sum := crc32.NewIEEE()
	_, err = io.CopyBuffer(io.MultiWriter(f, sum), contents, u.buffer)
	in.sum = sum.Sum32()
	return errors.Join(err, f.Close())
}

// finish returns the image's files, and the checksums of their contents in the order of their numbers.
func (u *unpacker) finish() (files []File, sums []byte, err error) {
	// Deleted files have left gaps in the numbers. The files with the highest numbers move into them.
	var regular []*inode
	taken := make([]bool, u.numbers+1)
	u.walk(func(_ string, in *inode) {
		if in.Contents > 0 && !taken[in.Contents] {
			taken[in.Contents] = true
			regular = append(regular, in)
		}
	})
	sums = make([]byte, crc32.Size*len(regular))
	gap := 0
	for _, in := range regular {
		if in.Contents > len(regular) {
			gap += 1 + slices.Index(taken[gap+1:], false)
			from := u.image.Path(in.File)
			if in.Contents = gap; in.Size > 0 {
				err = errors.Join(err, os.Rename(from, u.image.Path(in.File)))
			}
		}
		binary.BigEndian.PutUint32(sums[crc32.Size*(in.Contents-1):], in.sum)
	}
	u.walk(func(name string, in *inode) {
		files = append(files, in.File)
		files[len(files)-1].Name = name
	})
	slices.SortFunc(files[1:], func(a, b File) int { return strings.Compare(a.Name, b.Name) })
	return files, sums, err
}

// Size formats a number of bytes for people, such as "8 GiB" or "41.5 MiB".
func Size(bytes int64) string {
	n, units := float64(bytes), []string{"bytes", "KiB", "MiB", "GiB"}
	for ; n >= 1024 && len(units) > 1; units = units[1:] {
		n /= 1024
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", n), ".0") + " " + units[0]
}

func withCommas(n int) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", withCommas(n/1000), n%1000)
}
