package toolchain

import (
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
)

// Declarations are found by their tokens, and not by go/parser. The command may have been built by an older Go than the
// one that it patches, and then its parser would stop at the first use of newer syntax.

// A span is the inside of a pair of braces, in bytes.
type span struct{ start, end int }

// A term is a token, or a pair of brackets with all that lies between them.
type term struct {
	token token.Token
	text  string
	span
	inside []term
}

// readTerms returns the terms up to the next closing bracket, and the offset of that bracket.
func readTerms(s *scanner.Scanner, file *token.File) (terms []term, end int) {
	for {
		pos, tok, text := s.Scan()
		t := term{token: tok, text: text}
		switch tok {
		case token.EOF, token.RPAREN, token.RBRACK, token.RBRACE:
			return terms, file.Offset(pos)
		case token.LPAREN, token.LBRACK, token.LBRACE:
			t.start = file.Offset(pos) + 1
			t.inside, t.end = readTerms(s, file)
		}
		terms = append(terms, t)
	}
}

// declarations has the bodies of functions and struct types, by the names that edits use.
type declarations map[string][]span

func readDeclarations(source []byte) declarations {
	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(source))
	s.Init(file, source, nil, 0)
	terms, _ := readTerms(&s, file)
	all := make(declarations)
	for _, d := range splitAtSemicolons(terms) {
		switch {
		case len(d) < 2:
		case d[0].token == token.FUNC:
			all.addFunction(d[1:])
		case d[0].token == token.TYPE && d[1].token == token.LPAREN:
			for _, spec := range splitAtSemicolons(d[1].inside) {
				all.addStruct(spec)
			}
		case d[0].token == token.TYPE:
			all.addStruct(d[1:])
		}
	}
	return all
}

func splitAtSemicolons(terms []term) (parts [][]term) {
	start := 0
	for i, t := range terms {
		if t.token == token.SEMICOLON {
			parts = append(parts, terms[start:i])
			start = i + 1
		}
	}
	return append(parts, terms[start:])
}

// lastBraces returns the braces with which a declaration ends, and the token before them.
func lastBraces(d []term) (body span, before token.Token, ok bool) {
	if len(d) < 3 {
		return span{}, token.ILLEGAL, false
	}
	last := d[len(d)-1]
	return last.span, d[len(d)-2].token, last.token == token.LBRACE
}

func (all declarations) addStruct(spec []term) {
	if body, before, ok := lastBraces(spec); ok && before == token.STRUCT {
		all[spec[0].text] = append(all[spec[0].text], body)
	}
}

func (all declarations) addFunction(d []term) {
	body, before, ok := lastBraces(d)
	if !ok || before == token.STRUCT || before == token.INTERFACE { // those braces would belong to its result
		return
	}
	name := d[0].text
	if d[0].token == token.LPAREN {
		name = "(" + receiverType(d[0].inside) + ")." + d[1].text
	}
	all[name] = append(all[name], body)
}

// receiverType returns a name such as "*timer", without type parameters.
func receiverType(receiver []term) (name string) {
	for _, t := range receiver {
		if t.token == token.IDENT {
			name = t.text
		}
	}
	if slices.ContainsFunc(receiver, func(t term) bool { return t.token == token.MUL }) {
		return "*" + name
	}
	return name
}

// textDirective matches the first line of a function in assembly, as in "TEXT racecalladdr<>(SB),
// NOSPLIT, $0-0".
var textDirective = regexp.MustCompile(`(?m)^TEXT\s+([^(\s]+)\(SB\).*$`)

// readAssembly is readDeclarations for assembly, in which a function ends where the next one
// begins.
func readAssembly(source []byte) declarations {
	all, end := make(declarations), len(source)
	for _, at := range slices.Backward(textDirective.FindAllSubmatchIndex(source, -1)) {
		name := string(source[at[2]:at[3]])
		all[name] = append(all[name], span{at[1], end})
		end = at[0]
	}
	return all
}
