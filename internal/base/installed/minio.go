package installed

import (
	"path/filepath"
	"slices"
)

// MinIO returns the path of MinIO's server. It looks in environments of conda, then on the PATH, because tests are
// written for the release that conda-forge has.
func MinIO() (server string, err error) {
	for _, dir := range slices.Concat(inConda(), onPath()) {
		if server := filepath.Join(dir, "minio"); isProgram(server) {
			return server, nil
		}
	}
	return "", absence("MinIO is not installed. Run\n    micromamba create -n minio-server -c conda-forge minio-server")
}
