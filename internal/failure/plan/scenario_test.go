package plan

import (
	"encoding/json"
	"strings"
	"testing"
)

func scenarioIn(text string) (*Scenario, error) {
	stored := new(StoredScenario)
	if err := json.Unmarshal([]byte(text), stored); err != nil {
		return nil, err
	}
	return stored.scenario()
}

// A plan's hash is that of its JSON, so each scenario has to be written as it was read.
func TestScenariosAreWrittenAsTheyWereRead(t *testing.T) {
	for text, want := range map[string]string{
		`{"requests":["a"]}`:                                              "a",
		`{"requests":["a"],"timing":"retried"}`:                           "a, with a retry",
		`{"requests":["a","b"],"timing":"together"}`:                      "a, and b at the same time",
		`{"requests":["a","a"],"timing":"overtaking","other_value":true}`: "a, and a with another value when a fault begins",
		`{"steps":[{"request":"a","copies":9}]}`:                          "a from 9 clients at once",
		`{"steps":[{"request":"a","start":"setup"},{"request":"b"},{"request":"b","start":"next"},{"skip":"72h0m0s"}]}`: "a to prepare, " +
			"b, then at once b, 3 days pass",
	} {
		s, err := scenarioIn(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if again, _ := json.Marshal(s.stored()); string(again) != text || s.String() != want {
			t.Errorf("%s is written as %s, and reads %q; want %q", text, again, s, want)
		}
	}
}

func TestScenariosThatMakeNoSense(t *testing.T) {
	for text, want := range map[string]string{
		`{}`:                                             "has 0 requests",
		`{"requests":["a"],"timing":"soon"}`:             `timing is "soon"`,
		`{"requests":["a"],"steps":[]}`:                  "no other field",
		`{"steps":[{"skip":"1h"}]}`:                      "has 0 requests",
		`{"steps":[{}]}`:                                 "step 1 of plan.scenario needs a request or a skip",
		`{"steps":[{"request":"a","skip":"1h"}]}`:        "no other field",
		`{"steps":[{"request":"a","start":"together"}]}`: "not possible in its place",
		`{"steps":[{"request":"a"},{"request":"b","start":"retry"}]}`:   "step 2 of plan.scenario starts",
		`{"steps":[{"request":"a"},{"request":"b","start":"setup"}]}`:   "not possible in its place",
		`{"steps":[{"request":"a","copies":2},{"request":"b"}]}`:        "has a burst",
		`{"steps":[{"request":"a"},{"skip":"9000h"},{"skip":"9000h"}]}`: "skips more than 400 days",
	} {
		if _, err := scenarioIn(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s gives the error %v; want one with %q", text, err, want)
		}
	}
}

func TestScenariosWithAnExistingTest(t *testing.T) {
	const test, first = `{"start":"setup","test":"TestPay","sent":"a #2"},`, `{"request":"a","sent":"a #2"}`
	for steps, isValid := range map[string]bool{
		test + first + `,{"request":"a","start":"together","sent":"a #2"}`:                    true,
		test + first + `,{"request":"b","start":"overtaking","sent":"b #1"}`:                  true,
		test + first + `,{"request":"a","start":"together","other_value":true,"sent":"a #1"}`: true,
		test + first + `,{"request":"a","start":"together","sent":"a #1"}`:                    false,
		test + first + `,{"request":"b","start":"together","sent":"a #2"}`:                    false,
		test + `{"request":"b","sent":"b #1"},{"request":"b","sent":"b #1"}`:                  false,
		test + first:               true,
		first + "," + test + first: false,
	} {
		text := `{"steps":[` + steps + `]}`
		s, err := scenarioIn(text)
		if (err == nil) != isValid {
			t.Errorf("%s gives the error %v", text, err)
		} else if again, _ := json.Marshal(s.stored()); isValid && string(again) != text {
			t.Errorf("%s is written as %s", text, again)
		}
	}
}

func FuzzScenario(f *testing.F) {
	f.Add(`{"steps":[{"request":"a"},{"request":"a","start":"retry"},{"skip":"1h"}]}`)
	f.Add(`{"requests":["a","a"],"timing":"together","other_value":true}`)
	f.Fuzz(func(t *testing.T, text string) {
		s, err := scenarioIn(text)
		if err != nil {
			return
		}
		if again, err := s.stored().scenario(); err != nil || again.String() != s.String() {
			t.Fatalf("%q is read back as %q: %v", s, again, err)
		}
	})
}
