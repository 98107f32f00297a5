package cover

import (
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/outside"
)

func TestReleasedCoverageOpensWhole(t *testing.T) {
	data, err := os.ReadFile("testdata/released/29d296cd.json")
	if err != nil {
		t.Fatal(err)
	}
	s := new(Set)
	if err := json.Unmarshal(data, s); err != nil {
		t.Fatal(err)
	}
	again, err := json.MarshalIndent(s, "", "  ")
	if want := strings.Replace(string(data), "{", "{\n  \"schema\": 1,", 1); string(again)+"\n" != want {
		t.Errorf("it is written again as %s, %v", again, err)
	}
}

func TestReleasedCallersOpenWhole(t *testing.T) {
	data, err := os.ReadFile("testdata/released/da6ecf89.json")
	if err != nil {
		t.Fatal(err)
	}
	s := new(Set)
	if err := json.Unmarshal(data, s); err != nil {
		t.Fatal(err)
	}
	if again, err := json.MarshalIndent(s, "", "  "); string(again)+"\n" != string(data) {
		t.Errorf("it is written again as %s, %v", again, err)
	}
}

func TestNewerCoverageIsRefused(t *testing.T) {
	if err := json.Unmarshal([]byte(`{"schema": 2, "sites": {}}`), new(Set)); !errors.Is(err, outside.ErrNewer) {
		t.Errorf("the error is %v; want one that asks for an upgrade", err)
	}
}
