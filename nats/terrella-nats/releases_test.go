package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/nats/internal/fleet"
)

// restore starts a server with the campaign "night" as a release has left it, half done. The first
// line of testdata/RELEASE.jsonl has the release's own report, and the file that it shared. The
// others have its streams, each followed by its consumers and messages.
func restore(t *testing.T, release string) (url, report, file string) {
	t.Helper()
	s, err := fleet.StartServer(t.TempDir(), 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	conn, err := nats.Connect(s.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	lines, err := os.ReadFile(filepath.Join("testdata", release+".jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	var stream jetstream.Stream
	for line := range bytes.Lines(lines) {
		var l struct {
			Report, File, Subject, Data string
			Header                      nats.Header
			Stream                      *jetstream.StreamConfig
			Consumer                    *jetstream.ConsumerConfig
		}
		switch err = json.Unmarshal(line, &l); {
		case err != nil:
		case l.Report != "":
			report, file = l.Report, l.File
		case l.Stream != nil:
			stream, err = js.CreateStream(t.Context(), *l.Stream)
		case l.Consumer != nil:
			_, err = stream.CreateConsumer(t.Context(), *l.Consumer)
		default:
			_, err = js.PublishMsg(t.Context(), &nats.Msg{Subject: l.Subject, Header: l.Header, Data: []byte(l.Data)})
		}
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
	}
	return s.URL(), report, file
}

func open(t *testing.T, c fleet.Config) *fleet.Fleet {
	t.Helper()
	f, err := fleet.Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Close)
	return f
}

// A campaign of each release has the report that the release printed, and can be finished.
func TestCampaignsOfReleases(t *testing.T) {
	for _, release := range []string{"aeab153", "903b581"} {
		t.Run(release, func(t *testing.T) {
			url, report, file := restore(t, release)
			fetch := func() (printed string) {
				t.Helper()
				var out bytes.Buffer
				dir := t.TempDir()
				args := []string{"report", "--server", url, "--campaign", "night", "--out", dir}
				if err := run(t.Context(), args, nil, &out); err != nil {
					t.Fatal(err)
				}
				lines := slices.Collect(strings.Lines(out.String()))
				name := strings.TrimSpace(lines[len(lines)-1])
				if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || string(got) != file {
					t.Errorf("%s holds %q, %v; want %q", name, got, err, file)
				}
				return strings.Join(lines[:len(lines)-1], "")
			}
			if got := fetch(); got != report {
				t.Errorf("the report is\n%s\nwant\n%s", got, report)
			}

			f := open(t, fleet.Config{URL: url, Name: "night"})
			failures, err := f.Failures(t.Context())
			if err != nil || len(failures) != 2 {
				t.Fatalf("%+v, %v", failures, err)
			}
			want := results.Failure{Property: "one value", Message: "two leaders", Node: "b", Step: 69,
				At: 2 * time.Second, Site: plan.Site{Func: "a.check", File: "a.go", Line: 7}}
			a := failures[0].Answer
			if !reflect.DeepEqual(*a.Failure, want) || a.Steps != 70 || a.Elapsed != 3*time.Second ||
				a.Schedule != 0xaa || a.Events != 0xbb {
				t.Errorf("%+v with %+v; want %+v", a, a.Failure, want)
			}
			if got := failures[1].Answer.Divergence; got != "the runs part at step 5" {
				t.Errorf("the divergence is %q", got)
			}

			target := failures[0].Target
			for {
				c, err := f.Lease(t.Context(), target, 4)
				if errors.Is(err, campaign.ErrDrained) {
					break
				}
				if err != nil {
					t.Fatal(err)
				}
				if c == nil { // the server is not done with the last one
					time.Sleep(10 * time.Millisecond)
					continue
				}
				answers, died := make([]worker.Answer, c.Count), c.First == 5 // as it has before
				if died {
					answers = nil
				}
				if _, err := f.Settle(t.Context(), c, answers, died); err != nil {
					t.Fatal(err)
				}
			}
			totals, err := f.Totals(t.Context())
			all := []fleet.Total{{Target: target, Worlds: 31, Failed: 2, GivenUp: 1}}
			if err != nil || !slices.Equal(totals, all) {
				t.Errorf("%+v, %v; want %+v", totals, err, all)
			}
			fetch() // the old file is still there
		})
	}
}

// The failures that a guided campaign of aeab153 has stored can be read whole.
func TestGuidedFailuresOfRelease(t *testing.T) {
	url, _, _ := restore(t, "aeab153")
	f := open(t, fleet.Config{URL: url, Name: "night", Join: true})
	failures, err := f.Failures(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if a := failures[0].Answer; !slices.Equal(a.New, []uint64{4, 6}) || a.Plan == nil || len(*a.Plan.Faults) != 1 {
		t.Errorf("%+v lacks what was new, or its plan", a)
	}
}

// Both releases have these flags.
func TestFlagsOfReleases(t *testing.T) {
	o, err := parse(strings.Fields(
		"queue --server embedded --store s --port 4300 --campaign c --runs 9 --lease 7s --out o --seed 0x2a"))
	if err != nil {
		t.Fatal(err)
	}
	c := o.config
	if o.server != "embedded" || o.store != "s" || o.port != 4300 || o.out != "o" ||
		c.Name != "c" || c.Runs != 9 || c.Lease != 7*time.Second || *c.Seed != 0x2a {
		t.Errorf("%+v", o)
	}
}
