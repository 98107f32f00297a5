package measure

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var errInterrupted = errors.New("interrupted")

// stored returns the name of a file with some text, and collects the warnings of the test.
func stored(t testing.TB, text string) (file string, warned *strings.Builder) {
	file, warned = filepath.Join(t.TempDir(), "result"), new(strings.Builder)
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	before := warnings
	warnings = warned
	t.Cleanup(func() { warnings = before })
	return file, warned
}

func TestOnceKeepsTheFirstResultAndNoError(t *testing.T) {
	file := filepath.Join(t.TempDir(), "new", "result")
	if _, err := Once(file, func() (int, error) { return 1, errInterrupted }); err != errInterrupted {
		t.Fatalf("got %v; want the error of the measurement", err)
	}
	for _, measured := range []int{2, 3} {
		if got, err := Once(file, func() (int, error) { return measured, nil }); got != 2 || err != nil {
			t.Errorf("got %d, %v; want 2, the first result", got, err)
		}
	}
}

func TestOnceSaysWhatItDrops(t *testing.T) {
	file, warned := stored(t, "3 s")
	for _, measured := range []string{"new", "newer"} {
		if got, err := Once(file, func() (string, error) { return measured, nil }); got != "new" || err != nil {
			t.Errorf("got %q, %v; want the first new result", got, err)
		}
	}
	if strings.Count(warned.String(), file) != 1 {
		t.Errorf("want one warning that names the file; got %q", warned)
	}
}

// tens returns the series 0, 10, 20 and so on, and how many of its results were measured.
func tens(file string, length, interruptAt int) (all []int, measured int, err error) {
	all, err = Series(file, func(all []int) bool { return len(all) >= length }, func(all []int) (int, error) {
		if len(all) == interruptAt {
			return 0, errInterrupted
		}
		measured++
		return 10 * len(all), nil
	})
	return all, measured, err
}

func TestSeriesResumes(t *testing.T) {
	file := filepath.Join(t.TempDir(), "new", "results")
	if _, _, err := tens(file, 4, 2); err != errInterrupted {
		t.Fatalf("got %v; want the error of the measurement", err)
	}
	for _, tt := range []struct{ length, measured int }{{4, 2}, {4, 0}, {1, 0}, {5, 1}} {
		all, measured, err := tens(file, tt.length, -1)
		if want := []int{0, 10, 20, 30, 40}[:tt.length]; !slices.Equal(all, want) || measured != tt.measured {
			t.Errorf("got %v, %v with %d measured; want %v with %d", all, err, measured, want, tt.measured)
		}
	}
}

// The half of "10" is valid JSON, and must not be taken for a result.
func TestSeriesDropsAnIncompleteLine(t *testing.T) {
	file, warned := stored(t, "0\n1")
	if all, measured, err := tens(file, 3, -1); !slices.Equal(all, []int{0, 10, 20}) || measured != 2 {
		t.Errorf("got %v, %v with %d measured; want 0, 10, 20 with 2", all, err, measured)
	}
	if text, _ := os.ReadFile(file); string(text) != "0\n10\n20\n" || !strings.Contains(warned.String(), file+":2") {
		t.Errorf("the file holds %q, and the warning is %q", text, warned)
	}
}

func TestSeriesRefusesADamagedLine(t *testing.T) {
	file, _ := stored(t, "0\n?\n20\n")
	if _, _, err := tens(file, 3, -1); err == nil || !strings.Contains(err.Error(), file+":2") {
		t.Errorf("got %v; want an error that names the line", err)
	}
}

func TestOnlyATemporaryDirIsRemoved(t *testing.T) {
	for _, named := range []string{"", t.TempDir()} {
		dir, cleanup, err := Dir(named)
		if err != nil {
			t.Fatal(err)
		}
		cleanup()
		if _, err := os.Stat(dir); (err == nil) != (named != "") {
			t.Errorf("Dir(%q), after cleanup: %v", named, err)
		}
	}
}
