package setup

import (
	"os"
	"regexp"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// maxComposeFile is far larger than any compose file that a person writes.
const maxComposeFile = 16 << 20

// builtNames returns the names that docker compose build gives to the images of services in this shell, or nil if the
// shell has no part in them. Worlds ignore the shell's variables, so they may know an image by another name.
func builtNames(files []string) (map[string][]string, error) {
	variables := []string{"COMPOSE_PROJECT_NAME"}
	for _, file := range files {
		text, _ := outside.ReadFile(file, maxComposeFile) // the reader says what is wrong
		variables = append(variables, variablesInNames(text)...)
	}
	var flags []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(variables))) {
		if value := os.Getenv(name); value != "" {
			flags = append(flags, "-env", name+"="+value)
		}
	}
	if flags == nil {
		return nil, nil
	}
	services, err := readServices(files, flags...)
	names := make(map[string][]string)
	for _, s := range services {
		names[s.Name] = s.ImageNames
	}
	return names, err
}

var (
	nameLine    = regexp.MustCompile(`(?m)(?:^name|\bimage)["']?\s*:.*`)
	variableUse = regexp.MustCompile(`\$\{?(\w+)`)
)

// variablesInNames returns the variables that a compose file uses in the names of its project and its images. Others
// may hold secrets, which must not show on the reader's command line.
func variablesInNames(file []byte) (names []string) {
	text, _ := outside.Text(file)
	for _, line := range nameLine.FindAllString(string(text), -1) {
		for _, use := range variableUse.FindAllStringSubmatch(line, -1) {
			names = append(names, use[1])
		}
	}
	return names
}
