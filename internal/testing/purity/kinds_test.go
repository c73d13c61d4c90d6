package purity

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
	const forgetful = "./internal/testing/purity/testdata/kinds"
	list, err := packages.Load(&packages.Config{Dir: "../../..", Mode: packages.NeedName | packages.NeedFiles |
		packages.NeedCompiledGoFiles | packages.NeedImports | packages.NeedTypes | packages.NeedTypesSizes |
		packages.NeedSyntax | packages.NeedTypesInfo}, "./...", forgetful)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range list {
		for _, err := range p.Errors {
			t.Errorf("load %s: %v", p.PkgPath, err)
		}
	}
	found := 0
	for _, err := range sumtype.Run(list, sumtype.Config{}) {
		if strings.Contains(err.Error(), "testdata/kinds/kinds.go") && strings.HasSuffix(err.Error(), "missing cases for square") {
			found++
			continue
		}
		t.Error(err)
	}
	if found != 1 {
		t.Errorf("the switch of %s that forgets a kind was found %d times", forgetful, found)
	}
}
