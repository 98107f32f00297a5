package faults

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// units says how amounts are written: what stands after the number, and an example.
var units = [...]struct{ suffix, example string }{
	Factor: {"x", "10x"}, Ratio: {"%", "20%"}, Span: {"", "200ms"}, Rate: {"ppm", "+200ppm"},
	Bytes: {"/s", "64KB/s"}, Packet: {"", "1200B"}, Version: {"", "v2"},
}

var sizes = []struct {
	bytes int64
	name  string
}{{1_000_000_000, "GB"}, {1_000_000, "MB"}, {1000, "KB"}, {1, "B"}}

// Range says how much an amount may be.
func (a Amount) Range() string {
	switch a.Unit {
	case None, Version:
		return ""
	case Span:
		if a.Least < 0 {
			return "at most " + years(a.Most) + " either way"
		}
		if a.Most < year {
			return "at most " + time.Duration(a.Most).String()
		}
		return "at most " + years(a.Most)
	}
	return a.text(a.Least) + " to " + a.text(a.Most)
}

// years returns a time that is a whole number of years.
func years(nanoseconds int64) string {
	if n := nanoseconds / year; n > 1 {
		return strconv.FormatInt(n, 10) + " years"
	}
	return "a year"
}

func (a Amount) text(n int64) string {
	text := ""
	switch a.Unit {
	case Factor:
		text = strconv.FormatInt(n, 10)
	case Ratio:
		text = strconv.FormatFloat(float64(n)/100, 'f', -1, 64)
	case Span:
		text = time.Duration(n).String()
	case Rate:
		text = fmt.Sprintf("%+d", n)
	case Bytes, Packet:
		for _, u := range sizes {
			if n%u.bytes == 0 {
				text = strconv.FormatInt(n/u.bytes, 10) + u.name
				break
			}
		}
	}
	return text + units[a.Unit].suffix
}

// AmountText returns the amount with its unit, and what a setting sets.
func (f *Fault) AmountText() string {
	a := f.Spec().Amount
	switch a.Unit {
	case None:
		text := ""
		for i, p := range f.Params {
			if f.Spec().Setting {
				text += strings.Repeat(" ", min(i, 1)) + p.Key + "=" + p.Value
			}
		}
		return text
	case Version:
		return quote(f.Param("to"))
	}
	return a.text(f.Amount)
}

func (f *Fault) parseAmount(unit Unit, text string) error {
	digits, ok := strings.CutSuffix(strings.ToLower(text), units[unit].suffix)
	err := strconv.ErrSyntax
	switch {
	case !ok:
	case unit == Version:
		f.Params, err = append(f.Params, Param{"to", text}), nil
	case unit == Ratio:
		var x float64
		x, err = strconv.ParseFloat(digits, 64)
		if !(math.Abs(x) <= 1e6) { // no number that an int64 holds for sure
			err = strconv.ErrRange
		}
		f.Amount = int64(math.Round(x * 100))
	case unit == Span:
		var d time.Duration
		d, err = time.ParseDuration(digits)
		f.Amount = int64(d)
	case (unit == Bytes || unit == Packet) && strings.HasSuffix(digits, "b") && strings.Contains(text, "b"):
		return fmt.Errorf("%q may mean bits; want bytes with a capital B, such as %s", text, units[unit].example)
	case unit == Bytes || unit == Packet:
		for _, u := range sizes {
			if n, ok := strings.CutSuffix(digits, strings.ToLower(u.name)); ok {
				f.Amount, err = strconv.ParseInt(n, 10, 64)
				if max(f.Amount, -f.Amount) > math.MaxInt64/u.bytes {
					err = strconv.ErrRange
				}
				f.Amount *= u.bytes
				break
			}
		}
	default:
		f.Amount, err = strconv.ParseInt(digits, 10, 64)
	}
	if err != nil {
		return fmt.Errorf("%q is no amount for %s; want one such as %s", text, f.Kind, units[unit].example)
	}
	return nil
}
