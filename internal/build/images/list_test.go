package images

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io/fs"
	"slices"
	"testing"
)

func manyFiles(n int) []File {
	files := []File{{Name: ".", Mode: fs.ModeDir | 0o755}}
	for i := range n {
		files = append(files, File{
			Name: fmt.Sprintf("usr/share/doc/package-%d/changelog.gz", i), Mode: 0o644, ModTime: 1.7e18,
			Size: int64(i), Contents: i + 1,
		})
	}
	return files
}

func TestDamagedListsAreRefused(t *testing.T) {
	list := encodeList(manyFiles(2))
	for i := range list {
		damaged := slices.Clone(list)
		damaged[i] ^= 1
		for _, data := range [][]byte{damaged, list[:i]} {
			if _, err := decodeList(data); err == nil {
				t.Errorf("damage at byte %d went unnoticed", i)
			}
		}
	}
}

func FuzzList(f *testing.F) {
	list := encodeList(manyFiles(2))
	f.Add(list[:len(list)-crc32.Size])
	f.Fuzz(func(t *testing.T, data []byte) {
		files, err := decodeList(binary.BigEndian.AppendUint32(slices.Clone(data), crc32.ChecksumIEEE(data)))
		if err != nil {
			return
		}
		if again, err := decodeList(encodeList(files)); err != nil || !slices.Equal(again, files) {
			t.Errorf("%v reads back as %v, %v", files, again, err)
		}
	})
}

func BenchmarkList(b *testing.B) {
	list := encodeList(manyFiles(30_000))
	for b.Loop() {
		if _, err := decodeList(list); err != nil {
			b.Fatal(err)
		}
	}
}
