// Package kinds has the checks of `make lint` that are our own: of type switches and of conditions. It is a module of its
// own, so that users of causeway do not require the linter.
package kinds

import (
	"log"
	"strings"
	"testing"

	sumtype "github.com/alecthomas/go-check-sumtype"
	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/packages"
)

// Each type switch over kinds that are marked with sumtype:decl names all of them, with a
// default too: so a new kind of op or action is refused wherever it was not thought of.
func TestSwitchesNameEveryKind(t *testing.T) {
	t.Parallel()
	for _, module := range []string{repository, "../../tool/bench"} {
		for _, finding := range check(t, module, "./...") {
			t.Error(finding)
		}
	}
}

func TestForgottenKindIsFound(t *testing.T) {
	t.Parallel()
	found := check(t, ".", "./testdata/kinds")
	if len(found) != 1 || !strings.HasSuffix(found[0], "missing cases for square") {
		t.Errorf("the linter reports %v, want the missing case for square", found)
	}
}

func TestMain(m *testing.M) {
	if err := sumtype.Analyzer.Flags.Set("default-signifies-exhaustive", "false"); err != nil {
		log.Fatal(err)
	}
	m.Run()
}

// check returns the linter's findings for packages of the module in dir.
func check(t *testing.T, dir, pattern string) (findings []string) {
	t.Helper()
	list, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.LoadAllSyntax}, pattern)
	if err != nil {
		t.Fatal(err)
	}
	graph, err := checker.Analyze([]*analysis.Analyzer{sumtype.Analyzer}, list, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, action := range graph.Roots {
		if action.Err != nil {
			t.Errorf("check %s: %v %v", action.Package.PkgPath, action.Err, action.Package.Errors)
		}
		for _, found := range action.Diagnostics {
			findings = append(findings, action.Package.Fset.Position(found.Pos).String()+": "+found.Message)
		}
	}
	return findings
}
