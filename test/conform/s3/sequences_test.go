package s3

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const (
	sequencesVariable = "TERRELLA_S3_SEQUENCES" // how many sequences are compared
	seedVariable      = "TERRELLA_S3_SEED"      // the seed of the first; the others have the numbers after it

	sequenceLength = 60 // the number of draws, some of which make several calls
)

// TestSequences makes generated sequences of calls to the fake and to MinIO. Each call must have the same answer.
func TestSequences(t *testing.T) {
	usual := 200
	if testing.Short() {
		usual = 10
	}
	count, first := variable(t, sequencesVariable, usual), variable(t, seedVariable, 1)
	p, failures := newPair(t), 0
	for seed := first; seed < first+count && failures < 10; seed++ {
		if report := p.compare(seed); report != "" {
			failures++
			t.Errorf("%s\nTo repeat it, set %s=%d and %s=1.", report, seedVariable, seed, sequencesVariable)
		}
	}
	calls := 0
	for _, outcome := range slices.Sorted(maps.Keys(p.outcomes)) {
		calls += p.outcomes[outcome]
		t.Logf("%6d %s", p.outcomes[outcome], outcome)
	}
	t.Logf("%d calls had %d different outcomes", calls, len(p.outcomes))
}

// Each plant makes the fake look as if it had a mistake.
func TestPlantedDifferencesAreCaught(t *testing.T) {
	p := newPair(t)
	for _, planted := range []struct {
		mistake string
		plant   func(*call, answer)
		report  string
	}{
		{"a condition on the source of a copy is dropped", func(c *call, a answer) {
			if c.operation == "CopyObject" && a["status"] == "412" {
				a["status"] = "200"
			}
		}, `status is "200" in the fake, and "412" in MinIO`},
		{"an ETag lacks the number of parts", func(c *call, a answer) {
			if c.operation == "CompleteMultipartUpload" {
				a.set("ETag", strings.Replace(a["ETag"], `-1"`, `"`, 1))
			}
		}, "ETag is"},
		{"a listing lacks its second key", func(_ *call, a answer) { a.drop("Contents.1.") }, "Contents.1.Key is"},
	} {
		p.plant = planted.plant
		if report := p.firstReport(100); !strings.Contains(report, planted.report) {
			t.Errorf("if %s, the test reports %q; want %q in that", planted.mistake, report, planted.report)
		}
	}
}

func variable(t *testing.T, name string, usual int) int {
	n, err := strconv.Atoi(cmp.Or(os.Getenv(name), strconv.Itoa(usual)))
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return n
}

// A pair is the two servers that are compared.
type pair struct {
	minio, fake *server
	plant       func(*call, answer) // changes the fake's answers, if it is not nil
	outcomes    map[string]int      // how often each operation has had each status and code
	sequences   int                 // how many have run
}

func newPair(t *testing.T) *pair {
	return &pair{minio: startMinIO(t), fake: startFake(t), outcomes: make(map[string]int)}
}

// firstReport returns the report of the first of some sequences that has one.
func (p *pair) firstReport(sequences int) (report string) {
	for seed := 1; seed <= sequences && report == ""; seed++ {
		report = p.compare(seed)
	}
	return report
}

// A sequence is the calls of one seed.
type sequence struct {
	*pair
	*rand.Rand
	buckets []string
	created map[string]bool // says of each bucket whether it exists
	keys    []string
	uploads []*upload
	hadGaps map[string]bool // says of each path whether its last upload skipped a number
	large   int             // how many more parts may be large

	byFake, byMinIO map[string]string // what each server has chosen for the names in calls
	history         []string
	differences     []string // of the first call that has some, which is the last that is made
}

// compare runs the sequence of a seed. It returns a report of the first difference, or "" if there is none.
func (p *pair) compare(seed int) string {
	p.sequences++
	s := &sequence{
		pair: p, Rand: rand.New(rand.NewPCG(uint64(seed), 0)),
		// MinIO remembers some things about a bucket that was deleted, so each sequence has names of its own.
		buckets: []string{fmt.Sprintf("first-%d", p.sequences), fmt.Sprintf("second-%d", p.sequences)},
		created: make(map[string]bool), hadGaps: make(map[string]bool),
		byFake: make(map[string]string), byMinIO: make(map[string]string),
	}
	s.generate()
	s.cleanUp()
	if s.differences == nil {
		return ""
	}
	return fmt.Sprintf("The last call of the seed %d has different answers:\n%s\n\t%s",
		seed, strings.Join(s.history, "\n"), strings.Join(s.differences, "\n\t"))
}

// cleanUp leaves both servers empty.
func (s *sequence) cleanUp() {
	for _, u := range s.uploads {
		s.minio.send(u.call("AbortMultipartUpload", "DELETE"), s.byMinIO)
	}
	for _, bucket := range s.buckets {
		c := newCall("DeleteBucket", "DELETE", bucket, "")
		c.header["x-minio-force-delete"] = "true"
		s.minio.send(c, nil)
	}
	s.fake.wipe()
}

func avoided(c *call) bool {
	return slices.ContainsFunc(knownDifferences, func(d difference) bool { return d.avoid != nil && d.avoid(c) })
}

// do sends a call to both servers and compares the answers. It returns the fake's, or nil if the call is not made.
func (s *sequence) do(c *call) answer {
	c.noBucket = !s.created[c.bucket] && !c.is("CreateBucket", "ListBuckets")
	if s.differences != nil || avoided(c) {
		return nil
	}
	fake, minio := s.fake.send(c, s.byFake), s.minio.send(c, s.byMinIO)
	s.name(c, fake, s.byFake)
	s.name(c, minio, s.byMinIO)
	if c.is("CreateBucket", "DeleteBucket") && fake.succeeded() {
		s.created[c.bucket] = c.is("CreateBucket")
	}
	outcome := strings.TrimSpace(fake["status"] + " " + fake["code"])
	s.outcomes[c.operation+" "+outcome]++
	s.history = append(s.history, fmt.Sprintf("%v -> %s", c, outcome))
	compared := maps.Clone(fake)
	if s.plant != nil {
		s.plant(c, compared)
	}
	for _, d := range knownDifferences {
		if d.align != nil {
			d.align(c, compared, minio)
		}
	}
	s.differences = differences(compared, minio)
	return fake
}

// These are names for what each server chooses itself.
const (
	lastToken    = "<token>"
	lastModified = "<last modified>"
)

// name replaces what a server has chosen itself by a name, and notes it for later calls.
func (s *sequence) name(c *call, a answer, chosen map[string]string) {
	if c.operation == "CreateMultipartUpload" && a.succeeded() {
		chosen[c.upload.id] = a["UploadId"]
	}
	if a["ContinuationToken"] != "" {
		a["ContinuationToken"] = lastToken
	}
	for path, name := range map[string]string{"NextContinuationToken": lastToken, "last-modified": lastModified} {
		if a[path] != "" {
			chosen[name], a[path] = a[path], name
		}
	}
	for path, value := range a {
		for name, own := range chosen {
			if strings.Contains(path, "UploadId") && value == own {
				a[path] = name
			}
		}
	}
}
