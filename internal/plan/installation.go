package plan

import (
	"maps"
	"slices"
)

// An Installation says which real programs a world has run. It has the SHA-256 of each file, by its name
// without a directory.
type Installation struct {
	Programs  map[string]string `json:"programs,omitempty"`
	Libraries map[string]string `json:"libraries,omitempty"`
}

// Differences returns the files that both installations have, with other contents. Programs come first.
func (i *Installation) Differences(other *Installation) (names []string) {
	if i == nil || other == nil {
		return nil
	}
	for _, pair := range [][2]map[string]string{{i.Programs, other.Programs}, {i.Libraries, other.Libraries}} {
		for _, name := range slices.Sorted(maps.Keys(pair[0])) {
			if hash, ok := pair[1][name]; ok && hash != pair[0][name] {
				names = append(names, name)
			}
		}
	}
	return names
}
