package sim

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The manual says of every limit of sync whether drawn plans reach it. Times are no such limits.
func TestLimitsAreDocumented(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("model.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "## Limits\n")
	reached, others, _ := strings.Cut(section, "Random plans do not reach")
	for _, name := range Limits() {
		if !strings.Contains(reached, "`"+name+"`") {
			t.Errorf("the page does not name %s among the limits that are reached", name)
		}
	}
	files, err := filepath.Glob("../internal/sync/*/limits.go")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no limits of sync: %v", err)
	}
	for _, file := range append(files, "../protocol/limits.go") {
		for _, name := range countedConstants(t, file) {
			if !slices.Contains(Limits(), name) && !strings.Contains(others, "`"+name+"`") {
				t.Errorf("no drawn plan reaches %s of %s, and the page does not say so", name, file)
			}
		}
	}
}

// countedConstants returns the exported constants of a file that are neither times nor versions.
func countedConstants(t *testing.T, file string) (names []string) {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	for n := range ast.Preorder(f) {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || !spec.Names[0].IsExported() || strings.HasSuffix(spec.Names[0].Name, "Version") {
			continue
		}
		isTime := false
		for part := range ast.Preorder(spec) {
			id, ok := part.(*ast.Ident)
			isTime = isTime || ok && id.Name == "time"
		}
		if !isTime {
			names = append(names, spec.Names[0].Name)
		}
	}
	return names
}
