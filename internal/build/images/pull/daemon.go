package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
)

// daemonSettings are what Docker's daemon.json says about registries.
type daemonSettings struct {
	Mirrors  []string `json:"registry-mirrors"`
	Insecure []string `json:"insecure-registries"`

	problems []string // lines for the error of a failed pull
}

// daemonFiles returns where Docker Desktop, rootless Docker and the system's Docker keep their settings.
func daemonFiles() []string {
	var files []string
	if home, err := os.UserHomeDir(); err == nil {
		files = append(files,
			filepath.Join(cmp.Or(os.Getenv("DOCKER_CONFIG"), filepath.Join(home, ".docker")), "daemon.json"),
			filepath.Join(cmp.Or(os.Getenv("XDG_CONFIG_HOME"), filepath.Join(home, ".config")), "docker/daemon.json"))
	}
	return append(files, "/etc/docker/daemon.json")
}

// readDaemonSettings reads the first of the files that it can open, since a daemon has only one.
func readDaemonSettings(files []string) (s daemonSettings) {
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		if err := json.Unmarshal(data, &s); err != nil && strings.TrimSpace(string(data)) != "" {
			return daemonSettings{problems: []string{fmt.Sprintf("\n  %s is invalid, and was ignored: %v", file, err)}}
		}
		break
	}
	return s
}

// mirrorsOf returns the mirrors to try for an image. As in Docker, they stand in for Docker Hub only.
func (s daemonSettings) mirrorsOf(ref name.Reference) (mirrors []*url.URL) {
	if ref.Context().RegistryStr() != name.DefaultRegistry {
		return nil
	}
	for _, text := range s.Mirrors {
		if !strings.Contains(text, "://") {
			text = "https://" + text
		}
		if u, err := url.Parse(text); err == nil && u.Host != "" {
			mirrors = append(mirrors, u)
		}
	}
	return mirrors
}

// isInsecure reports whether a registry may be reached by plain HTTP.
func (s daemonSettings) isInsecure(host string) bool {
	addr, _ := netip.ParseAddr((&url.URL{Host: host}).Hostname()) // no network contains the zero address
	return slices.ContainsFunc(s.Insecure, func(entry string) bool {
		network, err := netip.ParsePrefix(entry)
		return strings.TrimPrefix(entry, "http://") == host || err == nil && network.Contains(addr)
	})
}
