package main

import "context"

type planInput struct {
	place
	Directory string   `json:"directory,omitempty" jsonschema:"where the test will be, by default e2e; paths in options are seen from there"`
	Files     []string `json:"files,omitempty" jsonschema:"compose files; by default those whose plan leaves the least open"`
	With      []string `json:"with,omitempty" jsonschema:"answers: options of package compose, such as compose.Package(\"api\", \"../cmd/api\", \"serve\")"`
}

type planned struct {
	Files      []string         `json:"files,omitempty" jsonschema:"the compose files in use"`
	OtherFiles []string         `json:"other_files,omitempty"`
	Services   []map[string]any `json:"services,omitempty" jsonschema:"what each service will run, with which files, and where that is known from"`
	Notes      []string         `json:"notes,omitempty"`
	Options    []map[string]any `json:"options,omitempty" jsonschema:"the options that the test will get, and why"`
	Questions  []map[string]any `json:"questions,omitempty" jsonschema:"what is open. Each answer is an option for with, or a command to run first. No world can start while one blocks"`
	Command    string           `json:"command,omitempty" jsonschema:"writes the test with these answers; it is missing while a question blocks"`
	Races      string           `json:"races,omitempty" jsonschema:"a command that finds races in all routes that the repository's own API tests reach. It needs no new test"`
	Omitted    int              `json:"omitted,omitempty" jsonschema:"how many entries are left out"`
}

// plan leaves the writing of the test to a shell, since its builds take longer than clients wait.
func plan(ctx context.Context, t *terrella, in planInput) (planned, error) {
	if in.Directory == "" {
		in.Directory = "e2e"
	}
	args, err := operands(append([]string{in.Directory}, in.Files...)...)
	if err != nil {
		return planned{}, err
	}
	for _, option := range in.With {
		args = append(args, "--with="+option)
	}
	var r struct {
		Plan  planned
		Next  []string
		Races string
	}
	if err = t.run(ctx, &r, append([]string{"init", "--plan"}, args...)...); len(r.Next) > 0 {
		r.Plan.Command = r.Next[0]
	}
	r.Plan.Races = r.Races
	return r.Plan, err
}
