package reexec

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestLostFlagIsRefused(t *testing.T) {
	how := order{Built: buildRecord{Flags: []string{"-race=true", "-tags=a,b"}}}
	if err := how.check(buildRecord{Flags: []string{"-race=true", "-tags=a,b,terrella_engine"}}); err != nil {
		t.Error(err)
	}
	err := how.check(buildRecord{Flags: []string{"-race=true", "-tags=a,terrella_engine"}})
	if !strings.Contains(fmt.Sprint(err), `"-tags=a,b"`) {
		t.Errorf("a lost tag gives %v", err)
	}
}

// A binary does not record these flags, so a test that links its programs in the container needs the order.
func TestLaterBuildsFollowTheOrder(t *testing.T) {
	defer func(before string) { givenOrder = before }(givenOrder)
	flags := []string{"-coverpkg=./...", "-modfile=other.mod"}
	for path, follows := range map[string]bool{thisBuild().Path: true, "other.test": false} {
		text, _ := json.Marshal(order{"/app", flags, []string{"app"}, buildRecord{Path: path}})
		givenOrder = string(text)
		if o, err := trace([]string{"app.test"}); err != nil || slices.Equal(o.flags, flags) != follows {
			t.Errorf("with an order for %s, the origin is %+v, %v", path, o, err)
		}
	}
}

func FuzzParseOrder(f *testing.F) {
	f.Add(`{"Dir":"/app","What":["app"]}`)
	f.Add("null")
	f.Fuzz(func(t *testing.T, text string) {
		if how := parseOrder(text); how != nil && len(how.origin().what) == 0 {
			t.Errorf("%q names no package", text)
		}
	})
}
