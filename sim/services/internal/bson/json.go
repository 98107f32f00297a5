package bson

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// JSON returns a value as programs usually show it, so that an id or a time reads the same in a document and in a
// response. An ObjectId is a text in hexadecimal, for instance.
func JSON(value any) string {
	text, _ := json.Marshal(plain(value)) // plain returns nothing that JSON lacks
	return string(text)
}

func plain(value any) any {
	switch v := value.(type) {
	case Document:
		fields := make(map[string]any)
		for _, f := range v {
			fields[f.Name] = plain(f.Value)
		}
		return fields
	case []any:
		elements := []any{}
		for _, element := range v {
			elements = append(elements, plain(element))
		}
		return elements
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return fmt.Sprint(v)
		}
		return json.Number(strconv.FormatFloat(v, 'f', -1, 64))
	case time.Time:
		return v.Format(time.RFC3339Nano)
	case Binary:
		return v.text()
	case Opaque:
		return v.text()
	}
	return value
}

func (b Binary) text() string {
	const uuidSize, maxShown = 16, 64
	data := b.Data
	switch {
	case utf8.ValidString(data) && !strings.ContainsFunc(data, isUnprintable): // such as a json.RawMessage
		return data
	case len(data) == uuidSize: // Go's driver gives a uuid.UUID no subtype
		return fmt.Sprintf("%x-%x-%x-%x-%x", data[:4], data[4:6], data[6:8], data[8:10], data[10:])
	case len(data) <= maxShown:
		return fmt.Sprintf("%x", data)
	}
	return fmt.Sprintf("sha256-%x", sha256.Sum256([]byte(data)))
}

func isUnprintable(c rune) bool {
	return c > unicode.MaxASCII && !unicode.IsLetter(c) || c < ' ' && !unicode.IsSpace(c)
}

func (o Opaque) text() string {
	data := []byte(o.Data)
	switch o.Type {
	case typeObjectID:
		return fmt.Sprintf("%x", data)
	case typeTimestamp: // its first half only counts the operations of one second
		return time.Unix(int64(little.Uint32(data[4:])), 0).UTC().Format(time.RFC3339)
	case typeDecimal128:
		return decimal(little.Uint64(data[8:]), little.Uint64(data))
	}
	return fmt.Sprintf("type %d %q", o.Type, data)
}

// decimal returns a Decimal128 of IEEE 754 without an exponent. It leaves out the zeros at the end of the fraction,
// since their number depends on how the value was computed.
func decimal(high, low uint64) string {
	const exponentShift, exponentMask, bias = 49, 1<<14 - 1, 6176
	var sign string
	if high>>63 == 1 {
		sign = "-"
	}
	switch combination := high >> 58 & 0b11111; {
	case combination == 0b11111:
		return "NaN"
	case combination == 0b11110:
		return sign + "Inf"
	case combination>>3 == 0b11: // its significand would be too large, which stands for zero
		return "0"
	}
	significand := new(big.Int).SetUint64(high & (1<<exponentShift - 1))
	significand.Lsh(significand, 64).Or(significand, new(big.Int).SetUint64(low))
	if significand.Sign() == 0 {
		return "0"
	}
	digits, exponent := significand.String(), int(high>>exponentShift&exponentMask)-bias
	if exponent >= 0 {
		return sign + digits + strings.Repeat("0", exponent)
	}
	digits = strings.Repeat("0", max(0, 1-exponent-len(digits))) + digits
	point := len(digits) + exponent
	return sign + strings.TrimSuffix(digits[:point]+"."+strings.TrimRight(digits[point:], "0"), ".")
}
