package firsttest

// A user gives init one answer after another, so init remembers them. They may have secrets, and the test should read
// as if the team had written it, so they are kept in the user's cache and not in the test.

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/stored"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// memorySchema is the version of answers.json. Release da6ecf89 wrote version 1 without saying so.
const memorySchema = 1

// A memory is what init knows of a test that it has written. It is stored as answers.json, so the JSON names of its
// fields, and of the types in them, must not change. See internal/base/stored/README.md.
type memory struct {
	Schema int    `json:"schema"`
	Text   string `json:"Text"` // of the test

	// The user has given these, or init has chosen the files.
	Files      []string           `json:"Files"`
	Recordings []string           `json:"Recordings"`
	Options    []stackplan.Option `json:"Options"`
	Answers    answers            `json:"Answers"`
	Fakes      []fake             `json:"Fakes,omitempty"`

	// Worlds have shown these. Ran is nil unless the programs have started.
	PlanHash     string                `json:"PlanHash"`
	Remedies     []worker.Remedy       `json:"Remedies"`
	PanicIsCrash string                `json:"PanicIsCrash"`
	Start        laterStart            `json:"Start,omitzero"`
	Ran          results.ServiceCounts `json:"Ran"`
}

// memoryFile returns the name of the file for the memory of a test.
func (s *stackTest) memoryFile() (string, error) {
	sum := sha256.Sum256([]byte(filepath.Join(s.Dir, filepath.Base(s.file))))
	entry, err := cache.Use(cache.Answers, hex.EncodeToString(sum[:8]))
	return filepath.Join(entry.Dir, "answers.json"), err
}

// lockMemory waits until no other init is at work on the test. Each would write back only its own answers.
func (s *stackTest) lockMemory(to io.Writer) (unlock func(), err error) {
	name, err := s.memoryFile()
	if err == nil {
		err = os.MkdirAll(filepath.Dir(name), 0o700)
	}
	if err != nil {
		return nil, err
	}
	if unlock, err := wholefile.Lock(name, 0); err == nil {
		return unlock, nil
	}
	fmt.Fprintf(to, "Waiting for another init, which is at work on %s.\n", s.file)
	return wholefile.Lock(name, time.Hour)
}

// recall returns the memory of the test, or nil if there is none. Whoever deletes the test begins anew.
// A file that can't be read is an error, because init would otherwise overwrite the answers in it.
func (s *stackTest) recall() (*memory, error) {
	if !exists(s.file) {
		return nil, nil
	}
	name, err := s.memoryFile()
	if err != nil || !exists(name) {
		return nil, nil // without a cache there is no memory
	}
	m, err := readMemory(name)
	if err != nil {
		advice := "Repair the file, or delete the test to start over"
		if errors.Is(err, outside.ErrNewer) {
			advice = "To start over instead, delete the test"
		}
		return nil, console.Environment(fmt.Errorf("cannot read your earlier answers for %s: %w\n"+
			"They are still in %s. %s", s.file, err, name, advice))
	}
	return m, nil
}

// readMemory reads an answers.json, however an editor has saved it.
func readMemory(name string) (*memory, error) {
	data, err := outside.ReadFile(name, largestRecording)
	if err != nil {
		return nil, err
	}
	data, err = outside.Text(data)
	if err != nil {
		return nil, err
	}
	// The version is checked first, because the fields of a later version may have other types.
	m := &memory{Schema: 1}
	decodeErr := json.Unmarshal(data, m)
	if err := outside.CheckVersion("file", m.Schema, memorySchema); err != nil {
		return nil, err
	}
	if decodeErr != nil {
		return nil, stored.WithLine(data, decodeErr)
	}
	for i, a := range m.Answers {
		if !a.isComplete() {
			return nil, fmt.Errorf(`answer %d needs "SQL", or a "Route" with "Paths"`, i+1)
		}
	}
	for i, f := range m.Fakes {
		if _, err := parseFake(f.String()); err != nil {
			return nil, fmt.Errorf("fake %d: %w", i+1, err)
		}
	}
	return m, nil
}

// remember keeps what has led to a text of the test.
func (s *stackTest) remember(text []byte) error {
	m := memory{
		Schema: memorySchema,
		Text:   string(text), Files: s.Files, Recordings: s.recordings, Options: s.Given, Answers: s.answers,
		Fakes: s.fakes, Start: s.Start,
		PlanHash: s.planHash(), Remedies: s.Remedies, PanicIsCrash: s.PanicIsCrash, Ran: s.ran,
	}
	name, err := s.memoryFile()
	if err != nil {
		return err
	}
	data, _ := json.Marshal(m) // it has only texts and numbers
	return wholefile.Write(name, data)
}

// planHash changes whenever the plan or a compose file does.
func (s *stackTest) planHash() string {
	sum := sha256.New()
	for _, file := range s.Files {
		sum.Write(textOf(file))
	}
	fmt.Fprint(sum, s.Files, s.Options(), s.Programs())
	return hex.EncodeToString(sum.Sum(nil))
}

// resume takes over how the programs have started before, if the plan is still the same.
func (s *stackTest) resume(m *memory) {
	if m != nil && m.Ran != nil && m.PlanHash == s.planHash() {
		s.Remedies, s.PanicIsCrash, s.ran = m.Remedies, m.PanicIsCrash, m.Ran
		s.Start = m.Start
	}
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}
