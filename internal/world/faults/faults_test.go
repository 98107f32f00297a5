package faults

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestFaultsReadAsTheyAreWritten(t *testing.T) {
	for _, text := range []string{
		"crash b at 3.2s for 800ms",
		"crash a b c at 0s",
		"partition a | b c at 5s for 2s",
		"drift c +200ppm at 0s",
		"drift c -3ppm at 0s",
		"fsync-error a at 4s",
		"fsync-error a times=1 chance=1/10 path=wal/* at 3rd sync of a after 4s for 1s",
		"loss a -> b 12.5% at 1s for 4s",
		"loss * 20% run=3 at 1s",
		"delay a b 200ms at 1s for 1s",
		"slow-link a 10x at 1s for 1s",
		"bandwidth a 64KB/s at 1s for 1s",
		"lose-over a -> b 1200B at 1s for 1s",
		"jump a -3s at 1s",
		"upgrade a b v2 at 10s",
		"crash @leader at 5s for 1s",
		"fire before-ack at 2nd visit of b",
		`crash "at" at 1s`,
		`fire "before ack" at 11th visit of b`,
		"inject 2: kill a at 1s for 1s",
		"dns-fail 50% at 1s for 1s",
		"reset-conns a b at 1s",
		"disk-model a fs=xfs drive=protected-cache sync=5ms io=200µs",
		"inject 1: disk-model * sync=5ms",
	} {
		f, err := Parse(text)
		if err != nil {
			t.Error(err)
			continue
		}
		if got := f.String(); got != text {
			t.Errorf("%q prints as %q", text, got)
		}
	}
}

// anyFault generates faults of all kinds.
var anyFault = rapid.Custom(func(t *rapid.T) Fault {
	k := rapid.SampledFrom(kinds).Draw(t, "kind")
	params := map[string]string{"times": "3", "chance": "1/3", "path": "a b", "period": "3ms", "run": "2.5",
		"fs": "xfs", "drive": "protected-cache", "sync": "5ms", "io": "200us", "unsynced": "lost"}
	name := rapid.OneOf(rapid.StringMatching(`[a-z][a-z0-9]{0,4}`), rapid.SampledFrom([]string{"at", "for", "1", "+2", "@leader", "*", "a b", `q"q`, "x=y", "|", "->",
		"AT", "For", "1s", "a,b", "a,", "a->b", "a|b", "a\u00a0b", "a\r", "\ufeffa", "'a'", "\xff", "path=x"}))
	names := func(least, most int) []string {
		return rapid.SliceOfNDistinct(name, least, most, rapid.ID[string]).Draw(t, "names")
	}
	f := Fault{Kind: k.Name, Inject: rapid.IntRange(0, 2).Draw(t, "inject")}
	switch k.Victims {
	case Nodes:
		f.Groups = [][]string{names(1, 3)}
	case Pair:
		f.Groups = [][]string{names(2, 2)}
	case Groups:
		all := names(3, 3)
		f.Groups = [][]string{all[:1], all[1:]}
	case Ways:
		f.Groups = [][]string{names(1, 2)}
		if rapid.Bool().Draw(t, "one way") {
			f.Groups = append(f.Groups, names(1, 2))
		}
	case Name:
		f.Groups = [][]string{names(1, 1)}
	}
	for _, p := range k.Params {
		if rapid.Bool().Draw(t, p) {
			f.Params = append(f.Params, Param{p, params[p]})
		}
	}
	if k.Layer == Workload {
		f.Groups, f.Params = nil, []Param{slowPace, serversInTurn, retiringKeys}[rapid.IntRange(0, 2).Draw(t, "first"):]
		return f
	}
	if !k.Setting && rapid.Bool().Draw(t, "probes") {
		f.Params = append(f.Params, thenRequests)
	}
	if k.Setting {
		f.Groups = [][]string{{"a", "*"}}
		if len(f.Params) == 0 {
			f.Params = []Param{{"fs", "xfs"}}
		}
		return f
	}
	switch k.Amount.Unit {
	case None:
	case Version:
		f.Params = append(f.Params, Param{"to", name.Draw(t, "version")})
	case Rate:
		f.Amount = rapid.Int64Range(-999_999, 1_000_000).Draw(t, "amount")
	default:
		f.Amount = rapid.Int64Range(1, 10_000).Draw(t, "amount")
	}
	if k.Layer != Point {
		f.When.At = time.Duration(rapid.Int64Range(0, int64(time.Hour)).Draw(t, "at"))
	}
	if k.Layer == Point || rapid.Bool().Draw(t, "nth") {
		f.When.Nth, f.When.Event = rapid.IntRange(1, 200).Draw(t, "n"), Visit
		if k.Layer != Point {
			f.When.Event = rapid.SampledFrom(append([]string{Checkup}, Events...)).Draw(t, "event")
		}
		if f.When.Event != Checkup && rapid.Bool().Draw(t, "of") {
			f.When.Of = name.Draw(t, "node")
		}
	}
	if !k.Instant {
		f.For = time.Duration(rapid.Int64Range(0, int64(time.Hour)).Draw(t, "for"))
	}
	return f
})

func TestAllFaultsReadAsTheyAreWritten(t *testing.T) {
	for seed := range 2000 {
		f := anyFault.Example(seed)
		if err := f.Validate(); err != nil {
			t.Fatalf("%+v: %v", f, err)
		}
		back, err := Parse(f.String())
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(back, f) {
			t.Fatalf("%q is read as\n%+v and not\n%+v", f, back, f)
		}
	}
}

// A plan leaves out a fault that is not valid, so a copy that differs gives another run.
func TestCopiesOfFaultsAreEqual(t *testing.T) {
	for _, k := range kinds {
		f, err := Parse(k.Example)
		if err != nil {
			t.Fatal(err)
		}
		if got := f.Clone(); !reflect.DeepEqual(got, f) {
			t.Errorf("the copy of %#v is %#v", f, got)
		}
	}
}

func TestFaultsThatAreNone(t *testing.T) {
	for text, want := range map[string]string{
		"":                             "it is empty",
		"explode a":                    `no kind of fault is called "explode"; there are crash, kill,`,
		"crash":                        "crash wants the names of its victims",
		"crash a a at 1s":              "crash names a twice",
		"crash a at noon":              `"noon" is no time`,
		"crash a at 1s for ever":       `"ever" is no time`,
		"crash a at 1s for 2s more":    `"more" is left over`,
		"crash a at -1s":               `"-1s" is no time`,
		"partition a b at 1s":          "partition wants groups of names, as in a | b c",
		"partition a | at 1s":          "group 2 of partition is empty",
		"loss a b at 1s":               `"b" is no amount for loss; want one such as 20%`,
		"loss a 200% at 1s":            "loss by 200% is out of range",
		"drift a 5 at 1s":              "want one such as +200ppm",
		"slow at 1s":                   "slow wants an amount such as 10x",
		"slow a 0x at 1s":              "out of range",
		"swap-disks a at 1s":           "swap-disks wants two names",
		"reset-conns a b for 2s":       `reset-conns is over at once; take out "for 2s"`,
		"crash a with=2 at 1s":         `crash has no parameter "with"`,
		"bit-rot a chance=3/2":         "chance=3/2 makes no sense; want chance=1/10",
		"crash a at 3rd":               "the 3rd what?",
		"crash a at 3th sync":          `"3th" is no time`,
		"crash a at 3rd snyc of a":     `there are no events of kind "snyc"; there are start, exit,`,
		"crash a at 3rd visit of a":    `there are no events of kind "visit"`,
		"fire p":                       "fire wants a visit",
		"fire p at 5s":                 "fire wants a visit",
		"fire p at 3rd sync":           "fire wants a visit",
		"fire p at 1st visit after 5s": `take out "after 5s"`,
		`crash "a at 1s`:               "a quotation mark is not closed",
		"disk-model a":                 "disk-model says nothing; want one or more of fs=, drive=, sync=, io=",
		"disk-model a fs=ntfs":         "fs=ntfs makes no sense; want one of ext4-ordered, xfs, ext4-writeback, strict",
		"disk-model a io=5":            "io=5 makes no sense; want io=100us",
		"disk-model a fs=xfs at 1s":    `disk-model holds from the start and for good; take out "at" and "for"`,
		"disk-model @zone fs=xfs":      "disk-model wants the names of nodes",
		"inject x: crash a":            "is no number of a call of Inject",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v; want %q", text, err, want)
		}
	}
}
