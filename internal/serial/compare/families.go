package compare

import (
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A store such as Redis names its tables after its keys, and can't know that "banana" is an id in "url:banana:hits".
// The model learns that as it does for other names (keys.go), and then asks [state.Family] again for each row. The keys
// "url:banana:hits" and "url:banana:owner" thereby leave the table "url:banana:*" for two others.

// familyScope is the scope of the stems in such keys, whichever server has them.
const familyScope = "\xfffamily"

// familyStem returns the stem of the part of a key that follows some text.
func familyStem(database, key, before string) stem {
	switch {
	case before != "":
		return stem{scope: familyScope, text: before}
	case strings.Contains(key, ":"):
		return stem{scope: familyScope}
	}
	// If some strings have a bare id as their key, a list that only a fault creates keeps its name all the same.
	return stem{scope: familyScope, text: "\xff" + database}
}

// familyOf returns the name of the table to which a key of d belongs.
func familyOf(d *state.Delta, key string, isKey func(stem, string) bool) string {
	if raw, err := strconv.Unquote(key); err == nil { // a store quotes a key that is not UTF-8
		key = raw
	}
	hasID := false
	name := state.Family(key, func(before, part string) bool {
		isID := isKey(familyStem(d.Database, key, before), part)
		hasID = hasID || isID
		return isID
	})
	if !hasID { // the store has seen the key before a tracker replaced the hosts in it
		return d.Name
	}
	return name
}

// byFamily splits a delta into one for each family of its keys. The delta of any other store stays whole.
func byFamily(d *state.Delta, isKey func(stem, string) bool) (all []*state.Delta) {
	if !d.MayBeCache {
		return []*state.Delta{d}
	}
	if d.Changes == nil && d.Rows == nil {
		if familyOf(d, d.Name, isKey) != d.Name { // without a key, its true name is unknown
			return nil
		}
		return []*state.Delta{d}
	}
	tableOf := func(row state.Row) *state.Delta {
		key, _ := row.Value(state.FamilyColumn)
		name := familyOf(d, key, isKey)
		if i := slices.IndexFunc(all, func(other *state.Delta) bool { return other.Name == name }); i >= 0 {
			return all[i]
		}
		own := new(*d)
		own.Name, own.Rows, own.Changes = name, nil, nil
		all = append(all, own)
		return own
	}
	for _, row := range d.Rows {
		own := tableOf(row)
		own.Rows = append(own.Rows, row)
	}
	for _, c := range d.Changes {
		row := c.After
		if row == nil {
			row = c.Before
		}
		own := tableOf(row)
		own.Changes = append(own.Changes, c)
	}
	return all
}

// joinByKey gives rows their peers. The fields of a hash have nothing but their key in common, and that may be masked.
func joinByKey(r rows) {
	byKey := make(map[string]*rows)
	of := func(row *Row) *rows {
		key, _ := row.Raw.Value(state.FamilyColumn)
		if byKey[key] == nil {
			byKey[key] = new(rows)
		}
		return byKey[key]
	}
	for _, row := range r.written {
		of(row).written = append(of(row).written, row)
	}
	for _, row := range r.replaced {
		of(row).replaced = append(of(row).replaced, row)
	}
	for _, own := range byKey {
		if key, _ := own.all()[0].Value(state.FamilyColumn); !strings.Contains(key, Blank) {
			continue
		}
		peers := own.netChanges(false)
		for _, row := range own.all() {
			row.peers = &peers
		}
	}
}

// crossedKeys returns a difference if a run has the wanted rows, but not in the same keys. It may have replaced a key by
// an equal one, as any run may do with a row.
func crossedKeys(got, want rows) (_ Difference, ok bool) {
	own, wanted := keysIn(got), keysIn(want)
	if len(without(wanted, own, siblings.String)) == 0 {
		return Difference{}, false
	}
	return moved(own, wanted)
}

// keysIn returns the changes of each masked key.
func keysIn(r rows) (all []siblings) {
	for _, row := range slices.Concat(r.written, r.replaced) {
		if row.peers == nil || len(row.peers.rows) == 0 {
			continue
		}
		if row == row.peers.rows[0] {
			all = append(all, *row.peers)
		}
	}
	return all
}

// declaredKeys returns the stems after which the entries have a star, and the parts that the entries spell out. So
// "failed:*:error" also covers keys that only a fault creates, and of which no twin can show anything.
func (all Ignore) declaredKeys() (starred []stem, spelled keyedNames) {
	spelled = make(keyedNames)
	for _, entry := range all {
		if strings.HasPrefix(entry, "*.") { // it names a column of all tables
			continue
		}
		entry = strings.TrimPrefix(entry, RepeatsOf(""))
		if end := strings.Index(entry, "*."); end >= 0 { // a column follows
			entry = entry[:end+1]
		}
		state.Family(entry, func(before, part string) bool {
			if s := familyStem("", entry, before); part == "*" {
				starred = append(starred, s)
			} else {
				spelled.add(s, part)
			}
			return false
		})
	}
	return starred, spelled
}
