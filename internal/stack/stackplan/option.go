package stackplan

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strconv"
	"strings"
)

// An Option is a call of a function of package compose with strings. Init stores it under these JSON names.
type Option struct {
	Name string   `json:"Name"`
	Args []string `json:"Args"`
}

// Call returns an option.
func Call(name string, args ...string) Option { return Option{name, args} }

// String returns the option as a test has it.
func (o Option) String() string {
	var args []string
	for _, arg := range o.Args {
		args = append(args, strconv.Quote(arg))
	}
	return "compose." + o.Name + "(" + strings.Join(args, ", ") + ")"
}

var errNoOption = errors.New(`want an option such as compose.Env("api", "NAME", "value")`)

// ParseOption reads what String returns. It also accepts a comma at the end, as a line of a test has it.
func ParseOption(text string) (o Option, err error) {
	expression, err := parser.ParseExpr(strings.TrimSuffix(strings.TrimSpace(text), ","))
	call, ok := expression.(*ast.CallExpr)
	if err != nil || !ok || call.Ellipsis.IsValid() {
		return o, errNoOption
	}
	if o.Name, ok = strings.CutPrefix(types.ExprString(call.Fun), "compose."); !ok || !token.IsIdentifier(o.Name) {
		return o, errNoOption
	}
	for _, arg := range call.Args {
		literal, ok := arg.(*ast.BasicLit)
		if !ok || literal.Kind != token.STRING {
			return o, errNoOption
		}
		value, _ := strconv.Unquote(literal.Value) // the parser has checked it
		o.Args = append(o.Args, value)
	}
	return o, nil
}
