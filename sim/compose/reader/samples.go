package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// sampleOf returns the sample that lies beside a missing file, "" if there is none.
func sampleOf(name string) string {
	if exists(name) {
		return ""
	}
	dir, base := filepath.Split(name)
	for _, word := range []string{"example", "sample", "template", "dist"} {
		ext := filepath.Ext(base)
		samples := []string{base + "." + word, base + "-" + word, base + "_" + word,
			strings.TrimSuffix(base, ext) + "." + word + ext}
		if strings.HasPrefix(base, ".env") || ext == ".env" || base == "env" {
			samples = append(samples, ".env."+word, word+".env", "env."+word)
		}
		if i := slices.IndexFunc(samples, func(s string) bool { return exists(dir + s) }); i >= 0 {
			return dir + samples[i]
		}
	}
	return ""
}

// orSample returns the name of a file of settings, or with a note that of its sample. Such files are seldom
// committed, so a fresh clone has only the sample.
func orSample(name string, notes *[]string) string {
	sample := sampleOf(name)
	if sample == "" {
		return name
	}
	note := fmt.Sprintf("%s does not exist, so %s is read in its place", filepath.Base(name), filepath.Base(sample))
	if !slices.Contains(*notes, note) {
		*notes = append(*notes, note)
	}
	return sample
}

// orSample is that function for a file of the service.
func (s *service) orSample(name string) string {
	var notes []string
	name = orSample(name, &notes)
	for _, text := range notes {
		s.omit("%s", text)
	}
	return name
}
