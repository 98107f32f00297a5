package explore

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A fake is a System whose tables are lists of texts. Its only statement of SQL is "copy A to B".
type fake struct {
	mu      sync.Mutex // handlers run with it
	handler http.Handler
	tables  map[string][]string
	lastID  int
	tick    func() // may be nil
}

func (f *fake) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.locked(func() { f.handler.ServeHTTP(w, r) })
}

func (f *fake) locked(do func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do()
}

// add puts a new id into some tables.
func (f *fake) add(tables ...string) (id string) {
	f.lastID++
	for _, name := range tables {
		f.tables[name] = append(f.tables[name], strconv.Itoa(f.lastID))
	}
	return strconv.Itoa(f.lastID)
}

func (f *fake) Read() (s state.State, _ error) {
	f.locked(func() {
		for name, values := range f.tables {
			t := s.Table(state.Table{Name: name})
			for _, value := range values {
				t.Rows = append(t.Rows, state.Row{}.With("id", value))
			}
		}
	})
	return s, nil
}

func (f *fake) Exec(_, sql string) error {
	var from, to string
	_, err := fmt.Sscanf(sql, "copy %s to %s", &from, &to)
	if err == nil {
		f.locked(func() { f.tables[to] = slices.Clone(f.tables[from]) })
	}
	return err
}

func (f *fake) MoveSequences() error {
	f.locked(func() { f.lastID += 10_000 })
	return nil
}

func (f *fake) Wait(time.Duration) {
	if f.tick != nil {
		f.locked(f.tick)
	}
}

func (f *fake) Linger(time.Duration)           {}
func (f *fake) Calls() []Call                  { return nil }
func (f *fake) Logged(string, func()) []string { return nil }
func (f *fake) OpenTransaction() error         { return nil }

// run explores a program, which starts anew for each world.
func run(program func(*fake) http.Handler, g Guesses) *Findings {
	f := new(fake)
	server := httptest.NewServer(f)
	defer server.Close()
	g.Servers, g.Databases = []string{server.URL}, []string{"db"}
	return Run(g, func(visit func(System)) {
		f.locked(func() {
			f.tables, f.lastID = make(map[string][]string), 0
			f.handler = program(f)
		})
		visit(f)
	})
}

func always(h http.Handler) func(*fake) http.Handler { return func(*fake) http.Handler { return h } }

func post(path, body string, fuller ...string) Route {
	return Route{Method: http.MethodPost, Paths: []string{path}, Body: body, Fuller: fuller}
}

func stepsOf(f *Findings) (texts []string) {
	for _, s := range f.Setup {
		texts = append(texts, s.String()+s.SQL+s.Credential)
	}
	return texts
}

func rowsOf(f *Findings) (texts []string) {
	for _, r := range f.Table.Routes {
		texts = append(texts, strings.TrimSpace(fmt.Sprintln(r.Outcome, r.Route, r.Request.Changes.Tables, r.Message)))
	}
	return texts
}

func equal(t *testing.T, got []string, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func (f *fake) Mail() func() [][]string { return func() [][]string { return nil } }

func (f *fake) Token() string { return "" }
