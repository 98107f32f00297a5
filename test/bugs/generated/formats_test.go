package generated

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	mathrand "math/rand/v2"
	"strings"
	"time"
)

const day = 24 * time.Hour

// An id is a string or an int64, depending on the idFormat.
type id any

type idFormat string

const (
	randomText idFormat = "random text"
	uuids      idFormat = "UUIDs"
	counters   idFormat = "counters"

	smallLetters idFormat = "8 small letters"
	mixedLetters idFormat = "6 letters"
	shortHex     idFormat = "4 hexadecimal digits"
	shortNumbers idFormat = "random numbers of 4 digits"
)

// drawShort returns an id in one of the formats whose ids may collide, or nil for any other format.
func (f idFormat) drawShort() id {
	const small = "abcdefghijklmnopqrstuvwxyz"
	switch f {
	case smallLetters:
		return drawText(small, 8)
	case mixedLetters:
		return drawText(small+strings.ToUpper(small), 6)
	case shortHex:
		return drawText("0123456789abcdef", 4)
	case shortNumbers:
		return 1000 + mathrand.Int64N(9000)
	}
	return nil
}

func drawText(alphabet string, length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = alphabet[mathrand.IntN(len(alphabet))]
	}
	return string(text)
}

func newUUID() string {
	var b [16]byte
	rand.Read(b[:])
	b[6] = b[6]&0x0f | 0x40 // version 4
	b[8] = b[8]&0x3f | 0x80 // the variant of RFC 9562
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

type timeFormat string

const (
	rfc3339     timeFormat = "RFC 3339"
	unixSeconds timeFormat = "Unix seconds"
	unixMillis  timeFormat = "Unix milliseconds"
	dates       timeFormat = "dates"
)

// A timestamp is the value of a column that holds a time.
type timestamp struct {
	time   time.Time
	format timeFormat
}

// stamp returns t with the precision of the format.
func (f timeFormat) stamp(t time.Time) *timestamp {
	switch f {
	case unixSeconds:
		t = t.Truncate(time.Second)
	case unixMillis:
		t = t.Truncate(time.Millisecond)
	case dates:
		t = t.Truncate(day)
	}
	return &timestamp{time: t.UTC(), format: f}
}

// precise returns the format of the columns for which a date is too coarse, such as the end of a lease.
func (f timeFormat) precise() timeFormat {
	if f == dates {
		return rfc3339
	}
	return f
}

func (t *timestamp) add(d time.Duration) *timestamp { return t.format.stamp(t.time.Add(d)) }

func (t *timestamp) hasPassed() bool { return !t.time.After(time.Now()) }

func (t *timestamp) MarshalJSON() ([]byte, error) {
	switch t.format {
	case unixSeconds:
		return json.Marshal(t.time.Unix())
	case unixMillis:
		return json.Marshal(t.time.UnixMilli())
	case dates:
		return json.Marshal(t.time.Format(time.DateOnly))
	}
	return json.Marshal(t.time)
}
