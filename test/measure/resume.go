package measure

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// warnings is told of each stored result that is dropped.
var warnings io.Writer = os.Stderr

// Dir returns the absolute path of the directory for a command's results. If the user has named none, it makes a
// temporary one, which cleanup removes.
func Dir(named string) (dir string, cleanup func(), err error) {
	cleanup = func() {}
	if named == "" {
		if named, err = os.MkdirTemp("", "terrella-measure-"); err != nil {
			return "", nil, err
		}
		cleanup = func() { os.RemoveAll(named) }
	}
	dir, err = filepath.Abs(named)
	return dir, cleanup, err
}

// Once returns the result that a file holds. If there is none, it calls measure and stores the result as JSON.
// An error is not stored, so the next run tries again.
func Once[T any](file string, measure func() (T, error)) (T, error) {
	var stored T
	data, err := os.ReadFile(file)
	if err == nil {
		if json.Unmarshal(data, &stored) == nil {
			return stored, nil
		}
		fmt.Fprintf(warnings, "%s is damaged or has an older format, so this result is measured again\n", file)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return stored, err
	}
	result, err := measure()
	if err != nil {
		return result, err
	}
	if data, err = json.Marshal(result); err != nil {
		return result, err
	}
	return result, wholefile.Write(file, data)
}

// Series returns the shortest list of at least one result that is enough. It takes them from a file with a line of JSON
// for each. When the file has no more, it calls next with the results so far, and appends what next returns.
func Series[T any](file string, enough func([]T) bool, next func([]T) (T, error)) ([]T, error) {
	all, err := readSeries[T](file)
	if err != nil {
		return nil, err
	}
	for n := 1; ; n++ {
		if n > len(all) {
			result, err := next(all)
			if err == nil {
				err = appendLine(file, result)
			}
			if err != nil {
				return nil, err
			}
			all = append(all, result)
		}
		if enough(all[:n]) {
			return all[:n], nil
		}
	}
}

// readSeries returns the results in a file. It cuts off a last line that an interrupted run has left incomplete.
func readSeries[T any](file string) (all []T, _ error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for line := range bytes.Lines(text) {
		if !bytes.HasSuffix(line, []byte("\n")) {
			fmt.Fprintf(warnings, "%s:%d is incomplete, so this result is measured again\n", file, len(all)+1)
			return all, os.Truncate(file, int64(len(text)-len(line)))
		}
		var result T
		if err := json.Unmarshal(line, &result); err != nil {
			return nil, fmt.Errorf("%s:%d: %w; delete the file to measure again", file, len(all)+1, err)
		}
		all = append(all, result)
	}
	return all, nil
}

func appendLine(file string, result any) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		return err
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(f).Encode(result), f.Close())
}
