package purity

import (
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

// The tree of the page has a line for each package and for no folder that is gone, and marks the pure packages.
func TestTreeOfArchitecture(t *testing.T) {
	t.Parallel()
	module, page := architecture(t)
	_, tree, _ := strings.Cut(page, "<!-- tree -->\n```\n")
	tree, _, _ = strings.Cut(tree, "```")
	listed := map[string]bool{}
	var above []string
	for _, line := range regexp.MustCompile(`(?m)^( *)(\S+)/( \*)?`).FindAllStringSubmatch(tree, -1) {
		above = append(above[:len(line[1])/2], line[2])
		dir := path.Join(above...)
		listed[dir] = true
		if _, err := fs.Stat(module, dir); err != nil {
			t.Errorf("the tree lists a folder that is not there: %v", err)
		}
		if marked, want := line[3] != "", slices.Contains(pure, dir); marked != want {
			t.Errorf("%s is marked as pure: %v, want %v", dir, marked, want)
		}
	}
	oneLineEach := []string{"examples", "integrations", "internal/testing/e2e", "client/js", "client/python"}
	err := fs.WalkDir(module, ".", func(name string, entry fs.DirEntry, err error) error {
		dir := path.Dir(name)
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && (name[0] == '.' || entry.Name() == "testdata" || slices.Contains(oneLineEach, name)):
			return fs.SkipDir
		case strings.HasSuffix(name, ".go") && !listed[dir]:
			listed[dir] = true
			t.Errorf("the tree in docs/internals/architecture.md has no line for %s", dir)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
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
		} else if function != "" {
			source, err := fs.ReadFile(module, name)
			if err != nil || !regexp.MustCompile(`(?m)^func (\(.*\) )?`+function+`\(`).Match(source) {
				t.Errorf("%s has no function %s (%v)", name, function, err)
			}
		}
	}
}
