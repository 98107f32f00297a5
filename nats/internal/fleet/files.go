package fleet

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// The names of objects that are no shared files begin with one of these.
const (
	largeFailures = "large-failures/"
	corpusWorlds  = "worlds/"
)

// Share gives a file to all workers, under a name with slashes.
func (f *Fleet) Share(ctx context.Context, name string, data []byte) error {
	return f.putObject(ctx, f.filesBucket(), name, data)
}

// A sharedFile is a file in one of the campaign's object stores.
type sharedFile struct {
	bucket string
	entry  *jetstream.ObjectInfo
}

func (f *Fleet) sharedFiles(ctx context.Context) (all []sharedFile, err error) {
	for _, store := range []struct{ bucket, others string }{
		{f.filesBucket(), largeFailures}, {f.corpusBucket(), corpusWorlds},
	} {
		entries, err := f.objects(ctx, store.bucket)
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			if !strings.HasPrefix(entry.Name, store.others) {
				all = append(all, sharedFile{store.bucket, entry})
			}
		}
	}
	return all, nil
}

// Fetch writes the failure files that were shared into a directory, and returns their names there, which
// follow from what they hold. All else that was shared stays where it is. If a file can't be fetched,
// or is from a newer release, Fetch writes the others and returns an error.
func (f *Fleet) Fetch(ctx context.Context, dir string) ([]string, error) {
	all, err := f.sharedFiles(ctx)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	var names []string
	var trouble []error
	for _, shared := range all {
		data, err := f.object(ctx, shared.bucket, shared.entry, plan.MaxFile)
		if err != nil {
			if trouble = append(trouble, err); !errors.Is(err, errUnusable) {
				break // the server is away
			}
			continue
		}
		var head struct{ Schema int }
		_ = json.Unmarshal(data, &head) // Decode says what is wrong with it
		if err := outside.CheckVersion("failure file", head.Schema, plan.Schema); err != nil {
			trouble = append(trouble, fmt.Errorf("%q: %w", shared.entry.Name, err))
			continue
		}
		file, err := migrate.DecodeFailure(data)
		if err != nil {
			f.note("%s was shared, and is left where it is: it %v", shared.entry.Name, err)
			continue
		}
		sum := sha256.Sum256(data)
		name := fmt.Sprintf("%s/failure-%x.json", findings.FromFile(file, "").Key().ID, sum[:8])
		err = wholefile.WriteIn(root, filepath.FromSlash(name), func(to io.Writer) error {
			_, err := to.Write(data)
			return err
		})
		if err != nil {
			return names, err
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.Compact(names), errors.Join(trouble...)
}
