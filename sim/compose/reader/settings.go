package main

import (
	"os"
	"slices"
	"strings"
)

// settings returns all that the compose file was filled in with, its commands and its secrets. A variable
// such as API_SECRET may reach a service under any other name, so the services alone don't tell what to mask.
func (p *project) settings() []string {
	all := p.Environment.Values()
	for _, s := range p.Services {
		all = append(all, strings.Join(slices.Concat(s.Entrypoint, s.Command), "\x00"))
		for name, value := range s.Environment {
			if value != nil {
				all = append(all, name+"="+*value)
			}
		}
	}
	for _, secret := range p.Secrets {
		value := secret.Content
		if secret.File != "" {
			data, _ := os.ReadFile(secret.File) // a service that mounts it reports the error
			value = string(data)
		} else if secret.Environment != "" {
			value = p.Environment[secret.Environment]
		}
		all = append(all, "SECRET="+value)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
