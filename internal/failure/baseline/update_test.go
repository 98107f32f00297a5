package baseline

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

func adding(found ...plan.Anomaly) func(*File) { return func(f *File) { f.Add(found, false) } }

func update(t *testing.T, name string, change func(*File)) {
	t.Helper()
	if err := Update(name, change); err != nil {
		t.Error(err)
	}
}

func edit(t *testing.T, name, old, replacement string) {
	t.Helper()
	text, err := os.ReadFile(name)
	if err == nil {
		err = os.WriteFile(name, []byte(strings.Replace(string(text), old, replacement, 1)), 0o666)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func mustRead(t *testing.T, name string) *File {
	t.Helper()
	f, err := Read(name)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestEditInTheMiddleOfAWriteStays(t *testing.T) {
	name := filepath.Join(t.TempDir(), "a.baseline")
	update(t, name, adding(trip("cars")))
	var once sync.Once
	update(t, name, func(f *File) {
		once.Do(func() { edit(t, name, "\nfinding", "\n# Ann is on it.\nfinding") })
		adding(trip("rooms"))(f)
	})
	f := mustRead(t, name)
	if !strings.Contains(string(f.Encode()), "# Ann is on it.") || !f.Covers([]plan.Anomaly{trip("cars", "rooms")}) {
		t.Errorf("something is lost:\n%s", f.Encode())
	}
}

func TestUpdatesAtOnceLoseNothing(t *testing.T) {
	name := filepath.Join(t.TempDir(), "a.baseline")
	const count = 8
	var updates sync.WaitGroup
	for i := range count {
		updates.Go(func() { update(t, name, adding(trip(fmt.Sprint("table", i)))) })
	}
	updates.Wait()
	if f := mustRead(t, name); len(f.Entries) != count {
		t.Errorf("want %d findings in\n%s", count, f.Encode())
	}
}

func TestDamagedFileIsNotOverwritten(t *testing.T) {
	name := filepath.Join(t.TempDir(), "a.baseline")
	update(t, name, adding(trip("cars")))
	edit(t, name, "\nfinding", "\n<<<<<<< HEAD\nfinding")
	err := Update(name, adding(trip("rooms")))
	if text, _ := os.ReadFile(name); err == nil || !strings.Contains(string(text), "<<<<<<<") {
		t.Errorf("the error is %v, and the file has\n%s", err, text)
	}
}

func TestSweepDropsOnlyWhatWasThereWhenItBegan(t *testing.T) {
	name := filepath.Join(t.TempDir(), "a.baseline")
	update(t, name, adding(trip("cars")))
	edit(t, name, "\nfinding", "\n# old\nfinding")
	before := mustRead(t, name)
	edit(t, name, "# old", "# old\n# new")
	update(t, name, func(f *File) {
		adding(trip("rooms"))(f)
		f.SetWorking(nil, []string{"POST /rooms"})
	})

	update(t, name, func(f *File) {
		f.Drop(before, nil, func(plan.Anomaly) bool { return true })
		f.SetWorking(before, []string{"POST /trips"})
	})
	text := string(mustRead(t, name).Encode())
	for part, want := range map[string]bool{
		"missing cars": false, "# old": false,
		"missing rooms": true, "# new": true, "works POST /rooms": true, "works POST /trips": true,
	} {
		if strings.Contains(text, part) != want {
			t.Errorf("%q should be there: %t\n%s", part, want, text)
		}
	}
}

func withPowerFailure(a plan.Anomaly) plan.Anomaly {
	a.PowerFailure = true
	return a
}

func TestPowerFailureCoversNoMilderFault(t *testing.T) {
	name := filepath.Join(t.TempDir(), "a.baseline")
	update(t, name, adding(withPowerFailure(trip("cars", "rooms"))))
	edit(t, name, "\nfinding", "\n# Nothing is synced.\nfinding")
	f := mustRead(t, name)
	if !f.Covers([]plan.Anomaly{withPowerFailure(trip("cars"))}) || f.Covers([]plan.Anomaly{trip("cars")}) {
		t.Errorf("want the loss covered only with a power failure:\n%s", f.Encode())
	}

	update(t, name, adding(trip("cars")))
	f = mustRead(t, name)
	if !f.Covers([]plan.Anomaly{trip("cars"), withPowerFailure(trip("cars", "rooms"))}) {
		t.Errorf("a loss is not covered:\n%s", f.Encode())
	}
	if f.Covers([]plan.Anomaly{trip("rooms")}) {
		t.Errorf("rooms are covered without a power failure:\n%s", f.Encode())
	}
	if text := string(f.Encode()); strings.Count(text, "# Nothing is synced.") != 1 {
		t.Errorf("want the comment once:\n%s", text)
	}
}

func TestUpdateLearnsThatAFindingNeedsAPowerFailure(t *testing.T) {
	for want, met := range map[string][]plan.Anomaly{
		"baseline 2": {withPowerFailure(trip("cars"))},
		"baseline 1": {withPowerFailure(trip("cars")), trip("cars")},
	} {
		f := new(File)
		f.Add([]plan.Anomaly{trip("cars")}, false)
		f.Drop(f.Clone(), met, func(plan.Anomaly) bool { return true })
		if text := string(f.Encode()); !strings.Contains(text, want) || len(f.Entries) != 1 || !f.Covers(met) {
			t.Errorf("want %s with one finding:\n%s", want, text)
		}
	}
}

func TestUpdateLearnsThatAStormsFindingNeedsAPowerFailure(t *testing.T) {
	plain, met := []plan.Anomaly{trip("cars")}, []plan.Anomaly{withPowerFailure(trip("cars"))}
	sought := func(plan.Anomaly) bool { return true }

	alone := new(File)
	alone.Add(plain, true)
	alone.Drop(alone.Clone(), met, sought)
	if alone.Covers(plain) || !alone.Covers(met) {
		t.Errorf("want the loss covered only with a power failure:\n%s", alone.Encode())
	}

	beside := new(File)
	beside.Add(met, false)
	beside.Add(plain, true)
	beside.Drop(beside.Clone(), met, sought)
	if !beside.Covers(plain) {
		t.Errorf("what a storm has shown beyond the sweep is gone:\n%s", beside.Encode())
	}
}
