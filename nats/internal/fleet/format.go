package fleet

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// formatVersion is the version of what a campaign stores. Each value states it, since machines of
// several releases may write to one campaign. A value without a version has version 1. Readers
// ignore members that they don't know, so adding one needs no new version.
const formatVersion = 1

// encode returns a struct as a JSON object with the version as its first member.
func encode(v any) ([]byte, error) {
	data, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	return append(fmt.Appendf(nil, `{"version":%d,`, formatVersion), data[1:]...), nil
}

// decode reads what encode has written.
func decode(data []byte, v any) error {
	var head struct {
		Version int `json:"version"`
	}
	if err := json.Unmarshal(data, &head); err != nil {
		return err
	}
	if err := outside.CheckVersion("campaign", head.Version, formatVersion); err != nil {
		return err
	}
	return json.Unmarshal(data, v)
}

// newer reports whether a value was refused for its version. Such a value is no garbage: it must be
// neither skipped nor removed.
func newer(err error) bool { return errors.Is(err, outside.ErrNewer) }
