package launcher

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// ownVariables describe this system, or name its programs and sockets, so the container keeps its own values.
var ownVariables = strings.Fields(`PATH PWD OLDPWD SHELL SHLVL TMPDIR HOSTNAME XDG_CACHE_HOME XDG_RUNTIME_DIR BASH_ENV _
	GOROOT GOCACHE GOCACHEPROG GOBIN GOENV GOTMPDIR GOTOOLCHAIN GOOS GOARCH CC CXX SDKROOT LD_PRELOAD LD_LIBRARY_PATH
	CGO_CFLAGS CGO_CPPFLAGS CGO_CXXFLAGS CGO_LDFLAGS PKG_CONFIG_PATH LANG LC_ALL LC_CTYPE
	SSH_AUTH_SOCK SSH_AGENT_PID SSH_ASKPASS`)

// These variables name servers and certificates, which the container may have to find under other names.
var (
	proxyVariables       = strings.Fields("HTTP_PROXY HTTPS_PROXY ALL_PROXY http_proxy https_proxy all_proxy GOPROXY")
	certificateVariables = strings.Fields("SSL_CERT_FILE SSL_CERT_DIR GIT_SSL_CAINFO CURL_CA_BUNDLE")
)

// An environment has the variables of a job. The engine is only given their names, and takes the values from its own
// environment, so that no secret shows in a list of processes.
type environment struct {
	ofEngine []string // as NAME=value
	names    []string
	files    []string // that were made for the container to read
}

// translate returns the environment of a job, given the variables that it would have on this machine.
func (s *setup) translate(variables []string) (environment, error) {
	e := environment{ofEngine: slices.Clone(variables)}
	for _, v := range variables {
		name, value, _ := strings.Cut(v, "=")
		inside := value
		switch {
		case name == "" || strings.ContainsAny(name, "*% ") || slices.Contains(ownVariables, name):
			continue
		case slices.Contains(proxyVariables, name):
			inside = replaceLoopback(value, s.hostName())
		case slices.Contains(certificateVariables, name):
			file, err := copyCertificates(value)
			if err != nil {
				return e, fmt.Errorf("cannot give the certificates of %s to the container: %w", name, err)
			} else if file == "" {
				continue
			}
			inside, e.files = file, append(e.files, file)
			if name == "SSL_CERT_DIR" {
				inside = filepath.Dir(file)
			}
		}
		if inside != value {
			name = translatedPrefix + name
			e.ofEngine = append(e.ofEngine, name+"="+inside)
		}
		if !slices.Contains(e.names, name) {
			e.names = append(e.names, name)
		}
	}
	return e, nil
}

// hostName returns the name under which containers reach this machine, if the engine has a virtual machine.
func (s *setup) hostName() string {
	if strings.HasPrefix(filepath.Base(s.Engine), "podman") {
		return "host.containers.internal"
	}
	return "host.docker.internal"
}

var (
	listedURL   = regexp.MustCompile(`[^,|]+`)
	loopbackURL = regexp.MustCompile(
		`(?i)^((?:\w+://)?(?:[^/]*@)?)(?:localhost|127(?:\.\d+){3}|\[::1\])((?::\d+)?(?:/.*)?)$`)
)

// replaceLoopback puts a host in the place of the loopback addresses in a list of URLs, which may lack their schemes.
func replaceLoopback(list, host string) string {
	return listedURL.ReplaceAllStringFunc(list, func(url string) string {
		return loopbackURL.ReplaceAllString(url, "${1}"+host+"${2}")
	})
}

// copyCertificates joins a list of files and directories into one file in the directory of the setup, since engines
// don't share places such as /etc. It returns "" if there is nothing to read.
func copyCertificates(list string) (string, error) {
	var bundle []byte
	for _, path := range filepath.SplitList(list) {
		files := []string{path}
		entries, _ := os.ReadDir(path) // it may be a file
		for _, entry := range entries {
			files = append(files, filepath.Join(path, entry.Name()))
		}
		for _, file := range files {
			if data, err := os.ReadFile(file); err == nil {
				bundle = append(append(bundle, data...), '\n')
			}
		}
	}
	dir, err := home()
	if err != nil || bundle == nil {
		return "", err
	}
	dir = filepath.Join(dir, fmt.Sprintf("certificates-%.8x", hashOf(string(bundle))))
	file := filepath.Join(dir, "bundle.pem")
	if exists(file) {
		return file, nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	return file, wholefile.Write(file, bundle)
}
