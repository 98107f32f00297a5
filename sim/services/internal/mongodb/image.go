// Package mongodb reads the documents of a MongoDB that runs in a real image, for workload.Serial.
package mongodb

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// ImageStorage returns how a real image is read, if it runs mongod.
func ImageStorage(s *image.Startup) control.Storage {
	args, serves := recipe.ServerArguments(s, "mongod")
	if !serves {
		return control.Storage{}
	}
	variable := func(names ...string) string { return recipe.StartupVariable(s, names...) }
	port, account, canRead := accessOf(settingsOf(args, s.ReadFile), variable)
	if !canRead {
		return control.Storage{}
	}
	return control.Storage{Open: func(node any, _ bool) control.Store {
		return &store{node: node.(*sim.Node), port: port, account: account}
	}}
}

// accessOf returns how to reach a server. The variables are those of the official image, of MongoDB's own and of
// Bitnami's. A server that can't be read is named by a test that passes.
func accessOf(settings map[string]string, variable func(...string) string) (port string, a account, canRead bool) {
	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return settings[name] != "" })
	}
	a.password = variable("MONGO_INITDB_ROOT_PASSWORD", "MONGODB_INITDB_ROOT_PASSWORD", "MONGODB_ROOT_PASSWORD")
	if a.password != "" {
		a.user = cmp.Or(variable("MONGO_INITDB_ROOT_USERNAME", "MONGODB_INITDB_ROOT_USERNAME", "MONGODB_ROOT_USER"), "root")
	}
	needsLogin := has("auth", "keyFile") || settings["authorization"] == "enabled"
	switch {
	case needsLogin && a.user == "": // a script has made its users
	case strings.HasPrefix(cmp.Or(settings["tlsMode"], settings["sslMode"], settings["mode"]), "require"):
	case has("shardsvr", "configsvr", "clusterRole"): // a generated id would be on another shard in each run
	case variable("MONGODB_SHARDING_MODE") != "":
	default:
		return cmp.Or(settings["port"], variable("MONGODB_PORT_NUMBER"), "27017"), a, true
	}
	return "", account{}, false
}

// settingLine matches a setting in YAML, without its section, or in the older format with "=".
var settingLine = regexp.MustCompile(`(?m)^[ \t]*(?:\w+\.)*(\w+)[ \t]*[:=][ \t]*["']?([^\s"'#]+)`)

// settingsOf returns the options among a server's arguments, and the settings of the file that they name.
func settingsOf(args []string, readFile func(string) (string, bool)) map[string]string {
	settings := make(map[string]string)
	for i, arg := range args {
		if !strings.HasPrefix(arg, "-") {
			continue
		}
		name, value, hasValue := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		if !hasValue && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") {
			value = args[i+1]
		}
		settings[name] = cmp.Or(value, "true")
	}
	if name := cmp.Or(settings["config"], settings["f"]); name != "" {
		text, _ := readFile(name) // the server says if it is missing
		for _, m := range settingLine.FindAllStringSubmatch(text, -1) {
			settings[m[1]] = cmp.Or(settings[m[1]], m[2])
		}
	}
	return settings
}
