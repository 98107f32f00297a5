package launcher

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"
)

func TestReleasedSetupOpensWhole(t *testing.T) {
	data, err := os.ReadFile("testdata/released/da6ecf89.json")
	if err != nil {
		t.Fatal(err)
	}
	var s setup
	if err := json.Unmarshal(data, &s); err != nil {
		t.Fatal(err)
	}
	if again, err := json.Marshal(s); !bytes.Equal(again, data) {
		t.Errorf("it is written again as %s, %v", again, err)
	}
}
