package config

import (
	"fmt"
	"strconv"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// Bounds of a YAML file. The parser's time or memory grows with the square of each of these.
const (
	MaxDepth     = 64   // levels of nesting
	MaxPathBytes = 1024 // of the keys that lead to a value, together
	MaxKeys      = 1024 // of one mapping that is not in braces
	MaxEmpty     = 4096 // keys and list entries without a value
	MaxDocuments = 1024
	MaxMarks     = 64 // anchors, aliases and tags: no file may use them, and so many get a fault each
)

// Syntax parses YAML in UTF-8; name stands for the file in errors. It refuses a file that is
// past one of the bounds before the parser sees it. Errors are [*FieldError].
func Syntax(name string, text []byte, options ...parser.Option) (*ast.File, error) {
	tokens := lexer.Tokenize(string(text))
	var s shape
	for _, tk := range tokens {
		if what, most := s.take(tk); what != "" {
			return nil, &FieldError{At: name + ":" + strconv.Itoa(tk.Position.Line), Path: "yaml",
				Got: fmt.Sprintf("more than %d %s", most, what), Rule: "at most so many"}
		}
	}
	file, err := parser.Parse(tokens, 0, options...)
	if err != nil {
		return nil, SyntaxError(name, err)
	}
	return file, nil
}

// level is a list or mapping that is open.
type level struct {
	kind    token.Type // the token that opened it
	column  int
	depth   int
	path    int // bytes of the keys that lead to its present value
	entries int
}

func (l *level) flow() bool {
	return l.kind == token.SequenceStartType || l.kind == token.MappingStartType
}

// shape follows the nesting of a file, token by token.
type shape struct {
	open                    []level
	first                   *token.Token // of the key or value that is being read; nil if none has begun
	length                  int          // bytes of its last token
	waits                   bool         // an entry has begun, and no value yet
	empty, documents, marks int
}

// take reads a token, and names the bound that the file has passed with it, if any.
func (s *shape) take(tk *token.Token) (what string, most int) {
	switch tk.Type {
	case token.CommentType:
	case token.DocumentHeaderType, token.DocumentEndType:
		s.documents++
		s.open, s.first = s.open[:0], nil
	case token.SequenceStartType, token.MappingStartType:
		outer := s.top()
		s.open = append(s.open, level{kind: tk.Type, depth: outer.depth + 1, path: outer.path})
		s.first, s.waits = nil, false
	case token.CollectEntryType, token.SequenceEndType, token.MappingEndType:
		s.endFlowEntry(tk.Type != token.CollectEntryType)
	case token.SequenceEntryType, token.MappingKeyType:
		s.entry(tk.Type, tk.Position.Column, 0)
	case token.MappingValueType:
		if s.first == nil {
			s.entry(tk.Type, tk.Position.Column, 0)
		} else {
			s.entry(tk.Type, s.first.Position.Column, s.length)
		}
	case token.AnchorType, token.AliasType, token.TagType:
		s.marks++
		fallthrough
	default:
		if s.first != nil && s.first.Position.Line != tk.Position.Line {
			s.first, s.waits = nil, false // what came before was a value
		}
		if s.length = len(tk.Value); s.first == nil {
			s.first = tk
		}
	}
	return s.passed()
}

func (s *shape) top() level {
	if len(s.open) == 0 {
		return level{}
	}
	return s.open[len(s.open)-1]
}

// endFlowEntry ends an entry in brackets or braces, and with closes these too.
func (s *shape) endFlowEntry(closes bool) {
	top := s.top()
	if s.waits && s.first == nil || top.kind == token.MappingStartType && s.first != nil {
		s.empty++
	}
	for ; len(s.open) > 0 && !top.flow(); top = s.top() {
		s.open = s.open[:len(s.open)-1]
	}
	if closes && len(s.open) > 0 {
		s.open = s.open[:len(s.open)-1]
	}
	s.first, s.waits = nil, false
}

// entry begins an entry of a list or mapping at a column, with a key of so many bytes.
func (s *shape) entry(kind token.Type, column, key int) {
	list := kind == token.SequenceEntryType
	valued := list && s.first != nil // a scalar stood before the dash
	entries, inside := 0, true
	for top := s.top(); len(s.open) > 0 && !top.flow(); top = s.top() {
		ofList := top.kind == token.SequenceEntryType
		if top.column < column || top.column == column && list && !ofList { // a list need not be indented
			break
		}
		if inside = false; top.column == column && ofList == list {
			entries = top.entries
		}
		s.open = s.open[:len(s.open)-1]
	}
	if s.waits && !valued && !inside {
		s.empty++
	}
	outer := s.top()
	l := level{kind: kind, column: column, depth: outer.depth + 1, path: outer.path + key, entries: entries + 1}
	if outer.kind == token.MappingStartType {
		l.depth-- // the braces have counted
	}
	s.open, s.first, s.waits = append(s.open, l), nil, true
}

func (s *shape) passed() (what string, most int) {
	switch top := s.top(); {
	case top.depth > MaxDepth:
		return "levels of nesting", MaxDepth
	case top.path > MaxPathBytes:
		return "bytes in the keys that lead to a value", MaxPathBytes
	case top.kind != token.SequenceEntryType && top.entries > MaxKeys:
		return "keys in one mapping", MaxKeys
	case s.empty > MaxEmpty:
		return "entries without a value", MaxEmpty
	case s.documents > MaxDocuments:
		return "documents", MaxDocuments
	case s.marks > MaxMarks:
		return "anchors, aliases and tags", MaxMarks
	}
	return "", 0
}
