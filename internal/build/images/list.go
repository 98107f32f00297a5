package images

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io/fs"
	"strings"
)

// listHeader begins the list of an image's files, and holds the version of its format. The number of files follows,
// then the fields of each file as varints and strings with a length in front, and last a CRC-32 of all that.
// Each test process reads the list, and JSON would take too long for tens of thousands of files.
const listHeader = "terrella image 1\n"

var errList = errors.New("its list of files is damaged")

func encodeList(files []File) []byte {
	data := binary.AppendVarint([]byte(listHeader), int64(len(files)))
	for _, f := range files {
		for _, n := range []int64{int64(f.Mode), int64(f.UID), int64(f.GID), f.ModTime, f.Size, int64(f.Contents)} {
			data = binary.AppendVarint(data, n)
		}
		for _, text := range []string{f.Name, f.Target} {
			data = append(binary.AppendVarint(data, int64(len(text))), text...)
		}
	}
	return binary.BigEndian.AppendUint32(data, crc32.ChecksumIEEE(data))
}

func decodeList(data []byte) ([]File, error) {
	end := len(data) - crc32.Size
	if end < len(listHeader) || binary.BigEndian.Uint32(data[end:]) != crc32.ChecksumIEEE(data[:end]) {
		return nil, errList
	}
	r := listReader{data: data[:end], text: string(data[:end]), at: len(listHeader)}
	const fields = 8 // each takes at least a byte
	count := r.number()
	if !strings.HasPrefix(r.text, listHeader) || count < 1 || count > int64(end/fields) {
		return nil, errList
	}
	files := make([]File, count)
	for i := range files {
		f := &files[i]
		f.Mode, f.UID, f.GID = fs.FileMode(r.number()), uint32(r.number()), uint32(r.number())
		f.ModTime, f.Size, f.Contents = r.number(), r.number(), int(r.number())
		f.Name, f.Target = r.string(), r.string()
		if f.Size < 0 || f.Contents < 0 || f.Contents > len(files) || f.Mode.IsRegular() != (f.Contents > 0) {
			return nil, errList
		}
	}
	if r.failed || r.at != end || files[0].Name != "." {
		return nil, errList
	}
	return files, nil
}

// A listReader has the list twice, so that all names can be parts of one string.
type listReader struct {
	data   []byte
	text   string
	at     int
	failed bool
}

func (r *listReader) number() int64 {
	n, size := binary.Varint(r.data[r.at:])
	if size <= 0 {
		r.failed = true
		return 0
	}
	r.at += size
	return n
}

func (r *listReader) string() string {
	n := r.number()
	if n < 0 || n > int64(len(r.text)-r.at) {
		r.failed = true
		return ""
	}
	r.at += int(n)
	return r.text[r.at-int(n) : r.at]
}
