package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"regexp"

	"go.yaml.in/yaml/v4"
)

// yamlToJSON converts the first document of its input.
func yamlToJSON(in io.Reader, out io.Writer) error {
	text, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	var document any
	if err := yaml.NewDecoder(bytes.NewReader(text)).Decode(&document); err != nil {
		return explainTabs(err, text)
	}
	return json.NewEncoder(out).Encode(withTextKeys(document))
}

var indentedByTab = regexp.MustCompile(`(?m)^\t+\S`)

// explainTabs adds a likely cause to the error for some YAML, since the parser does not say which character it rejects.
func explainTabs(err error, text []byte) error {
	at := indentedByTab.FindIndex(text)
	if at == nil {
		return err
	}
	line := 1 + bytes.Count(text[:at[0]], []byte("\n"))
	return fmt.Errorf("%w; line %d is indented with a tab, but YAML needs spaces", err, line)
}

// withTextKeys turns the keys of all mappings into strings. YAML also allows numbers, such as the statuses of OpenAPI.
func withTextKeys(v any) any {
	switch v := v.(type) {
	case map[any]any:
		converted := make(map[string]any, len(v))
		for key, value := range v {
			converted[fmt.Sprint(key)] = withTextKeys(value)
		}
		return converted
	case map[string]any:
		for key, value := range v {
			v[key] = withTextKeys(value)
		}
	case []any:
		for i := range v {
			v[i] = withTextKeys(v[i])
		}
	}
	return v
}
