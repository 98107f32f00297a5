package firsttest

// This file reads the repository for requests that its programs may accept.

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/cmd/terrella/internal/setup"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/routes"
)

const (
	largestSource = 4 << 20
	// maxExamples keeps init quick in a repository that has the manual of a large API.
	maxExamples = 200
)

var (
	isJSONOrYAML    = regexp.MustCompile(`(?i)\.(json|ya?ml)$`)
	namedLikeSpec   = regexp.MustCompile(`(?i)swagger|api|spec`)
	hasPaths        = regexp.MustCompile(`(?m)(^|[{,])\s*["']?paths["']?\s*:`)
	saysOpenAPI     = regexp.MustCompile(`(?m)(^|[{,]|^\x{feff})\s*["']?(openapi|swagger)["']?\s*:\s*["']?[23]`)
	mayHaveExamples = regexp.MustCompile(`(?i)\.(mdx?|http|rest)$|(^|/)readme[^/]*$|(postman|collection).*\.json$`)
)

// guessRequests returns the routes of the repository's OpenAPI files, Go source and GraphQL schema, and then its
// examples.
func (s *stackTest) guessRequests(to io.Writer) explore.Guesses {
	code := make(map[string][]byte)
	var described, examples []routes.Route
	var documents [][]byte
	var schema schemaFiles
	top := s.Top
	if s.Files != nil && strings.HasPrefix(top, filepath.Dir(s.Files[0])+string(filepath.Separator)) {
		top = filepath.Dir(s.Files[0]) // the documents may lie beside the module too
	}
	tree.Walk(top, 8, func(name string) {
		file := filepath.Join(top, name)
		switch {
		case strings.Contains("/"+name, "/."), strings.HasSuffix(name, "_test.go"):
		case path.Ext(name) == ".go":
			code[name], _ = outside.ReadFile(file, largestSource) // a larger one is generated
		case isGraphQL.MatchString(name):
			schema.add(file)
		case isJSONOrYAML.MatchString(name) && isOpenAPI(name, textOf(file)):
			text := textOf(file)
			documents = append(documents, text)
			more, warnings, err := readOpenAPI(file, text, repositoryOf(top))
			for _, warning := range warnings {
				s.unfollowed = append(s.unfollowed,
					fmt.Sprintf("Warning: requests of %s may be missing, because %s.", planner.Shown(file), warning))
			}
			described = append(described, more...)
			if err != nil {
				fmt.Fprintf(to, "%s can't be read as OpenAPI: %s\n", planner.Shown(file), outside.Line(err.Error()))
			}
		case mayHaveExamples.MatchString(name) && !slices.Contains(s.recordings, file):
			recorded, _ := readRecording(file) // most such files have no request
			more, _ := routes.FromRecording(file, explore.Example, recorded)
			examples = append(examples, more...)
		}
	})
	all := slices.Concat(described, routes.FromSource(code), examples[:min(len(examples), maxExamples)])
	g := explore.Guesses{Usual: usual, Headers: routes.Headers(slices.AppendSeq(documents, maps.Values(code))...)}
	if schema.isPresent || mentionsGraphQL(code) {
		g.GraphQLPaths = routes.GraphQLPaths(all)
	}
	g.Routes = append(all, routes.FromGraphQL(&schema.Schema, schema.mutationsIn, g.GraphQLPaths)...)
	slices.SortStableFunc(g.Routes, func(a, b routes.Route) int { return cmp.Compare(a.Source, b.Source) })
	return g
}

// isOpenAPI reports whether a file is an OpenAPI document. Unless its name suggests that, it needs paths beside its
// version, since a package.json may have "swagger": "2.0" too.
func isOpenAPI(name string, text []byte) bool {
	return saysOpenAPI.Match(text) && (namedLikeSpec.MatchString(name) || hasPaths.Match(text))
}

// textOf returns the text of a file, or nil if it can't be read.
func textOf(file string) []byte {
	text, _ := outside.ReadFile(file, largestSource)
	text, _ = outside.Text(text)
	return text
}

// usual are the requests of last resort, for a program whose routes come from another module.
var usual = []routes.Route{
	{Method: http.MethodGet, Paths: []string{"/"}},
	{Method: http.MethodGet, Paths: []string{"/health", "/healthz", "/readyz", "/ping"}},
}

// repositoryOf returns the root of the git repository that has dir, or else dir.
func repositoryOf(dir string) string {
	for above := dir; above != filepath.Dir(above); above = filepath.Dir(above) {
		if exists(filepath.Join(above, ".git")) {
			return above
		}
	}
	return dir
}

// readOpenAPI returns the routes of a document, and warnings. The document may refer to the files below root.
func readOpenAPI(file string, text []byte, root string) (_ []routes.Route, warnings []string, err error) {
	var repository outside.Folders
	if err := repository.Add(root); err != nil {
		return nil, nil, err
	}
	if text, err = asJSON(file, text); err != nil {
		return nil, nil, err
	}
	return routes.FromOpenAPI(file, text, func(other string) ([]byte, error) {
		if !slices.Contains([]string{".json", ".yaml", ".yml"}, strings.ToLower(filepath.Ext(other))) {
			return nil, errors.New("it is no file of JSON or YAML")
		}
		if within, err := filepath.Rel(root, other); err != nil || !filepath.IsLocal(within) {
			return nil, errors.New("it leads out of the repository")
		}
		text, err := repository.ReadFile(other, largestSource)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, errors.New("its file does not exist")
		}
		if err == nil {
			text, err = outside.Text(text)
		}
		if err != nil {
			return nil, err
		}
		return asJSON(other, text)
	})
}

// asJSON converts the text of a file unless that is JSON already.
func asJSON(file string, text []byte) ([]byte, error) {
	if path.Ext(file) == ".json" {
		return text, nil
	}
	return throughReader("-yaml", string(text))
}

// throughReader returns the JSON that the reader of compose files makes of a text. That program has the libraries for
// YAML and for the shell, which the main module lacks.
func throughReader(flag, text string) ([]byte, error) {
	reader, err := setup.ComposeReader()
	if err != nil {
		return nil, err
	}
	cmd, said := exec.Command(reader, flag), new(strings.Builder)
	cmd.Stdin, cmd.Stderr = strings.NewReader(text), said
	out, err := cmd.Output()
	if err != nil {
		return nil, errors.New(cmp.Or(strings.TrimSpace(said.String()), err.Error()))
	}
	return out, nil
}
