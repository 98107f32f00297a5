package main

import "context"

type requestsInput struct {
	place
	Directory string   `json:"directory,omitempty" jsonschema:"where the test is, by default e2e"`
	Try       []string `json:"try,omitempty" jsonschema:"answers: curl commands, or SQL that prepares data"`
}

type requested struct {
	ChecksData bool             `json:"checks_data" jsonschema:"whether the test would notice a lost write"`
	LogsIn     bool             `json:"logs_in" jsonschema:"whether a way to log in was found"`
	Routes     []map[string]any `json:"routes,omitempty" jsonschema:"what each route writes, or why it is refused"`
	Unreached  []string         `json:"unreached,omitempty" jsonschema:"the tables that no request has changed"`
	Answers    []map[string]any `json:"answers,omitempty" jsonschema:"what has come of each answer"`
	Code       string           `json:"code,omitempty" jsonschema:"what to merge into a test that you have edited"`
	Warnings   []string         `json:"warnings,omitempty"`
	Omitted    int              `json:"omitted,omitempty" jsonschema:"how many entries are left out"`
}

func tryRequests(ctx context.Context, t *terrella, in requestsInput) (requested, error) {
	if in.Directory == "" {
		in.Directory = "e2e"
	}
	args, err := operands(in.Directory)
	if err != nil {
		return requested{}, err
	}
	args = append(args, "--try=") // even without an answer, this goes on with the earlier ones
	for _, answer := range in.Try {
		args = append(args, "--try="+answer)
	}
	var r struct {
		Requests requested
		Warnings []string
	}
	err = t.run(ctx, &r, append([]string{"init"}, args...)...)
	r.Requests.Warnings = r.Warnings
	return r.Requests, err
}
