package firsttest

import (
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"text/template"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

//go:embed first_cluster_test.go.txt
var firstClusterTest string

// clusterFlags are the flags with which init writes the test of a replicated store.
type clusterFlags struct {
	nodes []string
	keys  string
}

func (f *clusterFlags) addTo(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.nodes, "node", nil,
		"test a cluster: its nodes and their `command`, as in 'a,b,c: ./cmd/kv -name=$name -id=$number'")
	cmd.Flags().StringVar(&f.keys, "keys", "",
		"with --node, the port and the `path` below which each node serves keys by GET and PUT, as in :8080/kv/")
}

// isSet reports whether the user has asked for the test of a cluster.
func (f clusterFlags) isSet() bool { return f.nodes != nil || f.keys != "" }

// check returns an error if the arguments of init don't describe a cluster, or describe a stack too.
func (f clusterFlags) check(input given) error {
	const isForStacks = "%s is for the test of a stack, and --node writes that of a cluster"
	switch {
	case f.nodes == nil:
		return console.Usage("--keys is for the test of a cluster; name its nodes by --node")
	case input.files != nil:
		return console.Usage(isForStacks, "a compose file")
	case input.recordings != nil:
		return console.Usage(isForStacks, "--requests")
	case input.tries:
		return console.Usage(isForStacks, "--try")
	case input.onlyPlan:
		return console.Usage(isForStacks, "--plan")
	case input.options != nil, input.fakes != nil:
		return console.Usage(isForStacks, "--with")
	case f.keys != "" && !portAndPath.MatchString(f.keys):
		return console.Usage("--keys is %q; want a port and the path that comes before a key, as in :8080/kv/", f.keys)
	}
	return nil
}

var portAndPath = regexp.MustCompile(`^:[0-9]{1,5}/\S*$`)

// A clusterTest is what goes into the first test of a cluster.
type clusterTest struct {
	Package string
	Nodes   []clusterNode
	// Keys stands between the name of a node and a key in a URL, such as ":8080/kv/".
	Keys string
}

// newClusterTest returns the test that the flags describe, for the absolute directory dir.
func newClusterTest(flags clusterFlags, dir string) (*clusterTest, error) {
	nodes, err := readNodes(flags.nodes)
	if err != nil {
		return nil, err
	}
	test := &clusterTest{Keys: cmp.Or(flags.keys, ":"+listenPort(nodes[0].Program)+"/")}
	for i, n := range nodes {
		if n.Program, err = n.programSeenFrom(dir); err != nil {
			return nil, err
		}
		test.Nodes = append(test.Nodes, n.filledIn(i+1))
	}
	if test.Package, err = packageName(dir); err != nil {
		return nil, err
	}
	return test, nil
}

// Names returns the names of the nodes.
func (c *clusterTest) Names() (names []string) {
	for _, n := range c.Nodes {
		names = append(names, n.Name)
	}
	return names
}

// source returns the code of the test, and the name of its function, which is free in the package of file.
func (c *clusterTest) source(file string) (code []byte, test string, err error) {
	funcs := template.FuncMap{"quote": strconv.Quote, "list": quotedList}
	text := execute(template.Must(template.New("").Funcs(funcs).Parse(firstClusterTest)), c)
	code, names, err := withFreeNames(text, file)
	return code, names["TestCluster"], err
}

// quotedList returns words as Go strings with commas between them.
func quotedList(words []string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = strconv.Quote(word)
	}
	return strings.Join(quoted, ", ")
}

// writeClusterTest writes and builds the test of a cluster. The absolute directory abs is the one that input names.
func writeClusterTest(to io.Writer, input given, abs string, result *initialized) error {
	if err := input.cluster.check(input); err != nil {
		return err
	}
	// The test starts programs by their paths, so it needs the same kind of place as the test of a stack.
	place := stackTest{Stack: planner.Stack{Dir: abs}}
	dir := place.setApart(input.dir)
	file := filepath.Join(dir, input.name)
	if exists(file) {
		return errExists(file)
	}
	test, err := newClusterTest(input.cluster, place.Dir)
	if err != nil {
		return err
	}
	code, name, err := test.source(file)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return console.Environment(err)
	}
	if err := wholefile.Write(file, code); err != nil {
		return console.Environment(err)
	}
	result.File, result.Test = file, name
	fmt.Fprintf(to, "%s is written.\nIts clients send GET and PUT to http://%s%sKEY, and likewise to each other node.\n"+
		"If your store has another API, change the functions at the end of the test.\n",
		file, test.Nodes[0].Name, test.Keys)
	if err := place.writeModule(to, dir); err != nil {
		return console.Environment(err)
	}
	if err := build.RequireTerrella(to, dir); err != nil {
		return err
	}
	if _, err := buildFirstTest(dir); err != nil {
		return err
	}
	printNext(to, dir, name, result)
	return nil
}
