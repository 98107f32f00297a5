package corpus

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/test/measure"
)

// A patch takes the switch out of a service, and leaves the mistake. The code is what remains if the switch is on.
type patch struct {
	name     string // of the file
	test     string // a part of the subtest's name
	old, new string // a regular expression, in which a dot matches any character, and what replaces it
	adds     bool   // the fix adds lines there, and does not just change the new ones
}

var patches = []patch{
	{"discovery", "missing_service", `if a.found \|\| !r.keepMisses {`, "if a.found {", false},
	{"indexer", "lock_file", `flags := os.O_RDWR \| os.O_CREATE\s+if i.byName {.*?}`,
		"flags := os.O_RDWR | os.O_CREATE | os.O_EXCL", false},
	{"journal", "a_journal", `\t+if !j.keepTail {.*?}\s+}\n`, "", true},
	{"labels", "a_label", `\t+if !c.tryAlways && .*?}\n`, "", true},
	{"logins", "a_login", `time.Now\(\).After\(until\) \|\| l.wallClock && `, "time.Now().After(until) || ", false},
	{"mailbox", "its_folder", `if m.nameless {.*?\(name\)\)`, "return nil", false},
	{"news", "a_copy", `if k.expires {\s+(.*?})\s+}`, "$1", false},
	{"notices", "a_branch", `if b.showEarly {\s+(.*?)\s+}`, "$1", false},
	{"profile", "a_read", `if p.Change >= c.seen \|\| c.takeAny {\s+(.*?)\s+}`, "$1", true},
	{"quorum", "a_replica", `others := r.others\(\)\s+if r.countSelf {.*?}`, "others := r.names", false},
	{"scores", "old_score", `if news == c.news \|\| c.fillIn {\s+(.*?)\s+}`, "_ = news; $1", true},
	{"settings", "settings_are", `\tif err == nil && !s.renameFirst {.*?}\n`, "", true},
	{"stock", "its_lock_is_lost", `\tif loan < s.kept.Loan && !s.anyLoan {.*?}\n`, "", true},
	{"store", "a_compaction", `\tif !s.compactFirst {.*?}\n`, "", true},
}

// nearby is how many lines belong to the culprit on each side of where a fix adds some.
const nearby = 2

// Patched returns the bugs of the services in test/bugs. One module has them all.
func Patched() (bugs []*Bug, err error) {
	names, err := filepath.Glob(filepath.Join("test", "bugs", "services", "*.go"))
	if err != nil {
		return nil, err
	}
	m := &module{name: "services"}
	if err := m.Add(names...); err != nil {
		return nil, err
	}
	unpatched := measure.Module{Files: maps.Clone(m.Files)}
	for name, text := range m.Files {
		// A test that expects to fail makes no report, and the number of worlds is up to the search.
		m.Files[name] = []byte(strings.ReplaceAll(string(text), "Planted: true, Expect: b.fails, Runs: 1000", ""))
	}
	for _, p := range patches {
		file := p.name + ".go"
		text, old := m.Files[file], regexp.MustCompile("(?s)"+p.old)
		at := old.FindSubmatchIndex(text)
		if at == nil {
			return nil, fmt.Errorf("the patch of %s does not fit any more; correct it in patches.go", file)
		}
		put := string(old.Expand(nil, []byte(p.new), text, at))
		m.Files[file] = []byte(string(text[:at[0]]) + put + string(text[at[1]:]))
		s := span{file: file, first: 1 + strings.Count(string(text[:at[0]]), "\n")}
		s.last = s.first + strings.Count(put, "\n")
		if put == "" {
			s.last--
		}
		if p.adds {
			s.first, s.last = s.first-nearby, s.last+nearby
		}
		bugs = append(bugs, &Bug{
			Name: p.name, Test: "^TestMistakes$/" + p.test, Worlds: smallWorlds,
			module: m, symptom: regexp.MustCompile(""), culprit: []span{s},
			fixed: &Source{Module: unpatched, Name: m.name + "-fixed", Test: "^TestRepaired$/" + p.test},
		})
	}
	return bugs, nil
}
