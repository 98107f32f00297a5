package bson

import (
	"bytes"
	"encoding/json"
	"math"
	"testing"
	"time"
)

func decimalOf(high, low uint64) Opaque {
	return Opaque{typeDecimal128, string(little.AppendUint64(little.AppendUint64(nil, low), high))}
}

var samples = []struct {
	value any
	want  string
}{
	{nil, `null`},
	{true, `true`},
	{int32(-1), `-1`},
	{int64(math.MaxInt64), `9223372036854775807`},
	{2e6, `2000000`},
	{math.NaN(), `"NaN"`},
	{"é\x00", `"é\u0000"`},
	{time.UnixMilli(1500).UTC(), `"1970-01-01T00:00:01.5Z"`},
	{New("b", []any{int32(1), New()}, "a", []any{}), `{"a":[],"b":[1,{}]}`},
	{Binary{Data: `{"a": 1}`}, `"{\"a\": 1}"`},
	{Binary{Subtype: 4, Data: "\x00123456789abcde\xff"}, `"00313233-3435-3637-3839-6162636465ff"`},
	{Binary{Data: "\xff"}, `"ff"`},
	{Opaque{typeObjectID, "0123456789ab"}, `"303132333435363738396162"`},
	{Opaque{typeTimestamp, "\x07\x00\x00\x00\x3c\x00\x00\x00"}, `"1970-01-01T00:01:00Z"`},
	{Opaque{typeRegex, "a\x00i\x00"}, `"type 11 \"a\\x00i\\x00\""`},
	{Opaque{typeMinKey, ""}, `"type 255 \"\""`},
	{decimalOf(0x3040<<48, 100), `"100"`},
	{decimalOf(0x3044<<48, 12), `"1200"`},
	{decimalOf(0xb03c<<48, 1250), `"-12.5"`},
	{decimalOf(0x303c<<48, 1000), `"10"`},
	{decimalOf(0x303a<<48, 5), `"0.005"`},
	{decimalOf(0x3040<<48|1, 0), `"18446744073709551616"`},
	{decimalOf(0xf8<<56, 0), `"-Inf"`},
}

func TestValuesAsJSON(t *testing.T) {
	for _, s := range samples {
		d, err := Parse(New("value", s.value, "next", "field").Append(nil))
		if got := JSON(Get[any](d, "value")); err != nil || got != s.want || Get[string](d, "next") != "field" {
			t.Errorf("%#v is %s (%v); want %s", s.value, got, err, s.want)
		}
	}
}

func TestEncoding(t *testing.T) {
	const want = "\x13\x00\x00\x00\x02cart\x00\x04\x00\x00\x00mug\x00\x00"
	if got := string(New("cart", "mug").Append(nil)); got != want {
		t.Errorf("the document is %q; want %q", got, want)
	}
	for size := range len(want) {
		if d, err := Parse([]byte(want[:size])); err == nil {
			t.Errorf("its first %d bytes are the document %v", size, d)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range samples {
		f.Add(New("value", s.value).Append(nil))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		d, err := Parse(data)
		if err != nil {
			return
		}
		if text := JSON(d); !json.Valid([]byte(text)) {
			t.Errorf("%q is no JSON", text)
		}
		encoded := d.Append(nil)
		if again, err := Parse(encoded); err != nil || !bytes.Equal(again.Append(nil), encoded) {
			t.Errorf("%v has become %v (%v)", d, again, err)
		}
	})
}
