package requests

import (
	"strings"

	"github.com/terrella-go/terrella/internal/base/graphql"
)

// OperationOf returns the operation of GraphQL in a body that may have placeholders.
func OperationOf(body string) graphql.Operation {
	if strings.Contains(body, `"query"`) { // a placeholder for a number is no JSON
		body = referenceOrDollar.ReplaceAllLiteralString(WithValue(body, "value-1"), "1")
	}
	return graphql.OperationOf(body)
}
