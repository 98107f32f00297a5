package cache

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// LimitVariable sets the size limit of the cache.
const LimitVariable = "TERRELLA_CACHE_SIZE"

// defaultLimit holds two toolchains and about fifty test binaries.
const defaultLimit = 1 << 30

// Limit returns how many bytes the cache may hold beside what is in use.
func Limit() (int64, error) {
	text := os.Getenv(LimitVariable)
	if text == "" {
		return defaultLimit, nil
	}
	n, err := ParseSize(text)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", LimitVariable, err)
	}
	return n, nil
}

// Images is the kind of the entries that hold container images.
const Images = "images"

// defaultImageLimit is what images may take beyond defaultLimit. Without an allowance of their own, one large image
// would push out the toolchain.
const defaultImageLimit = 10 << 30

// ImageLimit returns how many bytes images may take. A limit that the user has set is shared with all other entries.
func ImageLimit() (int64, error) {
	if os.Getenv(LimitVariable) == "" {
		return defaultImageLimit, nil
	}
	return Limit()
}

var sizeForm = regexp.MustCompile(`^(\d+(?:\.\d+)?) ?(?:([kmgt])(ib?|b)?|b)$`)

// ParseSize reads a size such as 512MiB, 1.5GB or 2g. A letter alone is a power of 1,024, as for du.
func ParseSize(text string) (int64, error) {
	if m := sizeForm.FindStringSubmatch(strings.ToLower(strings.TrimSpace(text))); m != nil {
		n, _ := strconv.ParseFloat(m[1], 64) // too many digits give infinity
		step := 1024.0
		if m[3] == "b" {
			step = 1000
		}
		for i := 0; m[2] != "" && i <= strings.Index("kmgt", m[2]); i++ {
			n *= step
		}
		if n >= 1 && n < 1<<63 {
			return int64(n), nil
		}
	}
	return 0, fmt.Errorf("%q is no size: want one such as 512MiB or 2GiB", text)
}
