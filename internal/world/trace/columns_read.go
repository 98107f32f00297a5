package trace

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// A .trace file in columns begins with a line of columnsMagic and its version. Then comes what
// [Run.Columns] writes, up to the column of places. Nothing writes such files any more.
const (
	columnsMagic   = "terrella trace "
	columnsVersion = 1
	storedColumns  = colPlace
)

// skipColumnsLine reads the first line of a file in columns, and checks its version.
func skipColumnsLine(from *bufio.Reader) error {
	line, _ := from.ReadSlice('\n')
	version, err := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(string(line), columnsMagic)))
	if err != nil || version < 1 {
		return fmt.Errorf("the file is cut off or damaged: it begins with %.40q", line)
	}
	return outside.CheckVersion("trace", version, columnsVersion)
}

var errShort = errors.New("the file is damaged: a column ends too early")

// A few bytes of columns make an event. So events, attributes, texts and attachments count against
// the limit of a file, with about a quarter of the memory that they take.
const (
	eventCost = 32
	entryCost = 8
)

// readColumns reads the unpacked part of a file in columns.
func readColumns(from *unpacked) (*Run, error) {
	data, err := outside.ReadAll(from, math.MaxInt64-1)
	if err != nil {
		return nil, fmt.Errorf("the file is cut off or damaged: %w", err)
	}
	if len(data) < 4 || uint64(len(data)-4) < uint64(binary.LittleEndian.Uint32(data)) {
		return nil, errShort
	}
	size := binary.LittleEndian.Uint32(data)
	var h header
	if err := json.Unmarshal(data[4:4+size], &h); err != nil {
		return nil, fmt.Errorf("the file is damaged: its header: %w", err)
	}
	data = data[4+size:]
	d := decoder{header: &h, limit: from}
	if len(h.Columns) != storedColumns {
		return nil, fmt.Errorf("the file is damaged: it has %d columns, not %d", len(h.Columns), storedColumns)
	}
	for i, col := range h.Columns {
		if col.Name != columnNames[i] || col.Bytes < 0 || col.Bytes > len(data) {
			return nil, fmt.Errorf("the file is damaged: column %d is %q of %d bytes", i, col.Name, col.Bytes)
		}
		d.columns[i] = data[:col.Bytes]
		data = data[col.Bytes:]
	}
	if h.Events < 0 || h.Events > len(d.columns[colKind]) {
		return nil, errShort
	}
	if err := from.take(eventCost * h.Events); err != nil {
		return nil, err
	}
	return d.run()
}

// A decoder takes the columns of a file apart.
type decoder struct {
	header  *header
	columns [storedColumns][]byte
	strings []string
	limit   *unpacked
	err     error
}

func (d *decoder) take(cost int) {
	if err := d.limit.take(cost); err != nil {
		d.err = err
	}
}

func (d *decoder) number(col int) uint64 {
	n, size := binary.Uvarint(d.columns[col])
	if size <= 0 {
		d.err = errShort
		return 0
	}
	d.columns[col] = d.columns[col][size:]
	return n
}

func (d *decoder) signed(col int) int64 {
	n := d.number(col)
	return int64(n>>1) ^ -int64(n&1)
}

func (d *decoder) bytes(col int, n uint64) []byte {
	if n > uint64(len(d.columns[col])) {
		d.err = errShort
		return nil
	}
	b := d.columns[col][:n:n]
	d.columns[col] = d.columns[col][n:]
	return b
}

func (d *decoder) text(id uint64) string {
	if id >= uint64(len(d.strings)) {
		d.err = errShort
		return ""
	}
	return d.strings[id]
}

func (d *decoder) run() (*Run, error) {
	for len(d.columns[colStrings]) > 0 && d.err == nil {
		d.strings = append(d.strings, string(d.bytes(colStrings, d.number(colStrings))))
		d.take(entryCost)
	}
	if d.err != nil {
		return nil, d.err
	}
	kinds := make([]Kind, len(d.header.Kinds))
	for i, name := range d.header.Kinds {
		k, ok := ParseKind(name)
		if !ok {
			return nil, fmt.Errorf("the file is damaged: it has events of the unknown kind %q", name)
		}
		kinds[i] = k
	}
	r := &Run{Meta: d.header.Meta, Events: make([]Event, 0, d.header.Events)}
	serials := make(map[uint64]uint64)
	nodes := make(map[uint64]*lastOnNode)
	var step, at int64
	for i := range d.header.Events {
		kind := d.number(colKind)
		if kind >= uint64(len(kinds)) {
			return nil, fmt.Errorf("the file is damaged: event %d is of kind %d", i, kind)
		}
		step += d.signed(colStep)
		at += d.signed(colAt)
		node := d.number(colNode)
		last := nodes[node]
		if last == nil {
			last = new(lastOnNode)
			nodes[node] = last
		}
		last.incarnation += d.signed(colIncarnation)
		last.goroutine += d.signed(colGoroutine)
		last.skew += d.signed(colSkew)
		e := Event{
			Number: d.header.First + uint64(i), Step: uint64(step), At: time.Duration(at),
			Node: d.text(node), Incarnation: int(last.incarnation), Skew: time.Duration(last.skew),
			Goroutine: uint64(last.goroutine), Kind: kinds[kind], Cause: None,
		}
		if back := d.number(colCause); back > 0 {
			e.Cause = e.Number - (back - 1)
		}
		if subject := d.number(colSubject); subject > 0 {
			e.Subject = d.subject(subject-1, serials)
		} else if cause := r.At(e.Cause); cause != nil {
			e.Subject = cause.Subject
		} else {
			d.err = errShort
		}
		d.detail(&e)
		d.take(entryCost * len(e.Detail))
		if d.err != nil {
			return nil, d.err
		}
		r.Events = append(r.Events, e)
	}
	event := uint64(0)
	for range d.header.Attachments {
		next := event + d.number(colAttached)
		if next < event {
			return nil, errors.New("the file is damaged: its attachments are out of order")
		}
		event = next
		d.take(2 * entryCost)
		key := d.text(d.number(colAttached))
		r.Attachments = append(r.Attachments, Attachment{event, key, d.bytes(colData, d.number(colAttached))})
		if d.err != nil {
			return nil, d.err
		}
	}
	r.sortAttachments()
	return r, r.check()
}

func (d *decoder) subject(text uint64, serials map[uint64]uint64) string {
	s := d.text(text)
	n := d.number(colSerial)
	if n == 0 {
		return s
	}
	n--
	d.take(len(s))
	serials[text] += uint64(int64(n>>1)^-int64(n&1)) + 1
	return s + "/" + strconv.FormatUint(serials[text], 10)
}

func (d *decoder) detail(e *Event) {
	shape := d.number(colShape)
	if shape >= uint64(len(d.header.Shapes)) {
		d.err = errShort
		return
	}
	for _, key := range d.header.Shapes[shape] {
		switch {
		case key == "":
			d.err = errShort
			return
		case key[0] == '=':
			e.Detail = append(e.Detail, Text(key[1:], d.text(d.number(colValue))))
		default:
			e.Detail = append(e.Detail, Number(key[1:], d.signed(colValue)))
		}
	}
}
