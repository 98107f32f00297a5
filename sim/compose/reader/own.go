package main

import (
	"cmp"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/distribution/reference"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/image"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// A compose file often names the image that its own repository publishes, and has no "build". This file recognizes
// such an image by its name, and finds out how it is built. A wrong guess would test the wrong program, so an image
// that is only named like a directory counts for nothing if it is somebody else's, as hashicorp/vault is.

// A repository has what images can be built from.
type repository struct {
	root        string
	dockerfiles []string // seen from the root, the most likely first
	mains       []string // the directories of main packages, seen from the root
}

// buildOwnImages gives a build to each service that runs an image of the repository.
func (p *project) buildOwnImages(known []string) {
	for _, name := range p.ServiceNames() {
		s := p.Services[name]
		ref, err := reference.ParseNormalizedNamed(s.Image)
		if err != nil || s.Build != nil || p.packages[name] != "" ||
			p.builderOf(s.Image) != "" && p.guesses[p.builderOf(s.Image)] == "" ||
			image.Published(s.Image).Plain || isKnown(s.Image, known) {
			continue
		}
		own := p.repository().buildOf(ref, s)
		if s.Build = own.config; s.Build != nil {
			p.Services[name] = s
			p.unbuilt[name] = own.unbuilt
			p.guesses[name] = fmt.Sprintf("the image %s is taken to be this repository's, and is built from %s",
				s.Image, own.from)
		}
	}
}

// An ownBuild says how the repository builds an image. The zero value says that it does not.
type ownBuild struct {
	config *types.BuildConfig
	// from names a Dockerfile or a package, for the user.
	from string
	// unbuilt is the directory of the main package, if the Dockerfile builds it in a way that can't be followed.
	unbuilt string
}

// isKnown reports whether an image is among some names.
func isKnown(name string, known []string) bool {
	ref, err := reference.ParseNormalizedNamed(name)
	return err == nil && slices.Contains(known, strings.TrimPrefix(reference.Path(ref), "library/"))
}

var dockerfileName = regexp.MustCompile(`(?i)^(?:(.+)[._-])?(?:docker|container)file(?:[._-]([^.]+))?$`)

// repositoryOf reads the one that a directory lies in.
func repositoryOf(dir string) *repository {
	root := cmp.Or(above(dir, ".git"), above(dir, "go.mod"), dir)
	r := &repository{root: root}
	const mostEntries = 100_000
	entries := 0
	fs.WalkDir(os.DirFS(root), ".", func(name string, e fs.DirEntry, err error) error {
		switch entries++; {
		case entries > mostEntries:
			return fs.SkipAll
		case err != nil:
		case e.IsDir() && slices.Contains(strings.Fields(".git .github .devcontainer vendor node_modules testdata"), e.Name()):
			return fs.SkipDir
		case e.IsDir():
		case path.Ext(name) == ".go":
			dir := path.Dir(name)
			if !strings.HasSuffix(name, "_test.go") && !slices.Contains(r.mains, dir) && isMain(filepath.Join(root, name)) {
				r.mains = append(r.mains, dir)
			}
		case dockerfileName.MatchString(e.Name()) && e.Name() != "Dockerfile.dockerignore":
			r.dockerfiles = append(r.dockerfiles, name)
		}
		return nil
	})
	unlikely := regexp.MustCompile(`(?i)dev|test|debug|e2e|example`)
	rank := func(name string) int {
		return 100*len(unlikely.FindAllString(name, -1)) + 2*strings.Count(name, "/") + min(len(path.Base(name))-len("Dockerfile"), 1)
	}
	slices.SortStableFunc(r.dockerfiles, func(a, b string) int { return rank(a) - rank(b) })
	return r
}

func isMain(file string) bool {
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.PackageClauseOnly|parser.ParseComments)
	return err == nil && f.Name.Name == "main" && (len(f.Comments) == 0 || f.Comments[0].List[0].Text != "//go:build ignore")
}

// plain returns a name as it is compared.
func plain(name string) string {
	return strings.NewReplacer("-", "", "_", "", ".", "").Replace(strings.ToLower(name))
}

var (
	moduleLine   = regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)`)
	majorVersion = regexp.MustCompile(`/v[0-9]+$`)
)

// moduleNames returns what the module in a directory is called, and then its owners: "shop" and "acme" for
// github.com/acme/shop/v2. Of a domain it takes the name alone.
func moduleNames(root string) (names []string) {
	text, _ := os.ReadFile(filepath.Join(root, "go.mod"))
	m := moduleLine.FindSubmatch(text)
	if m == nil {
		return []string{filepath.Base(root)}
	}
	names = strings.Split(majorVersion.ReplaceAllString(string(m[1]), ""), "/")
	if labels := strings.Split(names[0], "."); len(labels) > 1 {
		names[0] = labels[len(labels)-2]
	}
	slices.Reverse(names)
	return names
}

// buildOf returns how the repository builds an image.
func (r *repository) buildOf(ref reference.Named, s types.ServiceConfig) ownBuild {
	parts := strings.Split(strings.TrimPrefix(reference.Path(ref), "library/"), "/")
	name, owners := plain(parts[len(parts)-1]), parts[:len(parts)-1]
	tag := ""
	if tagged, ok := ref.(reference.Tagged); ok {
		tag = tagged.Tag()
	}
	var best []string // the main packages that the image may run
	sure := false     // more than its name says that the image is the repository's
	part := ""        // of the repository that it is named after; "" for the whole
	for _, dir := range r.mains {
		module := cmp.Or(above(filepath.Join(r.root, dir), "go.mod"), r.root)
		names := moduleNames(module)
		whole := []string{plain(names[0]), plain(filepath.Base(r.root))}
		ours := isPrivate(reference.Domain(ref)) || tag == "local" || tag == "dev" ||
			slices.ContainsFunc(owners, func(owner string) bool {
				same := func(own string) bool { return sameOwner(plain(owner), plain(own)) }
				return slices.ContainsFunc(append(names, whole...), same)
			})
		own := plain(path.Base(dir))
		switch {
		case slices.Contains(whole, name) && (module == r.root || ours || len(owners) == 0 || name == whole[1]):
			if part == "" {
				best, sure = append(best, dir), sure || ours
			}
		case own == name && ours, name == whole[0]+own, name == whole[1]+own:
			if part == "" {
				best = nil
			}
			best, part, sure = append(best, dir), own, true
		}
	}
	if best == nil {
		return r.variant(name, s)
	}
	// The whole repository's image runs the program that has its name, if there is one.
	if i := slices.IndexFunc(best, func(dir string) bool { return plain(path.Base(dir)) == name || dir == "." }); i >= 0 {
		best[0], best[i] = best[i], best[0]
		if part != "" || len(r.dockerfiles) == 0 {
			best = best[:1]
		}
	}
	if own := r.dockerfileFor(best, part, "", s); own.config != nil {
		return own
	}
	if !sure || len(best) > 1 && plain(path.Base(best[0])) != name && best[0] != "." {
		return ownBuild{}
	}
	if own := r.dockerfileFor(best[:1], part, filepath.Join(r.root, best[0]), s); own.config != nil {
		return own
	}
	b, from := r.packageBuild(best[0], s), "the package "+path.Join(filepath.Base(r.root), best[0])
	if s.Entrypoint == nil && len(s.Command) > 0 && strings.Contains(b.DockerfileInline, "ENTRYPOINT") {
		from += ", which gets the service's command as its arguments"
	}
	if r.dockerfiles != nil {
		from += fmt.Sprintf(". It gets no command, variable or file from %s, which can't be followed to that "+
			"program; give it those by compose.Command, compose.Env or compose.File", some(r.dockerfiles))
	}
	return ownBuild{config: b, from: from}
}

// variant returns the build of an image such as shop-api, if the repository shop has a Dockerfile named after api.
func (r *repository) variant(name string, s types.ServiceConfig) ownBuild {
	whole := plain(moduleNames(r.root)[0])
	for _, prefix := range []string{whole, strings.TrimPrefix(whole, "go")} {
		if part, ok := strings.CutPrefix(name, prefix); ok && prefix != "" && part != "" {
			named := *r
			named.dockerfiles = slices.DeleteFunc(slices.Clone(r.dockerfiles), func(f string) bool {
				return !strings.Contains(plain(f), part)
			})
			return named.dockerfileFor(r.mains, part, "", s)
		}
	}
	return ownBuild{}
}

// isPrivate matches the registries in which teams keep their own images.
var isPrivate = regexp.MustCompile(`^localhost|:|\.dkr\.ecr\.|\.pkg\.dev$|\.azurecr\.io$|\.(internal|local)$|^registry\.`).MatchString

// sameOwner allows for an addition to a name, as in "acme" and "acmehq".
func sameOwner(a, b string) bool {
	return min(len(a), len(b)) >= 3 && b != "github" && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a))
}

// dockerfileFor returns the first Dockerfile that builds one of some main packages, and lets the service run. Those
// that are named after a part of the repository are tried first. Unbuilt is "", or a guess for [ownBuild.unbuilt].
func (r *repository) dockerfileFor(mains []string, part, unbuilt string, s types.ServiceConfig) ownBuild {
	named := func(file string) bool { return part != "" && strings.Contains(plain(file), part) }
	files := slices.Concat(slices.DeleteFunc(slices.Clone(r.dockerfiles), func(f string) bool { return !named(f) }),
		slices.DeleteFunc(slices.Clone(r.dockerfiles), named))
	const mostTried = 12
	for _, file := range files[:min(len(files), mostTried)] {
		at := filepath.Join(r.root, file)
		for _, context := range slices.Compact([]string{cmp.Or(above(filepath.Dir(at), "go.mod"), r.root), r.root, filepath.Dir(at)}) {
			b := image.Build{Context: context, Dockerfile: at, Finished: finishedIn(context)}
			b.Unbuilt = r.unbuiltAs(unbuilt)
			m, err := b.Image()
			if err != nil || len(m.Problems) > 0 || len(m.Entrypoint)+len(m.Command)+len(s.Entrypoint)+len(s.Command) == 0 {
				continue
			}
			found := false
			m.Files.Walk("/", func(_ string, n *tree.Node) {
				found = found || n.Program != nil && slices.ContainsFunc(mains, func(dir string) bool {
					return filepath.Join(r.root, dir) == n.Program.Path
				})
			})
			if found {
				return ownBuild{&types.BuildConfig{Context: context, Dockerfile: at}, file, unbuilt}
			}
		}
	}
	return ownBuild{}
}

// packageBuild returns the build of an image that has nothing but a main package. Its command is the program, unless
// the service's own command begins with that.
func (r *repository) packageBuild(dir string, s types.ServiceConfig) *types.BuildConfig {
	at := filepath.Join(r.root, dir)
	module := cmp.Or(above(at, "go.mod"), r.root)
	name := filepath.Base(at)
	if at == module {
		name = moduleNames(module)[0]
	}
	rel, _ := filepath.Rel(module, at)
	binary, start := "/usr/local/bin/"+name, "ENTRYPOINT"
	if words := slices.Concat(s.Entrypoint, s.Command); len(words) > 0 && path.Base(words[0]) == name {
		if start = "CMD"; strings.Contains(words[0], "/") {
			binary = tree.Abs(cmp.Or(s.WorkingDir, "/"), words[0])
		}
	}
	return &types.BuildConfig{Context: module, DockerfileInline: fmt.Sprintf(`FROM golang AS build
WORKDIR /src
COPY . .
RUN ["go", "build", "-o", "/program", %q]
FROM alpine
COPY --from=build ["/program", %q]
%s [%[2]q]
`, "./"+filepath.ToSlash(rel), binary, start)}
}
