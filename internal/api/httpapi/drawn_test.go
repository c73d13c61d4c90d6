package httpapi

import (
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/api/openaiapi"
)

// TestEveryWriteIsDrawn fails when the API gains a write that the table of the random tester does not account for.
func TestEveryWriteIsDrawn(t *testing.T) {
	t.Parallel()
	const root, table = "../../../", "judge/pairs/writes.txt"
	writes := possibleWrites(t)
	ops := capturedIn(t, root+"judge/pairs/ops_*.py", `(?m)^@op\(.*\)\ndef (\w+)\(`)
	listed := map[string]bool{}
	for _, line := range capturedIn(t, root+table, `(?m)^([^#\n].*)$`) {
		words := strings.Fields(line)
		if len(words) < 4 {
			t.Errorf("%s: %q: want a write, and who draws it", table, line)
			continue
		}
		write, detail := words[0]+" "+words[1], strings.Join(words[3:], " ")
		if listed[write] || !slices.Contains(writes, write) {
			t.Errorf("%s: %s is listed twice, or is not in the API", table, write)
		}
		listed[write] = true
		switch words[2] {
		case "op":
			if !slices.Contains(ops, detail) {
				t.Errorf("%s: %s: there is no operation %q", table, write, detail)
			}
		case "tester":
			if _, err := os.Stat(root + detail); err != nil {
				t.Errorf("%s: %s: %v", table, write, err)
			}
		case "none", "undrawn":
		default:
			t.Errorf("%s: %s: have %q, want op, tester, none or undrawn", table, write, words[2])
		}
	}
	for _, write := range writes {
		if !listed[write] {
			t.Errorf("nothing draws %s: add an operation, and a line to %s", write, table)
		}
	}
}

// possibleWrites returns the routes other than GET and HEAD, the types of batch writes, and the MCP tools that write.
func possibleWrites(t *testing.T) []string {
	t.Helper()
	var writes []string
	short := strings.NewReplacer(route.SessionPath, "SESSION", route.SpacePath, "SPACE")
	add := func(method, path string) {
		if method != http.MethodGet && method != http.MethodHead {
			writes = append(writes, method+" "+short.Replace(path))
		}
	}
	for _, rt := range (&api{}).routes() {
		add(rt.Method, rt.Path)
	}
	for _, rt := range (&openaiapi.Endpoint{}).Routes() {
		add(rt.Method, openaiPath+rt.Path)
	}
	field, _ := reflect.TypeFor[writeSchema]().FieldByName("Type")
	for kind := range strings.SplitSeq(field.Tag.Get("enum"), ",") {
		writes = append(writes, "batch "+kind)
	}
	for _, tool := range capturedIn(t, "../mcpserver/*.go", `Name:\s+"(\w+)",\s+Annotations:\s+writes\(`) {
		writes = append(writes, "mcp "+tool)
	}
	return writes
}

// capturedIn returns the first group of each match in some files. There must be a match.
func capturedIn(t *testing.T, glob, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(glob)
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	re := regexp.MustCompile(pattern)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range re.FindAllStringSubmatch(string(text), -1) {
			found = append(found, match[1])
		}
	}
	if len(found) == 0 {
		t.Fatalf("nothing in %s matches %s", glob, pattern)
	}
	return found
}
