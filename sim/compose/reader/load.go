package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/terrella-go/terrella/sim/compose/reader/tree"
)

type options struct {
	paths, profiles, env []string
}

// load reads the compose files as `docker compose up` does, but without the variables of this process.
func load(o options) (*project, error) {
	first, err := filepath.Abs(o.paths[0])
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(first)
	if err != nil {
		return nil, fmt.Errorf("there is no compose file %s", first)
	}
	dir := first
	if !info.IsDir() {
		dir = filepath.Dir(first)
	}
	env, err := variables(dir, o.env)
	if err != nil {
		return nil, err
	}
	files, err := composeFiles(dir, first, o.paths[1:], env)
	if err != nil {
		return nil, err
	}
	details := types.ConfigDetails{WorkingDir: filepath.Dir(files[0]), Environment: env}
	for _, name := range files {
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		text := tree.Plain(string(data))
		details.ConfigFiles = append(details.ConfigFiles, types.ConfigFile{Filename: name, Content: []byte(text)})
	}
	if len(o.profiles) == 0 {
		o.profiles = strings.Fields(strings.ReplaceAll(env["COMPOSE_PROFILES"], ",", " "))
	}
	unset := map[string]bool{}
	loaded, err := loader.LoadWithContext(context.Background(), details, func(l *loader.Options) {
		name, given := env["COMPOSE_PROJECT_NAME"], true
		if name == "" {
			name, given = loader.NormalizeProjectName(filepath.Base(dir)), false
		}
		if name == "" {
			name = "project"
		}
		l.SetProjectName(name, given)
		l.Profiles, l.SkipResolveEnvironment, l.SkipResolveLabels = o.profiles, true, true
		l.SkipConsistencyCheck = true
		l.Interpolate.Substitute = func(text string, lookUp template.Mapping) (string, error) {
			for name, v := range template.ExtractVariables(map[string]any{"": text}, nil) {
				optional := v.DefaultValue != "" || v.PresenceValue != "" || strings.Contains(text, name+":-") ||
					strings.Contains(text, name+"-}")
				if _, ok := lookUp(name); !ok && !optional {
					unset[name] = true
				}
			}
			return template.Substitute(text, lookUp)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w%s", files[0], err, envAdvice(err, dir))
	}
	if err := check(loaded); err != nil {
		return nil, fmt.Errorf("%s: %w", files[0], err)
	}
	if loaded, err = loaded.WithServicesEnvironmentResolved(false); err != nil {
		return nil, fmt.Errorf("%s: %w", files[0], err)
	}
	p := newProject(loaded)
	if len(unset) > 0 {
		p.notes = append(p.notes, fmt.Sprintf("the compose file uses variables that are not set, and so are empty: %s%s",
			strings.Join(slices.Sorted(maps.Keys(unset)), ", "), example(filepath.Join(dir, ".env"))))
	}
	return p, nil
}

// variables returns what fills in the compose file.
func variables(dir string, given []string) (types.Mapping, error) {
	env := types.NewMapping(append([]string{"PWD=" + dir}, given...))
	name := filepath.Join(dir, ".env")
	if info, err := os.Stat(name); err != nil || info.IsDir() {
		return env, nil
	}
	read, err := dotenv.GetEnvFromFile(env, []string{name})
	return env.Merge(read), err
}

// composeFiles returns the files to merge. A single file is followed by its override file.
func composeFiles(dir, first string, more []string, env types.Mapping) ([]string, error) {
	existing := func(names ...string) (found []string) {
		for _, name := range names {
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				return []string{filepath.Join(dir, name)}
			}
		}
		return nil
	}
	files := []string{first}
	if list := env["COMPOSE_FILE"]; first == dir && list != "" {
		files = nil
		for _, name := range strings.FieldsFunc(list, func(r rune) bool { return r == ':' || r == ';' }) {
			files = append(files, absolute(dir, name))
		}
	} else if first == dir {
		files = existing(cli.DefaultFileNames...)
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("%s has none of the files %s", dir, strings.Join(cli.DefaultFileNames, ", "))
	}
	var named []string
	for _, name := range more {
		name, err := filepath.Abs(name)
		if err != nil {
			return nil, err
		}
		named = append(named, name)
	}
	// Docker adds the override file only to a file that it finds by itself.
	if len(files)+len(named) == 1 && slices.Contains(cli.DefaultFileNames, filepath.Base(files[0])) &&
		(first != dir || env["COMPOSE_FILE"] == "") {
		named = existing(cli.DefaultOverrideFileNames...)
	}
	return append(files, named...), nil
}

func absolute(dir, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}

func envAdvice(err error, dir string) string {
	if !strings.Contains(err.Error(), "interpolat") && !strings.Contains(err.Error(), "invalid") {
		return ""
	}
	return example(filepath.Join(dir, ".env"))
}

// example returns advice for a missing file of variables, if a sample of it lies beside it.
func example(name string) string {
	if _, err := os.Stat(name); err == nil {
		return ""
	}
	dir := filepath.Dir(name)
	for _, word := range []string{"example", "sample", "template", "dist"} {
		for _, sample := range []string{name + "." + word, name + "-" + word, name + "_" + word,
			filepath.Join(dir, ".env."+word), filepath.Join(dir, word+".env"), filepath.Join(dir, "env."+word)} {
			if _, err := os.Stat(sample); err == nil {
				return fmt.Sprintf("; copy %s to %s", sample, filepath.Base(name))
			}
		}
	}
	return ""
}

// check returns all that keeps Docker from starting any service. It drops optional dependencies that are absent.
func check(p *types.Project) error {
	if len(p.Services) == 0 && len(p.DisabledServices) > 0 {
		profiles := slices.Compact(slices.Sorted(slices.Values(p.DisabledServices.GetProfiles())))
		return fmt.Errorf("every service needs a profile; choose among %s", strings.Join(profiles, ", "))
	} else if len(p.Services) == 0 {
		return errors.New("it has no services")
	}
	var lines []string
	add := func(format string, args ...any) {
		if line := fmt.Sprintf(format, args...); !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	for _, name := range p.ServiceNames() {
		s := p.Services[name]
		if s.Image == "" && s.Build == nil && s.Provider == nil {
			add("service %s has neither an image nor a build", name)
		}
		for _, f := range s.EnvFiles {
			if _, err := os.Stat(f.Path); err != nil && bool(f.Required) {
				add("the env_file %s does not exist%s", f.Path, example(f.Path))
			}
		}
		for _, other := range slices.Sorted(maps.Keys(s.DependsOn)) {
			_, active := p.Services[other]
			switch disabled, exists := p.DisabledServices[other]; {
			case active:
			case !s.DependsOn[other].Required:
				delete(s.DependsOn, other)
			case exists:
				add("service %s depends on %s, which needs the profile %s", name, other,
					strings.Join(disabled.Profiles, " or "))
			default:
				add("service %s depends on %s, which is not defined", name, other)
			}
		}
	}
	if len(lines) > 0 {
		return errors.New(strings.Join(lines, "\n\t"))
	}
	if left := len(p.Services) - len(startOrder(p)); left > 0 {
		stuck := slices.DeleteFunc(p.ServiceNames(), func(n string) bool { return slices.Contains(startOrder(p), n) })
		return fmt.Errorf("the dependencies of %s lead in a circle", strings.Join(stuck, ", "))
	}
	return nil
}

// startOrder returns the services, each after those that it depends on. It lacks those that can never start.
func startOrder(p *types.Project) (order []string) {
	for left := p.ServiceNames(); ; {
		i := slices.IndexFunc(left, func(name string) bool {
			waits := func(other string) bool { return slices.Contains(left, other) }
			return !slices.ContainsFunc(p.Services[name].GetDependencies(), waits)
		})
		if i < 0 {
			return order
		}
		order, left = append(order, left[i]), slices.Delete(left, i, i+1)
	}
}
