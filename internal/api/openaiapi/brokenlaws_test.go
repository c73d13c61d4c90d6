package openaiapi_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// brokenLaws are mistakes in the code, each of which breaks one law.
var brokenLaws = []struct{ law, name, file, right, wrong string }{
	{"law 1", "an emptied session gets the whole history", "internal/format/resent/ending.go",
		"return !s.Earlier && !s.Removed && !slices.ContainsFunc(s.Items, Stored.Asks)", "return !s.Earlier && !slices.ContainsFunc(s.Items, Stored.Asks)"},
	{"law 2", "a shared session is spared", "internal/session/erase/turns.go",
		"hers := slices.Contains(d.Leaving, tag)", "hers := d.First && slices.Contains(d.Leaving, tag)"},
	{"law 2", "other askers lose their turns", "internal/session/erase/turns.go",
		"if !hers && (!d.First || t.others ||", "if !hers && (!d.First ||"},
	{"law 3", "a second asker gets no name", "internal/api/openaiapi/askers.go",
		`(first == "" || first == name)`, "true"},
	{"law 3", "a new answer hides the one before", "internal/api/openaiapi/resent.go",
		"t.input, t.rec.Again = items, p.Again", "t.input, t.rec.Again, t.parent = items, p.Again, p.Again"},
	{"law 4", "the model sees what followed a call", "internal/format/resent/plan.go",
		"return rest[0].ID", `return ""`},
	{"law 5", "the border is the request's last answer", "internal/format/resent/ending.go",
		"return shared // law 5", "return last"},
	{"law 6", "a call matches without its arguments", "internal/format/resent/item.go",
		"if !s.ByModel && s.Arguments != sent.Arguments {", "if false {"},
	{"law 6", "a reworded past is stored again", "internal/format/resent/ending.go",
		"return !s.Earlier && !s.Removed && !slices.ContainsFunc(s.Items, Stored.Answers)", "return !s.Removed"},
}

// TestEachBrokenLawIsCaught builds TestLawsOfResentHistories with one mistake at a time, and wants it to name that law.
func TestEachBrokenLawIsCaught(t *testing.T) {
	need.Full(t)
	root := need.Repository(t)
	for _, b := range brokenLaws {
		t.Run(b.name, func(t *testing.T) {
			file, dir := filepath.Join(root, b.file), t.TempDir()
			source, err := os.ReadFile(file)
			if err != nil || strings.Count(string(source), b.right) != 1 {
				t.Fatalf("want %q once in %s: %v", b.right, b.file, err)
			}
			broken, overlay := filepath.Join(dir, "broken.go"), filepath.Join(dir, "overlay.json")
			replace, err := json.Marshal(object{"Replace": object{file: broken}})
			for path, content := range map[string]string{broken: strings.Replace(string(source), b.right, b.wrong, 1), overlay: string(replace)} {
				if err == nil {
					err = os.WriteFile(path, []byte(content), 0o600)
				}
			}
			if err != nil {
				t.Fatal(err)
			}
			out, err := exec.CommandContext(t.Context(), need.Tool(t, "go"), "test", "-overlay", overlay, "-vet=off", "-run", "^TestLawsOfResentHistories$", ".",
				"-rapid.seed=1", "-rapid.checks=300", "-rapid.shrinktime=1ms", "-rapid.nofailfile").CombinedOutput()
			if err == nil || !strings.Contains(string(out), " tests: "+b.law+":") {
				t.Errorf("want a failure of %s, got %v:\n%.2000s", b.law, err, out)
			}
		})
	}
}
