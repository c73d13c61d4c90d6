package purity

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// architecture returns the module's files and the text of docs/internals/architecture.md.
func architecture(t *testing.T) (fs.FS, string) {
	t.Helper()
	root := need.Repository(t)
	module := os.DirFS(root)
	page, err := fs.ReadFile(module, "docs/internals/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	return module, string(page)
}

// Each package says what its job is: the page leaves the list of packages to `go list`.
func TestPackagesHaveComments(t *testing.T) {
	t.Parallel()
	module, commented := os.DirFS(need.Repository(t)), map[string]bool{}
	err := fs.WalkDir(module, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && (entry.Name()[0] == '.' || slices.Contains([]string{"testdata", "node_modules", "bin"}, entry.Name())):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") || commented[path.Dir(name)]:
			return nil
		}
		source, err := fs.ReadFile(module, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.PackageClauseOnly|parser.ParseComments)
		commented[path.Dir(name)] = err == nil && file.Doc != nil
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for dir, ok := range commented {
		if !ok {
			t.Errorf("%s has no package comment", dir)
		}
	}
}

// The files and folders that the page names exist, and each step of a path names a function of its file.
func TestPathsOfArchitecture(t *testing.T) {
	t.Parallel()
	module, page := architecture(t)
	named := regexp.MustCompile("`([a-z]+/[a-z0-9/_.]+?)/?`(?: \\| `(?:\\w+\\.)?(\\w+)`)?").FindAllStringSubmatch(page, -1)
	if len(named) == 0 {
		t.Fatal("the page names no file")
	}
	for _, m := range named {
		name, function := m[1], m[2]
		if strings.HasPrefix(name, "httpapi/") {
			name = "internal/api/" + name
		}
		if _, err := fs.Stat(module, name); err != nil {
			t.Error(err)
		} else if function != "" && !strings.HasPrefix(function, "Test") { // see TestTestsOfArchitecture
			source, err := fs.ReadFile(module, name)
			if err != nil || !regexp.MustCompile(`(?m)^func (\(.*\) )?`+function+`\(`).Match(source) {
				t.Errorf("%s has no function %s (%v)", name, function, err)
			}
		}
	}
}

// Each test that the page names as FOLDER.TestName exists in that folder.
func TestTestsOfArchitecture(t *testing.T) {
	t.Parallel()
	module, page := architecture(t)
	named := namedTest.FindAllStringSubmatch(page, -1)
	if len(named) == 0 {
		t.Fatal("the page names no test")
	}
	for _, m := range named {
		folder, name := m[1], m[2]
		files, err := fs.Glob(module, folder+"/*_test.go")
		if err != nil {
			t.Fatal(err)
		}
		declares := func(file string) bool {
			source, err := fs.ReadFile(module, file)
			if err != nil {
				t.Fatal(err)
			}
			return strings.Contains(string(source), "\nfunc "+name+"(")
		}
		if !slices.ContainsFunc(files, declares) {
			t.Errorf("%s has no test %s", folder, name)
		}
	}
}

var namedTest = regexp.MustCompile("`([a-z0-9/]+)\\.(Test\\w+)`")

// Each row of the table of features names pure packages as its rule, and a test.
func TestFeaturesOfArchitecture(t *testing.T) {
	t.Parallel()
	_, page := architecture(t)
	_, table, _ := strings.Cut(page, "\n| feature | rule |")
	table, _, _ = strings.Cut(table, "\n\n")
	rows := strings.Split(table, "\n")
	if len(rows) < 3 {
		t.Fatal("the page has no table of features")
	}
	for _, row := range rows[2:] {
		cells := strings.Split(strings.Trim(row, "| "), " | ")
		if len(cells) != 5 || !namedTest.MatchString(cells[4]) {
			t.Errorf("the row %q lacks a rule, a host, an API or a test", row)
			continue
		}
		for rule := range strings.SplitSeq(cells[1], ", ") {
			if !slices.Contains(pure, strings.Trim(rule, "`")) {
				t.Errorf("%s: the rule %s is no pure package", cells[0], rule)
			}
		}
	}
}

// The page lists the main folders in their order, and each import that points upwards.
func TestLayersOfArchitecture(t *testing.T) {
	t.Parallel()
	_, page := architecture(t)
	namesInTable := func(header string) (names []string) {
		_, table, _ := strings.Cut(page, "\n"+header)
		table, _, _ = strings.Cut(table, "\n\n")
		for _, m := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(table, -1) {
			names = append(names, m[1])
		}
		return names
	}
	if got := namesInTable("| layer | folders |"); !slices.Equal(got, folders) {
		t.Errorf("the page has the folders %v, want %v", got, folders)
	}
	var want []string
	for _, upward := range upwardImports {
		want = append(want, upward.from, upward.to)
	}
	if got := namesInTable("| package | imports |"); !slices.Equal(got, want) {
		t.Errorf("the page has the upward imports %v, want %v", got, want)
	}
}
