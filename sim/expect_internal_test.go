package sim

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/trace"
)

// Facts knows every fact that the machines have and that the world counts.
func TestFactsAreComplete(t *testing.T) {
	t.Parallel()
	known, found := trace.Facts(), 0
	look := func(path string, re *regexp.Regexp, name func(string) string) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range re.FindAllSubmatch(text, -1) {
			found++
			if n := name(string(m[1])); !slices.Contains(known, n) {
				t.Errorf("%s has the fact %s, which Facts does not name", path, n)
			}
		}
	}
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		look(f, regexp.MustCompile(`facts\["([a-z_]+)"\]`), func(s string) string { return s })
	}
	look("../protocol/step.go", regexp.MustCompile(`func \((\w+)\) +isFact`), trace.SnakeCase)
	if found < len(known) {
		t.Errorf("%d facts found in the code, Facts names %d", found, len(known))
	}
	for _, n := range slices.Concat(plan.Countable(), Codes()) {
		if slices.Contains(known, n) && n != "record_damaged" {
			t.Errorf("%s is a fact and something else", n)
		}
	}
}
