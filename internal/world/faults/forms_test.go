package faults

import (
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"
)

// upper writes all of a line in capitals but the names that the examples of kinds use.
func upper(line string) string {
	name := regexp.MustCompile(`^([a-d]|db|v2|before-ack|queue.Pool.Submit)$`)
	ws := strings.Fields(line)
	for i, w := range ws {
		if !name.MatchString(w) {
			ws[i] = strings.ToUpper(w)
		}
	}
	return strings.Join(ws, " ")
}

// The example of each kind is the same fault in all forms in which people save or type a line.
func TestLinesInOtherForms(t *testing.T) {
	replace := func(old, with string) func(string) string {
		return func(s string) string { return strings.ReplaceAll(s, old, with) }
	}
	forms := map[string]func(string) string{
		"CR at the end":         func(s string) string { return s + "\r" },
		"CRLF at the end":       func(s string) string { return s + "\r\n" },
		"byte order mark":       func(s string) string { return "\ufeff" + s },
		"among blank lines":     func(s string) string { return "\n \t\r\n  " + s + " \n\n" },
		"tabs":                  replace(" ", "\t"),
		"several spaces":        replace(" ", "   "),
		"no-break spaces":       replace(" ", "\u00a0"),
		"narrow spaces":         replace(" ", "\u202f"),
		"bars without spaces":   replace(" | ", "|"),
		"bars with one space":   replace(" | ", "| "),
		"arrows without spaces": replace(" -> ", "->"),
		"commas":                replace(" a b", " a,b"),
		"commas and spaces":     replace(" a b", " a , b"),
		"capitals":              upper,
		"UTF-16": func(s string) string {
			data := []byte{0xff, 0xfe}
			for _, c := range s {
				data = append(data, byte(c), byte(c>>8))
			}
			return string(data)
		},
	}
	for _, k := range kinds {
		want, err := Parse(k.Example)
		if err != nil {
			t.Fatal(err)
		}
		for name, form := range forms {
			text := form(k.Example)
			got, err := Parse(text)
			// The capital of the micro sign is that of the Greek letter.
			if err != nil || strings.ReplaceAll(got.String(), "\u03bc", "\u00b5") != want.String() {
				t.Errorf("%s: %q is read as %+v, %v", name, text, got.Groups, err)
			}
		}
	}
}

func TestNamesStayAsTheyAre(t *testing.T) {
	for text, want := range map[string]string{
		"Crash B At 1S":                         "crash B at 1s",
		"crash a AT 0 FOR .5S":                  "crash a at 0s for 500ms",
		"crash AT at 1s":                        "crash AT at 1s",
		"crash AT For 1s at 2s for 1s":          "crash AT For 1s at 2s for 1s",
		"CRASH AT AT 1S FOR 2S":                 "crash AT at 1s for 2s",
		"crash FOR for 2s":                      "crash FOR at 0s for 2s",
		"crash AT 1":                            "crash AT 1 at 0s",
		"kill a AT 1ST SYNC OF OF AFTER 1S":     "kill a at 1st sync of OF after 1s",
		"kill a at 2nd log NAMED Up PLUS 1MS":   "kill a at 2nd log named Up plus 1ms",
		"INJECT 1: UPGRADE a V2 AT 1S":          "inject 1: upgrade a V2 at 1s",
		"disk-full a PATH=Log/* Times=1 at 1s":  "disk-full a path=Log/* times=1 at 1s",
		`partition "at","x,y"|"a|b",c at 1s`:    `partition "at" "x,y" | "a|b" c at 1s`,
		`cut "at"->"for" at 1s`:                 `cut "at" -> "for" at 1s`,
		`disk-full a path="wal," times=1 at 1s`: `disk-full a path="wal," times=1 at 1s`,
		"bandwidth a 64kB/s at 1s":              "bandwidth a 64KB/s at 1s",
	} {
		f, err := Parse(text)
		if err != nil {
			t.Error(err)
		} else if f.String() != want {
			t.Errorf("%q is read as %q; want %q", text, f, want)
		}
	}
}

// What can be read in two ways is refused.
func TestDoubtfulLines(t *testing.T) {
	for text, want := range map[string]string{
		"bandwidth a 64Mb/s at 1s":         "may mean bits",
		"loss a b 12,5% at 1s":             `"12,5%" is no amount`,
		"crash a at 3,2s":                  `"3,2s" is no time`,
		"crash a AT 3 s for 1 s":           `"1" is no time`,
		"crash a AT 3sec":                  `"3sec" is no time`,
		"disk-full a path=wal, times=1":    `"wal," has a comma`,
		"disk-full a path=wal,times=1":     "has a comma",
		"disk-full a path=“wal”":           "begins with “",
		"disk-full a path=wal\u200e":       `"\u200e" is no printable character`,
		"disk-full a path=wal\xa0times=1":  `"\xa0" is no printable character`,
		"disk-model a fs = xfs io=1ms":     `"=" stands among the victims`,
		"disk-model a fs= xfs io=1ms":      `"fs=" stands among the victims`,
		"disk-model a|b fs=xfs":            "wants the names of its victims",
		"crash a at 1st sync of a, for 1s": `"a," has a comma`,
		"crash a at 1st sync of":           `"of" wants a name`,
		"fire p, at 1st visit":             `"p," has a comma`,
		"crash a\rkill b":                  "it has 2 lines with faults",
		"crash a\nat 1s":                   `line 2: fault "at 1s"`,
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v; want %q", text, err, want)
		}
	}
}

func TestPlansAsFiles(t *testing.T) {
	want := []string{"crash a at 1s", "kill b at 2s for 1s"}
	for _, end := range []string{"\n", "\r\n", "\r"} {
		text := "\ufeff" + want[0] + end + end + want[1] + end
		for _, plan := range [][]string{{text}, strings.Split(text, "\n")} {
			if list, err := ParseAll(plan); err != nil || !reflect.DeepEqual(Texts(list), want) {
				t.Errorf("%q is read as %q, %v", plan, Texts(list), err)
			}
		}
		text += "kil c" + end
		for _, plan := range [][]string{{text}, strings.Split(text, "\n")} {
			_, err := ParseAll(plan)
			if err == nil || !strings.HasPrefix(err.Error(), `line 4: fault "kil c": no kind`) {
				t.Errorf("%q: %v", plan, err)
			}
		}
	}
}

// Releases have printed these names without quotation marks. The text that keys a fault's random
// decisions stays the same, too, so that stored failures replay as the same runs.
func TestLinesThatReleasesPrinted(t *testing.T) {
	visit, second := When{Nth: 1, Event: Visit}, When{At: time.Second}
	for text, want := range map[string]Fault{
		"fire a,b at 1st visit":  {Kind: "fire", Groups: [][]string{{"a,b"}}, When: visit},
		"fire a->b at 1st visit": {Kind: "fire", Groups: [][]string{{"a->b"}}, When: visit},
		"crash At FOR at 1s":     {Kind: "crash", Groups: [][]string{{"At", "FOR"}}, When: second},
		"upgrade a 1,5 at 1s": {
			Kind: "upgrade", Groups: [][]string{{"a"}}, Params: []Param{{"to", "1,5"}}, When: second},
		"disk-full a path=[a,B]* at 1s": {
			Kind: "disk-full", Groups: [][]string{{"a"}}, Params: []Param{{"path", "[a,B]*"}}, When: second},
	} {
		got, err := Parse(text)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q is read as %#v, %v", text, got, err)
		} else if !strings.HasPrefix(text, got.What()+" at ") {
			t.Errorf("%q has the key %q", text, got.What())
		}
	}
}
