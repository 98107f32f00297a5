package firsttest

// A user gives init one answer after another, so init remembers them. They may have secrets, and the test should read
// as if the team had written it, so they are kept in the user's cache and not in the test.

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/stackplan"
	"github.com/terrella-go/terrella/internal/worker"
)

// A memory is what init knows of a test that it has written.
type memory struct {
	Text string // of the test

	// The user has given these, or init has chosen the files.
	Files, Recordings []string
	Options           []stackplan.Option
	Answers           answers

	// Worlds have shown these. Ran is nil unless the programs have started.
	PlanHash     string
	Remedies     []worker.Remedy
	PanicIsCrash string
	Ran          worker.ServiceCounts
}

// memoryFile returns the name of the file for the memory of a test.
func (s *stackTest) memoryFile() (string, error) {
	sum := sha256.Sum256([]byte(filepath.Join(s.Dir, filepath.Base(s.file))))
	entry, err := cache.Use(cache.Answers, hex.EncodeToString(sum[:8]))
	return filepath.Join(entry.Dir, "answers.json"), err
}

// recall returns the memory of the test, or nil. Whoever deletes the test begins anew.
func (s *stackTest) recall() *memory {
	if !exists(s.file) {
		return nil
	}
	m := new(memory)
	name, _ := s.memoryFile() // without a cache there is no memory
	if text, err := outside.ReadFile(name, largestRecording); err != nil || json.Unmarshal(text, m) != nil {
		return nil
	}
	return m
}

// remember keeps what has led to a text of the test.
func (s *stackTest) remember(text []byte) error {
	m := memory{
		Text: string(text), Files: s.Files, Recordings: s.recordings, Options: s.Given, Answers: s.answers,
		PlanHash: s.planHash(), Remedies: s.Remedies, PanicIsCrash: s.PanicIsCrash, Ran: s.ran,
	}
	name, err := s.memoryFile()
	if err == nil {
		err = os.MkdirAll(filepath.Dir(name), 0o700)
	}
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
	}
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}
