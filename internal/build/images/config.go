package images

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A configuration is what Terrella reads of an image's configuration file.
type configuration struct {
	Config
	id      string
	diffIDs []string // the digests of the uncompressed layers
}

func digestOf(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

func parseConfiguration(data []byte) (configuration, error) {
	var file struct {
		Config struct {
			Config
			ExposedPorts, Volumes map[string]struct{}
		}
		RootFS struct {
			DiffIDs []string `json:"diff_ids"`
		}
	}
	if err := json.Unmarshal(data, &file); err != nil {
		return configuration{}, fmt.Errorf("its configuration is invalid (%w); build the image again", err)
	}
	c := configuration{Config: file.Config.Config, id: digestOf(data), diffIDs: file.RootFS.DiffIDs}
	for port := range file.Config.ExposedPorts {
		if !strings.Contains(port, "/") {
			port += "/tcp"
		}
		c.ExposedPorts = append(c.ExposedPorts, port)
	}
	slices.Sort(c.ExposedPorts)
	c.ExposedPorts = slices.Compact(c.ExposedPorts)
	c.Volumes = slices.Sorted(maps.Keys(file.Config.Volumes))
	return c, nil
}
