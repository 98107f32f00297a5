package firsttest

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
)

// A clusterNode is one server of a cluster, with the command that starts it.
type clusterNode struct {
	Name string
	// Program is a directory as the user has named it, or a package with a version.
	Program   string
	Args, Env []string
}

var (
	hostName   = regexp.MustCompile(`^[a-z]([a-z0-9-]*[a-z0-9])?$`)
	assignment = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*=`)
)

// readNodes returns the nodes of all --node flags, in their order.
func readNodes(texts []string) ([]clusterNode, error) {
	var all []clusterNode
	for _, text := range texts {
		nodes, err := parseNodes(text)
		if err != nil {
			return nil, console.Usage("--node is %q; %w", text, err)
		}
		for _, n := range nodes {
			if slices.ContainsFunc(all, func(other clusterNode) bool { return other.Name == n.Name }) {
				return nil, console.Usage("--node names %s twice; give each node a name of its own", n.Name)
			}
			all = append(all, n)
		}
	}
	return all, nil
}

// parseNodes reads the value of one --node flag. For "a,b: LOG=debug ./cmd/kv -id=$number", it returns the nodes a and
// b, which run ./cmd/kv with one variable and one argument. Placeholders are left to [clusterNode.filledIn].
func parseNodes(text string) ([]clusterNode, error) {
	names, command, hasNames := strings.Cut(text, ":")
	if !hasNames {
		return nil, errors.New("want names, a colon and a command, as in 'a,b,c: ./cmd/kv -name=$name'")
	}
	if strings.ContainsAny(command, `"'`) {
		return nil, errors.New("a command is split at its spaces, so leave out the quotation marks")
	}
	words := strings.Fields(command)
	at := slices.IndexFunc(words, func(word string) bool { return !assignment.MatchString(word) })
	if at < 0 {
		return nil, errors.New("want the directory of a main package after the colon")
	}
	var nodes []clusterNode
	for name := range strings.SplitSeq(names, ",") {
		name = strings.TrimSpace(name)
		if !hostName.MatchString(name) {
			return nil, fmt.Errorf("%q is no host name; want small letters, digits and hyphens before the colon", name)
		}
		nodes = append(nodes, clusterNode{Name: name, Program: words[at], Env: words[:at], Args: words[at+1:]})
	}
	return nodes, nil
}

// filledIn returns the node with its name in the place of $name, and with number in the place of $number.
func (n clusterNode) filledIn(number int) clusterNode {
	placeholders := strings.NewReplacer("$name", n.Name, "$number", fmt.Sprint(number))
	fill := func(words []string) (filled []string) {
		for _, word := range words {
			filled = append(filled, placeholders.Replace(word))
		}
		return filled
	}
	n.Args = fill(n.Args)
	n.Env = fill(n.Env)
	return n
}

// programSeenFrom returns the name by which a test in the absolute directory testDir finds the node's program.
func (n clusterNode) programSeenFrom(testDir string) (string, error) {
	dir, version, hasVersion := strings.Cut(n.Program, "@")
	if hasVersion && !tree.HasCode(dir) {
		return n.Program, nil // a release, which the test downloads
	}
	if !tree.HasCode(dir) {
		return "", console.Usage("node %s is to run %s, which is no directory with Go code; "+
			"name its main package, as in ./cmd/kv", n.Name, dir)
	}
	pkg, err := packageName(dir)
	if err != nil {
		return "", err
	}
	if pkg != "main" {
		return "", console.Usage("node %s is to run %s, which is package %s; name a main package", n.Name, dir, pkg)
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", console.Environment(err)
	}
	rel, err := filepath.Rel(testDir, abs)
	if err != nil {
		return "", console.Environment(err)
	}
	program := filepath.ToSlash(rel)
	if filepath.IsLocal(rel) {
		program = "./" + program // it would be taken for an import path
	}
	if hasVersion {
		program += "@" + version
	}
	return program, nil
}
