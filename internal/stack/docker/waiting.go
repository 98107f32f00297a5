package docker

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A server that tells its clients its own address, as Kafka does, has to know its published port before it starts.
// So tests give it a command that waits for a script, and copy that in once they know the port.
var waitsForScript = regexp.MustCompile(
	`^while\s+\[\s+!\s+-f\s+(/\S+)\s+\];\s*do\s+sleep\s+[0-9.]+;\s*done;\s*(?:exec )?(?:(?:/bin/)?(?:ba)?sh )?(/\S+)$`)

// awaitedScript returns the script that the command of a stand-in waits for and then runs, or "".
func (c *container) awaitedScript() string {
	args := slices.Concat(c.config.Entrypoint, c.config.Cmd)
	if !c.image.standIn || len(args) != 3 || args[1] != "-c" {
		return ""
	}
	if m := waitsForScript.FindStringSubmatch(strings.TrimSpace(args[2])); m != nil && m[1] == m[2] {
		return path.Clean(m[1])
	}
	return ""
}

// Other tests give it an entry script that waits for a text in a file of settings, and then runs the image's own.
var waitsForSettings = regexp.MustCompile(`^(?:#.*\n|\s)*until\s+grep\s+-q\s+"([\w #-]+)"\s+"?(/[^\s";]+)"?[;\s]+` +
	`do\s+sleep\s+[0-9.]+[;\s]+done[;\s]+exec\s+(/\S+)\s+"?\$@"?\s*$`)

// awaitedSettings returns the text and the file that the entry script of a stand-in waits for, and the program that it
// then runs. All are empty if the container has no such script.
func (c *container) awaitedSettings() (text, file, program string) {
	if args := slices.Concat(c.config.Entrypoint, c.config.Cmd); c.image.standIn && len(args) > 0 {
		script, _ := c.file(args[0])
		if m := waitsForSettings.FindSubmatch(script); m != nil {
			return string(m[1]), path.Clean(string(m[2])), string(m[3])
		}
	}
	return "", "", ""
}

// file returns the contents of a file that the test has copied in before the first start.
func (c *container) file(name string) (data []byte, ok bool) {
	for _, f := range slices.Backward(c.files) {
		if f.Path == name {
			return f.Data, true
		}
	}
	return nil, false
}

// waits reports whether the container's command still waits for its script or its settings.
func (c *container) waits() bool {
	text, name, _ := c.awaitedSettings()
	name = cmp.Or(c.awaitedScript(), name)
	data, ok := c.file(name)
	return name != "" && !(ok && strings.Contains(string(data), text))
}

var export = regexp.MustCompile(`(?m)^[ \t]*export[ \t]+(\w+)=["']?([^"'\s$]*)["']?[ \t]*$`)

// exportsOf returns the variables that one of the container's files sets to plain values.
func (c *container) exportsOf(script string) (env []string) {
	data, _ := c.file(script)
	for _, m := range export.FindAllSubmatch(data, -1) {
		env = append(env, string(m[1])+"="+string(m[2]))
	}
	return env
}
