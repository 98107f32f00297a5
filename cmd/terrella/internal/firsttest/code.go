package firsttest

// This file writes what the probe has found as the code of a test.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

// ChecksData reports whether the test uses workload.Serial.
func (s *stackTest) ChecksData() bool { return s.found.ChecksData }

// Writes reports whether the programs have accepted a request that may write.
func (s *stackTest) Writes() bool {
	return slices.ContainsFunc(s.found.Requests, explore.Request.Writes)
}

// ChecksTransactions reports whether the test looks for those that are left open.
func (s *stackTest) ChecksTransactions() bool {
	return s.ran != nil && s.Plan.Databases != nil && s.found.OpenTransaction == ""
}

// Server returns that of the test's clients, for which a path is enough.
func (s *stackTest) Server() string { return s.found.Requests[0].Server }

// Requests returns the lines of the test's list.
func (s *stackTest) Requests() (lines []string) {
	for _, r := range s.found.Requests {
		line := s.literal(r) + ","
		switch {
		case r.Status == 0:
			line = "// " + line + " // gets no response even without faults"
		case !r.Works():
			line = fmt.Sprintf("// %s // gets status %d even without faults", line, r.Status)
		case r.Diverted:
			line += " // is redirected to another page"
		case r.HasErrors:
			line += " // gets errors of GraphQL"
		case !r.Accepted():
			line += fmt.Sprint(" // gets status ", r.Status)
		}
		lines = append(lines, line)
	}
	return lines
}

// literal returns the expression for a request.
func (s *stackTest) literal(r explore.Request) string {
	if r.Server != s.Server() {
		r.Target = r.Server + r.Target
	}
	if head, ok := strings.CutSuffix(r.String(), r.Body); ok && r.Header != nil && goString(r.Body)[0] == '`' {
		return goString(head) + " + " + goString(r.Body)
	}
	return goString(r.String())
}

func goString(text string) string {
	if strings.Contains(text, `"`) && strconv.CanBackquote(text) {
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}

// A paragraph is one statement of a test's setup. It has one of its fields, which are Go.
type paragraph struct {
	Requests         []string
	Query, SetHeader string
	// Once is a request that may work only for the first client, such as the registration of a fixed account.
	Once string
}

// Preparation returns the SQL that comes before any request. It stays out of Connect, which may be tried again.
func (s *stackTest) Preparation() []paragraph {
	return s.paragraphs(s.found.Setup[:s.firstOfConnect()])
}

// Connect returns the rest of the setup.
func (s *stackTest) Connect() []paragraph { return s.paragraphs(s.found.Setup[s.firstOfConnect():]) }

func (s *stackTest) firstOfConnect() (i int) {
	for i < len(s.found.Setup) && s.found.Setup[i].SQL != "" {
		i++
	}
	return i
}

func (s *stackTest) paragraphs(steps []explore.Step) (all []paragraph) {
	if s.found.Requests == nil {
		return nil
	}
	isRequest := func(step explore.Step) bool { return step.Method != "" }
	for i, step := range steps {
		switch last := len(all) - 1; {
		case step.SQL != "":
			all = append(all, paragraph{Query: fmt.Sprintf("stack.Query(%q, %s)", step.Database, goString(step.SQL))})
		case step.Credential == explore.ProviderCredential:
			all = append(all, paragraph{SetHeader: `c.Header.Set("Authorization", "Bearer "+login.Token(""))`})
		case step.Credential != "":
			name, value, _ := strings.Cut(step.Credential, ": ")
			all = append(all, paragraph{SetHeader: fmt.Sprintf("c.Header.Set(%q, %q)", name, value)})
		case !s.ChecksData() && !requests.Varies(step.String()) && slices.ContainsFunc(steps[i+1:], isRequest):
			all = append(all, paragraph{Once: s.literal(step.Request)})
		case last >= 0 && all[last].Requests != nil:
			all[last].Requests = append(all[last].Requests, s.literal(step.Request))
		default:
			all = append(all, paragraph{Requests: []string{s.literal(step.Request)}})
		}
	}
	return all
}
