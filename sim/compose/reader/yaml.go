package main

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v4"
)

// yamlToJSON converts the first document of its input.
func yamlToJSON(in io.Reader, out io.Writer) error {
	var document any
	if err := yaml.NewDecoder(in).Decode(&document); err != nil {
		return explainTabs(err)
	}
	return json.NewEncoder(out).Encode(withTextKeys(document))
}

// explainTabs adds the usual cause to an error of the YAML parser that does not say which character it has found.
func explainTabs(err error) error {
	if strings.Contains(err.Error(), "character that cannot start any token") {
		return fmt.Errorf("%w; if the line is indented with a tab, use spaces instead", err)
	}
	return err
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
