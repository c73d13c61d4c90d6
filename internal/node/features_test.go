package node

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"testing"
)

// maxNodeMethods counts the methods in test files too. Lower it when methods leave [Node].
const maxNodeMethods = 235

// Each method of Node can reach every part of the node, so a reader cannot tell what such a method depends on.
func TestNodeDoesNotGrow(t *testing.T) {
	t.Parallel()
	names, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	count := 0
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv != nil && types.ExprString(f.Recv.List[0].Type) == "*Node" {
				count++
			}
		}
	}
	if count == 0 {
		t.Fatal("found no method of Node")
	}
	if count > maxNodeMethods {
		t.Errorf("Node declares %d methods, want at most %d. Put the new methods on the type of their feature, or on a new type "+
			"whose fields name what it needs, and set that type up in features.go. Embed it in Node if an API calls it.",
			count, maxNodeMethods)
	}
}
