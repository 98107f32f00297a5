package mysql

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// These are the types of values, without the prefix MYSQL_TYPE.
const (
	typeDecimal    = 0
	typeTiny       = 1
	typeShort      = 2
	typeLong       = 3
	typeFloat      = 4
	typeDouble     = 5
	typeNull       = 6
	typeTimestamp  = 7
	typeLongLong   = 8
	typeInt24      = 9
	typeDate       = 10
	typeTime       = 11
	typeDateTime   = 12
	typeYear       = 13
	typeVarchar    = 15
	typeBit        = 16
	typeVector     = 242 // this and all after it are sent as strings
	typeNewDecimal = 246
)

const (
	unsignedFlag = 0x20 // among the flags of a column
	nullInText   = 0xfb // stands for NULL in a row of text
)

var integerSizes = map[byte]uint64{typeTiny: 1, typeShort: 2, typeYear: 2, typeLong: 4, typeInt24: 4, typeLongLong: 8}

// A column is that of a result, or a parameter.
type column struct {
	name     string
	kind     byte
	unsigned bool
}

// A value is an argument or a part of a row.
type value struct {
	text   string
	quoted bool // when it stands in a statement
}

var null = value{text: "NULL"}

func isSet(bitmap []byte, i int) bool { return i/8 < len(bitmap) && bitmap[i/8]>>(i%8)&1 != 0 }

// row reads a row, and returns it as "id=order-18, amount=3".
func (p *packet) row(columns []column, binary bool) string {
	const reserved = 2 // bits at the beginning of the bitmap
	var nulls []byte
	if binary {
		if p.Little(1) != 0 {
			p.Fail()
		}
		nulls = p.Bytes(uint64(len(columns)+reserved+7) / 8)
	}
	parts := make([]string, len(columns))
	for i, c := range columns {
		v := null
		switch {
		case !binary && p.begins(nullInText):
			p.Bytes(1)
		case !binary:
			v.text = talk.Show(p.text())
		case !isSet(nulls, i+reserved):
			v = p.value(c)
		}
		parts[i] = c.name + "=" + v.text
	}
	return strings.Join(parts, ", ")
}

// value reads a binary value.
func (p *packet) value(c column) value {
	switch size := integerSizes[c.kind]; {
	case size > 0 && c.unsigned:
		return value{text: strconv.FormatUint(p.Little(size), 10)}
	case size > 0:
		unused := 64 - 8*size
		return value{text: strconv.FormatInt(int64(p.Little(size)<<unused)>>unused, 10)}
	case c.kind == typeFloat:
		return value{text: fmt.Sprint(math.Float32frombits(uint32(p.Little(4))))}
	case c.kind == typeDouble:
		return value{text: strconv.FormatFloat(math.Float64frombits(p.Little(8)), 'f', -1, 64)}
	case c.kind == typeDate, c.kind == typeDateTime, c.kind == typeTimestamp, c.kind == typeTime:
		return value{moment(c.kind, p.text()), true}
	case c.kind == typeDecimal, c.kind == typeNewDecimal:
		return value{text: talk.Show(p.text())}
	case c.kind == typeVarchar, c.kind == typeBit, c.kind >= typeVector:
		return value{talk.Show(p.text()), true}
	case c.kind != typeNull:
		p.Fail()
	}
	return null
}

// moment shows a date or a time. The sender leaves out the last parts if they are zero, as a Reader returns them.
func moment(kind byte, data []byte) (text string) {
	r, hours := talk.Reader{Rest: data}, uint64(0)
	if kind == typeTime {
		if r.Little(1) != 0 {
			text = "-"
		}
		hours = 24 * r.Little(4)
	} else {
		text = fmt.Sprintf("%04d-%02d-%02d ", r.Little(2), r.Little(1), r.Little(1))
	}
	if kind == typeDate {
		return strings.TrimSpace(text)
	}
	text += fmt.Sprintf("%02d:%02d:%02d", hours+r.Little(1), r.Little(1), r.Little(1))
	if micros := r.Little(4); micros != 0 {
		text += fmt.Sprintf(".%06d", micros)
	}
	return text
}

// arguments reads what follows the id in COM_STMT_EXECUTE. With attributes, named values may follow the arguments.
func (st *statement) arguments(p *packet, attributes bool) []value {
	defer clear(st.long)
	p.Bytes(5) // the kind of cursor, and a count that is always 1
	count := st.parameters
	if attributes && count > 0 {
		count = p.number()
	}
	all := st.bind(p, count, attributes)
	return all[:min(uint64(len(all)), st.parameters)]
}

// bind reads so many values. Their types are those of the last time, unless the client sends them again.
func (st *statement) bind(p *packet, count uint64, named bool) (all []value) {
	if count == 0 {
		return nil
	}
	nulls := p.Bytes((count-1)/8 + 1)
	if p.Little(1) != 0 {
		st.types = nil
		for i := uint64(0); i < count && !p.Bad; i++ {
			st.types = append(st.types, column{kind: byte(p.Little(1)), unsigned: p.Little(1)&0x80 != 0})
			if named {
				p.text()
			}
		}
	}
	if uint64(len(st.types)) != count {
		p.Fail()
		return nil
	}
	for i, c := range st.types {
		if data, ok := st.long[uint64(i)]; ok {
			all = append(all, value{talk.Show(data), true})
		} else if isSet(nulls, i) {
			all = append(all, null)
		} else {
			all = append(all, p.value(c))
		}
	}
	return all
}
