package images

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// layerOf returns a layer with these entries: "dir/", "file", "file=text", "symlink->target", "hardlink=>target",
// "pipe|" and "device#".
func layerOf(entries string) []byte {
	var layer bytes.Buffer
	w := tar.NewWriter(&layer)
	for entry := range strings.FieldsSeq(entries) {
		h, text := &tar.Header{Mode: 0o644, Typeflag: tar.TypeReg}, ""
		var ok bool
		if h.Name, h.Linkname, ok = strings.Cut(entry, "->"); ok {
			h.Typeflag = tar.TypeSymlink
		} else if h.Name, h.Linkname, ok = strings.Cut(entry, "=>"); ok {
			h.Typeflag = tar.TypeLink
		} else if h.Name, ok = strings.CutSuffix(entry, "|"); ok {
			h.Typeflag = tar.TypeFifo
		} else if h.Name, ok = strings.CutSuffix(entry, "#"); ok {
			h.Typeflag = tar.TypeChar
		} else if h.Name, text, _ = strings.Cut(entry, "="); strings.HasSuffix(entry, "/") {
			h.Typeflag = tar.TypeDir
		}
		h.Size = int64(len(text))
		if w.WriteHeader(h) == nil {
			w.Write([]byte(text))
		}
	}
	w.Close()
	return layer.Bytes()
}

var smallLimits = limits{bytes: 64 << 10, entries: 1000, nameBytes: 1 << 20, cache: 4 << 10}

// unpacked applies layers, and checks what holds for every image.
func unpacked(t *testing.T, l limits, layers ...[]byte) (*Image, error) {
	t.Helper()
	u, err := newUnpacker(t.TempDir(), l)
	if err != nil {
		t.Fatal(err)
	}
	for _, layer := range layers {
		if err := u.apply(bytes.NewReader(layer), digestOf(layer)); err != nil {
			return nil, err
		}
	}
	image := &u.image
	var sums []byte
	if image.Files, sums, err = u.finish(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(image.file(sumsFile), sums, 0o644); err != nil || !image.intact() {
		t.Errorf("the contents differ from their checksums (%v)", err)
	}
	dirs, sizes, filled := map[string]bool{"": true}, make(map[int]int64), make(map[int]bool)
	for _, f := range image.Files[1:] {
		i := strings.LastIndex(f.Name, "/") + 1
		if base := f.Name[i:]; !dirs[f.Name[:i]] || base == "" || base == "." || base == ".." {
			t.Errorf("%q is not in a directory of the image", f.Name)
		}
		dirs[f.Name+"/"] = f.Mode.IsDir()
		if f.Mode.IsRegular() {
			if sizes[f.Contents] = f.Size; f.Size > 0 {
				filled[f.Contents] = true
			}
		}
	}
	var total int64
	for number := range len(sizes) {
		size, ok := sizes[number+1]
		if total += size; !ok {
			t.Errorf("no file has the number %d", number+1)
		}
	}
	if real, _ := os.ReadDir(image.file(contentsDir)); len(real) != len(filled) || total != u.kept {
		t.Errorf("%d files of %d bytes are kept, want %d of %d", len(real), u.kept, len(filled), total)
	}
	if again, err := decodeList(encodeList(image.Files)); err != nil || !slices.Equal(again, image.Files) {
		t.Errorf("the list reads back as %v, %v", again, err)
	}
	return image, nil
}

func layersOf(text string) (layers [][]byte) {
	for entries := range strings.SplitSeq(text, ";") {
		layers = append(layers, layerOf(entries))
	}
	return layers
}

// describe lists an image in the notation of layerOf.
func describe(image *Image) string {
	var entries []string
	first := make(map[int]string)
	for _, f := range image.Files[1:] {
		switch {
		case f.Mode.IsDir():
			entries = append(entries, f.Name+"/")
		case f.Mode&fs.ModeNamedPipe != 0:
			entries = append(entries, f.Name+"|")
		case f.Target != "":
			entries = append(entries, f.Name+"->"+f.Target)
		case first[f.Contents] != "":
			entries = append(entries, f.Name+"=>"+first[f.Contents])
		default:
			first[f.Contents] = f.Name
			text, _ := os.ReadFile(image.Path(f))
			entries = append(entries, strings.TrimSuffix(f.Name+"="+string(text), "="))
		}
	}
	return strings.Join(entries, " ")
}

// changesets have semicolons between their layers. They want a list of files, or a part of an error after "!".
var changesets = []struct{ name, layers, want string }{
	{"forms of names", "./ ./a/ /a/b=1 a/../c -d a//e", "-d a/ a/b=1 a/e c"},
	{"implicit parents", "a/b/c=1", "a/ a/b/ a/b/c=1"},
	{"replaced contents", "a=1 b=2 c=3; a=4", "a=4 b=2 c=3"},
	{"directory over directory", "a/b=1; a/", "a/ a/b=1"},
	{"file over directory", "a/b=1; a=2 a/.wh.b", "a=2"},
	{"directory over file", "a=1 b=2; a/ b/c", "a/ b/ b/c"},
	{"directory over link", "a/b l->a; l/ l/c", "a/ a/b l/ l/c"},
	{"file over link", "a=1 l->a; l=2", "a=1 l=2"},
	{"whiteouts", "a=1 b/c=2 d; .wh.a .wh.b .wh.none none/.wh.x", "d"},
	{"whiteout of a link", "a/b l->a; .wh.l", "a/ a/b"},
	{"whiteout in its own layer", "a=1 d/old; a=2 .wh.a d/new .wh.d", "a=2 d/ d/new"},
	{"whiteouts of no name", "a/b; a/.wh. a/.wh.. a/.wh...", "a/ a/b"},
	{"back after a whiteout", "a/b; .wh.a; a/c", "a/ a/c"},
	{"opaque first", "a/b/c/bar=1 x; a/ a/.wh..wh..opq a/b/ a/b/c/ a/b/c/foo", "a/ a/b/ a/b/c/ a/b/c/foo x"},
	{"opaque last", "a/b/c/bar=1 x; a/ a/b/ a/b/c/ a/b/c/foo a/.wh..wh..opq", "a/ a/b/ a/b/c/ a/b/c/foo x"},
	{"opaque root", "a/b=1; c .wh..wh..opq", "c"},
	{"AUFS", ".wh..wh.aufs .wh..wh.plnk/ .wh..wh.plnk/1=1", ""},
	{"hard links", "a=1 b=>a; c=>/b", "a=1 b=>a c=>a"},
	{"hard link outlives its target", "a=1 b=>a c=2 d=>c; .wh.a c=3", "b=1 c=3 d=2"},
	{"hard link to itself", "a=1; a=>a", "a=1"},
	{"hard link over its directory", "a/b=1; a=>a/b", "a=1"},
	{"hard link to a link", "l->x m=>l", "l->x m->x"},
	{"hard link through a link", "usr/bin/a=1 bin->usr/bin; b=>bin/a", "b=1 bin->usr/bin usr/ usr/bin/ usr/bin/a=>b"},
	{"through a link", "u/l/old l->u/l; l/new l/.wh.old", "l->u/l u/ u/l/ u/l/new"},
	{"through an absolute link", "a/l->/b; a/l/c=1", "a/ a/l->/b b/ b/c=1"},
	{"through a link above the root", "l->../../x l/y=1", "l->../../x x/ x/y=1"},
	{"devices and pipes", "dev/null# dev/zero=>dev/null p|", "dev/ p|"},

	{"name above the root", "a/../../b", "!leads out of the image"},
	{"hard link above the root", "a=>../b", "!leads out of the image"},
	{"hard link to nothing", "a=>/b", "!not a file of the image"},
	{"hard link to a directory", "a/ b=>a", "!not a file of the image"},
	{"loop", "a->b b->a a/c", "!loop of symbolic links"},
	{"below a file", "a a/b", "!not a directory"},
	{"root as a file", ".", "!root must be a directory"},
	{"long name", strings.Repeat("n", 256), "!too long"},
	{"too many entries", strings.Repeat("a/", 1001), "!limit of 1,000 entries"},
	{"too large", strings.Repeat("a="+strings.Repeat("x", 4000)+";", 20), "!limit of 64 KiB"},
	{"too large for the cache", "a=" + strings.Repeat("x", 5000), "!cache's limit of 4 KiB"},
}

func TestChangesets(t *testing.T) {
	for _, test := range changesets {
		t.Run(test.name, func(t *testing.T) {
			image, err := unpacked(t, smallLimits, layersOf(test.layers)...)
			if want, fails := strings.CutPrefix(test.want, "!"); fails || err != nil {
				if !fails || !strings.Contains(fmt.Sprint(err), want) {
					t.Errorf("got the error %v, want %s", err, want)
				}
			} else if got := describe(image); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func headersOf(headers ...tar.Header) []byte {
	var layer bytes.Buffer
	w := tar.NewWriter(&layer)
	for _, h := range headers {
		w.WriteHeader(&h)
	}
	w.Close()
	return layer.Bytes()
}

func TestAttributes(t *testing.T) {
	when := time.Unix(1_700_000_000, 123)
	image, err := unpacked(t, smallLimits, layerOf("tmp/ var/lib/"), headersOf(
		tar.Header{Name: "./", Mode: 0o711},
		tar.Header{Name: "tmp/", Mode: 0o1777, Gid: 3},
		tar.Header{Name: "su", Mode: 0o106755, Uid: 70, Gid: 1 << 30, ModTime: when, Format: tar.FormatPAX},
		tar.Header{Name: "var/lib/l", Typeflag: tar.TypeSymlink, Linkname: "../x", Uid: 5},
		tar.Header{Name: "z", Typeflag: tar.TypeLink, Linkname: "su"},
	))
	if err != nil {
		t.Fatal(err)
	}
	const setID = fs.ModeSetuid | fs.ModeSetgid
	want := []File{
		{Name: ".", Mode: fs.ModeDir | 0o711},
		{Name: "su", Mode: setID | 0o755, UID: 70, GID: 1 << 30, ModTime: when.UnixNano(), Contents: 1},
		{Name: "tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777, GID: 3},
		{Name: "var", Mode: fs.ModeDir | 0o755},
		{Name: "var/lib", Mode: fs.ModeDir | 0o644},
		{Name: "var/lib/l", Mode: fs.ModeSymlink | 0o777, UID: 5, Size: 4, Target: "../x"},
		{Name: "z", Mode: setID | 0o755, UID: 70, GID: 1 << 30, ModTime: when.UnixNano(), Contents: 1},
	}
	if !slices.Equal(image.Files, want) {
		t.Errorf("got  %v\nwant %v", image.Files, want)
	}
}

func TestHugeFileIsRefusedByItsHeader(t *testing.T) {
	_, err := unpacked(t, defaultLimits, headersOf(tar.Header{Name: "huge", Size: 1 << 62}))
	if !strings.Contains(fmt.Sprint(err), "limit of 8 GiB") {
		t.Errorf("got the error %v", err)
	}
}

func FuzzChangesets(f *testing.F) {
	for _, test := range changesets {
		if len(test.layers) < 200 {
			f.Add(test.layers)
		}
	}
	f.Fuzz(func(t *testing.T, layers string) { _, _ = unpacked(t, smallLimits, layersOf(layers)...) })
}
