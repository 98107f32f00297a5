package main

import (
	"context"
	"errors"
	"fmt"
	"io"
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

	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

type options struct {
	paths, profiles, env, envFiles []string

	known    []string // the images that need no build
	programs []string // main packages that run on the host
	answers  []stack.Answer
	offers   []stack.Offer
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
	var notes, samples []string
	sample := "" // that stands in for .env
	if own := filepath.Join(dir, ".env"); len(o.envFiles) == 0 {
		sample = sampleOf(own)
		own = orSample(own, &samples)
		notes = slices.Clone(samples)
		if info, err := os.Stat(own); err == nil && !info.IsDir() {
			o.envFiles = []string{own}
		}
	}
	env, err := variables(dir, o)
	if err != nil {
		return nil, err
	}
	files, err := composeFiles(dir, first, o.paths[1:], env)
	if err == nil {
		err = checkLimits(files, env)
	}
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
	unset, defaults, fromTest := map[string]bool{}, map[string]string{}, types.NewMapping(o.env)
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
				if _, ok := lookUp(name); !ok && !optional && name != "GOPATH" && name != "HOME" {
					unset[name] = true
				}
				if _, given := fromTest[name]; !given && sample != "" && v.DefaultValue != "" {
					defaults[name] = v.DefaultValue
				}
			}
			return template.Substitute(text, func(name string) (string, bool) {
				if value, ok := lookUp(name); ok || name != "GOPATH" {
					return value, ok
				}
				return noHome + "/go", true
			})
		}
	})
	if len(unset) > 0 {
		notes = append(notes, fmt.Sprintf("the compose file uses variables that are not set: %s%s; compose.Variable sets one",
			strings.Join(slices.Sorted(maps.Keys(unset)), ", "), envAdvice(dir, o)))
	}
	if err != nil {
		err = explainTabs(err, details.ConfigFiles[0].Content)
		return nil, fmt.Errorf("%s: %s", files[0], strings.Join(append([]string{err.Error()}, notes...), "\n\t"))
	}
	for _, name := range loaded.ServiceNames() {
		for i, f := range loaded.Services[name].EnvFiles {
			if f.Required {
				loaded.Services[name].EnvFiles[i].Path = orSample(f.Path, &samples)
			}
		}
	}
	omissions := slices.Concat(absentDependencies(loaded), replacedDefaults(filepath.Base(sample), defaults, env))
	for _, text := range samples {
		omissions = append(omissions, stack.Omission{Text: text})
		if !slices.Contains(notes, text) {
			notes = append(notes, text)
		}
	}
	if err := check(loaded); err != nil {
		return nil, fmt.Errorf("%s: %w", files[0], err)
	}
	if loaded, err = loaded.WithServicesEnvironmentResolved(false); err != nil {
		return nil, fmt.Errorf("%s: %w", files[0], err)
	}
	p := newProject(loaded)
	p.omissions = omissions
	p.notes, p.programs, p.envFiles = notes, o.programs, o.envFiles
	p.answers, p.offers, p.unset = o.answers, o.offers, slices.Sorted(maps.Keys(unset))
	for _, a := range o.answers {
		if err := p.answer(a); err != nil {
			return nil, err
		}
	}
	p.buildOwnImages(o.known)
	for _, a := range o.answers {
		if a.Option == "Before" {
			p.addJob(a, o.known)
		}
	}
	return p, nil
}

// variables returns what fills in the compose file.
func variables(dir string, o options) (types.Mapping, error) {
	env := types.NewMapping(append([]string{"PWD=" + dir}, o.env...))
	for _, name := range o.envFiles {
		if err := checkText(name); err != nil {
			return nil, err
		}
	}
	read, err := dotenv.GetEnvFromFile(env, o.envFiles)
	return env.Merge(read), err
}

// checkText finds a file of variables that would be misread.
func checkText(name string) error {
	data, _ := os.ReadFile(name)
	if text := string(data); strings.Contains(text, "\x00") {
		return fmt.Errorf("%s is not text in UTF-8; save it in that encoding", name)
	} else if strings.Contains(text, "\r") && !strings.Contains(text, "\n") {
		return fmt.Errorf("the lines of %s end with CR alone; save it with LF or CRLF", name)
	}
	return nil
}

func init() { dotenv.RegisterFormat("raw", readRaw) }

// readRaw reads an env_file with "format: raw", in which quotes and dollar signs mean nothing.
func readRaw(r io.Reader, _ string, vars map[string]string, lookUp func(string) (string, bool)) error {
	data, err := io.ReadAll(r)
	for line := range strings.SplitSeq(tree.Plain(string(data)), "\n") {
		name, value, ok := strings.Cut(strings.TrimLeft(line, " \t"), "=")
		if !ok {
			value, ok = lookUp(name)
		}
		if ok && name != "" && name[0] != '#' {
			vars[name] = value
		}
	}
	return err
}

// composeFiles returns the files to merge. A single file is followed by its override file.
func composeFiles(dir, first string, more []string, env types.Mapping) ([]string, error) {
	existing := func(names ...string) (found []string) {
		for _, name := range names {
			if exists(filepath.Join(dir, name)) {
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

// envAdvice says where the variables of a compose file in dir might be.
func envAdvice(dir string, o options) string {
	if len(o.envFiles) > 0 {
		return ""
	}
	if above := filepath.Join(filepath.Dir(dir), ".env"); exists(above) {
		return "; " + above + " is not read, since it does not lie beside the compose file"
	}
	return ""
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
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
			if bool(f.Required) && !exists(f.Path) {
				add("the env_file %s does not exist", f.Path)
			} else if err := checkText(f.Path); err != nil {
				add("%v", err)
			}
		}
		for _, other := range slices.Sorted(maps.Keys(s.DependsOn)) {
			_, active := p.Services[other]
			switch disabled, defined := p.DisabledServices[other]; {
			case active:
			case !s.DependsOn[other].Required:
				delete(s.DependsOn, other)
			case defined:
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
