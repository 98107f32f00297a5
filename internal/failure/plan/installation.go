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
	// Images has the digest of each container image, by the name that the test has for it.
	Images map[string]string `json:"images,omitempty"`
	// Processor names the one that generated code could see. It is empty if there was no such code.
	Processor string `json:"processor,omitempty"`
}

// SimulatedProcessor is the Processor of a machine that has hidden its own.
const SimulatedProcessor = "simulated"

// ShowsRealProcessor reports whether the run may depend on the processor of its machine.
func (i *Installation) ShowsRealProcessor() bool {
	return i != nil && i.Processor != "" && i.Processor != SimulatedProcessor
}

// OtherProcessor reports whether generated code has seen different processors in two installations.
func (i *Installation) OtherProcessor(other *Installation) bool {
	return i != nil && other != nil && i.Processor != "" && other.Processor != "" && i.Processor != other.Processor
}

// Differences returns the files that both installations have, with other contents. Images come first,
// and then programs.
func (i *Installation) Differences(other *Installation) (names []string) {
	if i == nil || other == nil {
		return nil
	}
	for _, pair := range [][2]map[string]string{
		{i.Images, other.Images}, {i.Programs, other.Programs}, {i.Libraries, other.Libraries},
	} {
		for _, name := range slices.Sorted(maps.Keys(pair[0])) {
			if hash, ok := pair[1][name]; ok && hash != pair[0][name] {
				names = append(names, name)
			}
		}
	}
	return names
}
