package redis

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

type value struct {
	talk.Span
	content talk.Span // where data is
	kind    byte
	null    bool
	data    []byte
	parts   []value
}

// exists reports whether a value was read. The zero value stands for an answer that has not come.
func (v value) exists() bool { return v.kind != 0 }

func (v value) failed() bool { return v.kind == '-' || v.kind == '!' }

type reader struct {
	data   []byte
	server bool
	at     int
}

const deepest = 32

// next returns the byte that comes next, or 0 at the end.
func (r *reader) next() byte {
	if r.at == len(r.data) {
		return 0
	}
	return r.data[r.at]
}

// skip reads a text if it comes next, and reports whether it did.
func (r *reader) skip(text string) bool {
	ok := bytes.HasPrefix(r.data[r.at:], []byte(text))
	if ok {
		r.at += len(text)
	}
	return ok
}

// peek returns the value that comes next, without reading it.
func (r *reader) peek() value {
	ahead := *r
	if v, ok := ahead.value(0); ok {
		return v
	}
	return value{}
}

// value reads a value. After one that does not parse, it reads no more.
func (r *reader) value(depth int) (v value, ok bool) {
	begin := r.at
	if v, ok = r.parse(depth); !ok {
		r.at = len(r.data)
	}
	v.Span = talk.Span{Server: r.server, Begin: begin, End: r.at}
	return v, ok
}

func (r *reader) parse(depth int) (v value, ok bool) {
	line, _, ok := bytes.Cut(r.data[r.at:], []byte("\r\n"))
	if !ok || len(line) == 0 || depth > deepest {
		return v, false
	}
	r.at += len(line) + 2
	if v.kind = line[0]; strings.IndexByte("+-:,#(_", v.kind) >= 0 {
		v.data, v.null = line[1:], v.kind == '_'
		return v, true
	}
	n, err := strconv.Atoi(string(line[1:]))
	if v.null = n == -1; err != nil || n < -1 || n > len(r.data)-r.at {
		return v, false
	}
	switch v.kind {
	case '$', '=', '!':
		if v.null {
			return v, true
		}
		v.content = talk.Span{Server: r.server, Begin: r.at, End: r.at + n}
		v.data, ok = r.data[r.at:r.at+n], bytes.HasPrefix(r.data[r.at+n:], []byte("\r\n"))
		r.at += n + 2
		return v, ok
	case '%', '|':
		n *= 2
	case '*', '~', '>':
	default:
		return v, false
	}
	for range n {
		part, ok := r.value(depth + 1)
		if !ok {
			return v, false
		}
		v.parts = append(v.parts, part)
	}
	if v.kind == '|' { // attributes of the value that follows
		return r.parse(depth + 1)
	}
	return v, true
}

func (v value) String() string {
	switch {
	case v.null:
		return "nil"
	case v.kind == '#':
		return strconv.FormatBool(string(v.data) == "t")
	case v.kind == '=' && len(v.data) >= len("txt:"): // a verbatim string begins with its format
		return talk.Show(v.data[len("txt:"):])
	case v.data != nil:
		return talk.Show(v.data)
	}
	var b strings.Builder
	for i, p := range v.parts {
		if v.kind == '%' && i%2 == 1 {
			b.WriteString(": ")
		} else if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString(p.String())
	}
	return "[" + b.String() + "]"
}
