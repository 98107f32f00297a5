package main

import (
	"encoding/json"
	"fmt"
	"io"

	"go.yaml.in/yaml/v4"
)

// yamlToJSON converts the first document of its input.
func yamlToJSON(in io.Reader, out io.Writer) error {
	var document any
	if err := yaml.NewDecoder(in).Decode(&document); err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(withTextKeys(document))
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
