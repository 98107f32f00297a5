package sim_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func TestSecretsStayOutOfWhatTravels(t *testing.T) {
	for name, env := range map[string][]string{"in this process": nil, "in others": freshly} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			recorded, kept := filepath.Join(dir, "run.trace"), filepath.Join(dir, "TestSpillsSecrets", "failure-1.json")
			report, _ := replayPlanted(t, env, "-test.run=^TestSpillsSecrets$", "-sim.seed=1", "-sim.dir="+dir,
				"-sim.shrinktime=0", "-sim.trace="+recorded)
			file, err := os.ReadFile(kept)
			if err != nil {
				t.Fatalf("%v\n%s", err, report)
			}
			again, _ := replayPlanted(t, env, "-test.run=^TestSpillsSecrets$", "-sim.replay="+kept)
			wantAll(t, again, "the run is the same as when it was found: schedule and events")
			for what, text := range map[string]string{
				"report": report, "failure file": string(file), "replay": again, "trace": unpackedTrace(t, recorded),
			} {
				wantAll(t, text, "page-0002")
				if i := strings.Index(text, "covert"); i >= 0 {
					t.Errorf("the %s has a secret: %q", what, text[max(0, i-60):min(len(text), i+30)])
				}
			}
			wantAll(t, report, "serving orders with *** ***", "{User:ann ClientSecret:***}")
		})
	}
}

func TestSecretsOfValuesAreMaskedWithoutTheirNames(t *testing.T) {
	for name, visible := range map[string][]string{
		"TestSecretFieldsInHistory":    {"{ann-0001 *** ***} -> {*** 7}"},
		"TestSecretFieldsInOperations": {"{ann-0001 *** ***} -> {*** 6}"},
		"TestSecretUnderKey":           {"write(colour, dark-blue) write(db_password, ***)", "read(db_password) -> ***"},
		"TestSecretDetails":            {"config={ann-0001 *** ***} token=7", "&{bob-0002 *** }", "connecting with ***"},
		"TestSecretArguments":          {"{ann-0001 *** ***} was refused"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			recorded := filepath.Join(dir, "run.trace")
			report, _ := replayPlanted(t, nil, "-test.run=^"+name+"$", "-sim.seed=1", "-sim.dir="+dir,
				"-sim.shrinktime=0", "-sim.trace="+recorded)
			wantAll(t, report, visible...)
			kept, _ := filepath.Glob(filepath.Join(dir, name, "*-1.json"))
			if len(kept) != 1 {
				t.Fatalf("got the failure files %q; want one\n%s", kept, report)
			}
			file, err := os.ReadFile(kept[0])
			if err != nil {
				t.Fatal(err)
			}
			for what, text := range map[string]string{
				"report": report, "failure file": string(file), "trace": unpackedTrace(t, recorded),
			} {
				if i := strings.Index(text, "covert"); i >= 0 {
					t.Errorf("the %s has a secret: %q", what, text[max(0, i-60):min(len(text), i+30)])
				}
			}
		})
	}
}

// unpackedTrace returns all that a trace holds, and what a reader can get out of gzip in its packets.
func unpackedTrace(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	run, err := trace.ReadRun(bytes.NewReader(data))
	if err != nil || run.Undecoded != "" {
		t.Fatalf("the trace is not decoded: %v, %+v", err, run)
	}
	all := bytes.NewBufferString(fmt.Sprint(run.Failure, run.Story, string(run.Told), run.Events, run.Messages))
	for _, a := range run.Attachments {
		all.Write(a.Data)
		if i := bytes.Index(a.Data, []byte("\x1f\x8b")); i >= 0 {
			if z, err := gzip.NewReader(bytes.NewReader(a.Data[i:])); err == nil {
				all.ReadFrom(z) // as far as it goes
			}
		}
	}
	return all.String()
}
