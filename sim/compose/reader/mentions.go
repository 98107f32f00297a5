package main

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// settingFiles are the endings of files that may name a host.
var settingFiles = strings.Fields(".env .yml .yaml .json .toml .ini .conf .cfg .hcl .properties")

// mentions finds the services that the variables, the command and the files of settings name as hosts.
func (s *service) mentions() {
	files := s.settingTexts(func(string, *tree.Node) bool { return true })
	s.Mentions = s.hostsIn(strings.Join(slices.Concat(s.Env, s.Entrypoint, s.Command, files), "\n"))
}

// mayMention finds the services that the module of a program on the host names in its files of settings, as hosts or
// by their published ports. It passes over the files of other services, and those of tools in hidden directories.
func (s *service) mayMention(others []stack.Service) {
	foreign := make(map[string]bool)
	for _, other := range others {
		for _, f := range other.Files {
			foreign[f.Source] = foreign[f.Source] || !other.HasGo
		}
	}
	all := strings.Join(s.settingTexts(func(name string, n *tree.Node) bool {
		return !foreign[n.Source] && !strings.Contains(path.Dir(name), "/.")
	}), "\n")
	s.MayMention = s.hostsIn(all)
	for _, other := range others {
		isNamed := func(m stack.Mapping) bool {
			return regexp.MustCompile(fmt.Sprintf(asLocalPort, m.Published)).MatchString(all)
		}
		if slices.ContainsFunc(other.Mappings, isNamed) {
			s.MayMention = append(s.MayMention, other.Name)
		}
	}
}

// settingTexts returns the contents of some of the service's files of settings.
func (s *service) settingTexts(wanted func(name string, n *tree.Node) bool) (texts []string) {
	const mostFiles, largest = 200, 1 << 16
	s.image.Files.Walk("/", func(name string, n *tree.Node) {
		if !slices.Contains(settingFiles, path.Ext(name)) || strings.Contains(name, "compose") ||
			len(texts) > mostFiles {
			return
		}
		if text, ok := n.Text(); ok && len(text) <= largest && wanted(name, n) {
			texts = append(texts, text)
		}
	})
	return texts
}

// hostsIn returns the other services that some settings name.
func (s *service) hostsIn(all string) (names []string) {
	for _, name := range s.project.ServiceNames() {
		other := s.project.Services[name]
		hosts := regexp.QuoteMeta(name)
		for _, alias := range []string{other.ContainerName, other.Hostname} {
			if alias != "" {
				hosts += "|" + regexp.QuoteMeta(alias)
			}
		}
		if name != s.Name && regexp.MustCompile(strings.ReplaceAll(asHost, "HOST", "(?:"+hosts+")")).MatchString(all) {
			names = append(names, name)
		}
	}
	return names
}

// asHost matches a name in a URL, before a port, or as the whole value of a setting.
const asHost = `(?m)(?://|@)HOST(?:[/:;"'\s]|$)|(?:^|[^\w./-])HOST:[0-9]|(?:=|: +)["']?HOST["']?,?\s*$`

// asLocalPort matches a number as the port of this machine, or as the value of a setting for a port.
const asLocalPort = `(?i)(?:localhost:|127\.0\.0\.1:|port["']?\s*[:=]\s*["']?)%d\b`
