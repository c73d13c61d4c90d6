// Package kinds has the checks of `make lint` that are our own: of type switches and of conditions. It is a module of its
// own, so that users of causeway do not require the linter.
package kinds

import (
	"strings"
	"testing"

	sumtype "github.com/alecthomas/go-check-sumtype"
	"golang.org/x/tools/go/packages"
)

// Each type switch over kinds that are marked with sumtype:decl names all of them, with a
// default too: so a new kind of op or action is refused wherever it was not thought of.
func TestSwitchesNameEveryKind(t *testing.T) {
	t.Parallel()
	for _, err := range check(t, "../../..", "./...") {
		t.Error(err)
	}
	// The linter finds the marks only in the packages that it checks.
	const internal = "github.com/causeway-sync/causeway/internal/"
	for _, err := range check(t, "../../tool/bench", "./...", internal+"session", internal+"service") {
		t.Error(err)
	}
}

func TestForgottenKindIsFound(t *testing.T) {
	t.Parallel()
	found := check(t, ".", "./testdata/kinds")
	if len(found) != 1 || !strings.HasSuffix(found[0].Error(), "missing cases for square") {
		t.Errorf("the linter reports %v, want the missing case for square", found)
	}
}

// check returns the linter's findings for packages of the module in dir.
func check(t *testing.T, dir string, patterns ...string) []error {
	t.Helper()
	list, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedFiles |
		packages.NeedCompiledGoFiles | packages.NeedImports | packages.NeedTypes | packages.NeedTypesSizes |
		packages.NeedSyntax | packages.NeedTypesInfo}, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range list {
		for _, err := range p.Errors {
			t.Errorf("load %s: %v", p.PkgPath, err)
		}
	}
	return sumtype.Run(list, sumtype.Config{})
}
