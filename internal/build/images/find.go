package images

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// PullVariable lets tests pull from any source when it is set to "missing".
const PullVariable = "TERRELLA_PULL"

// ErrMissing is wrapped by the error for an image that the cache lacks, and that a test may not pull.
var ErrMissing = errors.New("not in the cache")

// found has a *finding for each image that this process has asked for.
var found sync.Map

type finding struct {
	sync.Mutex
	image *Image
}

func findingKey(r reference) [2]string {
	root, _ := cache.Root() // lookUp reports the error
	return [2]string{root, r.String()}
}

func forget(r reference) { found.Delete(findingKey(r)) }

// Find returns an image for a test, and keeps it in the cache until the process ends. A name means the same image for
// as long as the process runs, even if another process moves the tag. Callers share the result, and must not change it.
//
// An image that the cache lacks is pulled only if its registry is on loopback, or if PullVariable allows it. Only then
// is puller called, which returns the binary of [Puller].
func Find(name string, puller func() (string, error)) (*Image, error) {
	r, err := parse(name)
	if err != nil {
		return nil, err
	}
	value, _ := found.LoadOrStore(findingKey(r), new(finding))
	f := value.(*finding)
	f.Lock()
	defer f.Unlock()
	if f.image == nil {
		f.image, err = find(r, puller)
	}
	return f.image, err
}

// Cached reports whether Find would return an image without pulling it.
func Cached(name string) bool {
	_, err := Find(name, nil)
	return err == nil
}

func find(r reference, puller func() (string, error)) (*Image, error) {
	image, err := lookUp(r)
	if !errors.Is(err, ErrMissing) {
		return image, err
	}
	policy := os.Getenv(PullVariable)
	if policy != "" && policy != "missing" {
		return nil, fmt.Errorf("%s is %q; set it to missing, or leave it unset", PullVariable, policy)
	}
	if puller == nil || policy == "" && !r.onLoopback() {
		return nil, fmt.Errorf("the image %s is %w; run: terrella pull %s", r.short(), err, shell.Quote(r.short()))
	}
	binary, err := puller()
	if err != nil {
		return nil, fmt.Errorf("cannot build the program that pulls %s: %w", r.short(), err)
	}
	// The workers of a test all miss the image at once. One of them pulls it, and the others wait.
	entry, err := cache.Use(cache.Images, tagName(r))
	if err != nil {
		return nil, err
	}
	if unlock, err := wholefile.Lock(entry.Dir, lockWait); err == nil {
		defer unlock()
	}
	if image, err := lookUp(r); !errors.Is(err, ErrMissing) {
		return image, err
	}
	pulled, err := pull(context.Background(), binary, Request{Name: r.String(), loopback: policy == ""})
	if err != nil {
		return nil, err
	}
	return pulled[0].Image, nil
}
