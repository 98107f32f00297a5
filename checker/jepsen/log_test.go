package jepsen

import (
	"reflect"
	"strings"
	"testing"
)

const (
	tableCall = "0\t:invoke\t:read\tnil\n"
	logPrefix = "2026-03-04 10:00:00,120{GMT}\tINFO\t[jepsen worker 0] jepsen.print: "
)

// Without its last event, a history may get another verdict.
func TestNoEventIsPassedOver(t *testing.T) {
	for _, line := range []string{
		"0", "0\t:o", "0\t:ok", "0\t:ok\t:read", "0 :okay :read 1", "0 :OK :read 1", "0 ok read 1",
		"0,:ok,:read,1", "-1 :ok :read 1", "O :ok :read 1", "2. 0 :ok :read 1",
		"0 :ok :read 10 :invoke :read nil", "0 :ok :read 1\u20280 :invoke :read nil",
		":nemesis :info :kill nil 0 :ok :read 1", "0\x00 \x00:\x00o\x00k\x00 \x00:\x00r\x00",
	} {
		for _, prefix := range []string{"", logPrefix} {
			_, err := Read(strings.NewReader(prefix + tableCall + prefix + line))
			if err == nil || !strings.Contains(err.Error(), "line 2: ") {
				t.Errorf("%q: %v, want an error about line 2", prefix+line, err)
			}
		}
	}
	for _, line := range []string{
		"INFO jepsen.other: 0 :ok :read 1", "{:process 0, :type :invoke, :f :read}",
	} {
		if _, err := Read(strings.NewReader(tableCall + line)); err == nil {
			t.Errorf("%q was passed over", line)
		}
	}
	if _, err := Read(strings.NewReader("{:type :ok :value 1 :value 2}")); err == nil {
		t.Error("an event with two values was read")
	}
}

func TestOtherLinesAreNoEvents(t *testing.T) {
	const others = `2026-03-04 10:00:01,000{GMT}	INFO	[main] jepsen.core: Run complete, writing
	at jepsen.util$timeout_call.invoke(util.clj:312)
10:00:02 INFO jepsen.util: 3 nodes are waiting
{:stats {:count 2, :ok 1 :fail 0 :info 1},
 :op {:process 0, :type :ok, :f :read, :value 3},
 :type :ok :f :read
`
	for _, prefix := range []string{"", logPrefix} {
		text := prefix + tableCall + prefix + ":nemesis\t:info\t:kill\t{\"n1\" 2}\n" +
			prefix + "0\t:info\t:read\tnil\tindeterminate: (\n" + others
		if events, err := Read(strings.NewReader(text)); err != nil || len(events) != 2 {
			t.Errorf("%v, %v, want two events of\n%s", events, err, text)
		}
	}
}

func TestMaps(t *testing.T) {
	const value = `{:from 3, 0 {"a" nil}, [1 2] [{:to 4}]}`
	want := map[any]any{Keyword("from"): int64(3), int64(0): map[any]any{"a": nil},
		"[1 2]": []any{map[any]any{Keyword("to"): int64(4)}}}
	for _, form := range []string{"{:type :ok :f :read :value V}", "0 :ok :read V"} {
		events, err := Read(strings.NewReader(strings.Replace(form, "V", value, 1)))
		if err != nil || !reflect.DeepEqual(events[0].Value, want) {
			t.Errorf("%s: %#v, %v", form, events, err)
		}
		_, err = Read(strings.NewReader(strings.Replace(form, "V", "{0 5, 0 6}", 1)))
		if err == nil || !strings.Contains(err.Error(), "line 1: a map has the key 0 twice") {
			t.Errorf("%s with a key twice: %v", form, err)
		}
	}
}
