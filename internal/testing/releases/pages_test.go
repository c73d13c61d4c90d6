package releases

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// TestPagesThatReleasesName checks that each page which a release prints or displays still exists, if only as a pointer.
// A page that only the comments of its clients and configuration files name may have a row in the list of moved pages
// instead. TestLinks in cmd/causeway checks where the pointers and the rows lead.
func TestPagesThatReleasesName(t *testing.T) {
	t.Parallel()
	const list = "docs/releases/moved-pages.md"
	root := need.Repository(t)
	moved := string(readFile(t, filepath.Join(root, list)))
	page := regexp.MustCompile(`\b(?:docs|client)/[\w./-]+\.md`)
	// In Python only a line with a one-line string counts as code; the others belong to docstrings.
	comment := regexp.MustCompile(`^[^:]+:\s*(?://|/?\*|#|""")|^[^:]+\.py:[^"]*$`)
	Each(t, All, func(t *testing.T, r Release) {
		lines := r.git(t, "grep", "-IF", ".md", r.Commit, "--", "*.go", "client", "configs", "*/console/*",
			":!*.md", ":!*_test.go", ":!*/testdata/*", ":!*/third_party/*", ":!*/bench/*", ":!sim/mistakes")
		printed := 0
		for line := range strings.Lines(string(lines)) {
			line = strings.TrimPrefix(strings.TrimSpace(line), r.Commit+":")
			shipped := strings.HasPrefix(line, "client/") || strings.HasPrefix(line, "configs/")
			for _, name := range page.FindAllString(line, -1) {
				_, err := os.Stat(filepath.Join(root, name))
				if !comment.MatchString(line) {
					printed++
					if err != nil {
						t.Errorf("%s needs a page that points to its successor, for %s", name, line)
					}
				} else if shipped && err != nil && !strings.Contains(moved, "`"+name+"`") {
					t.Errorf("%s needs a row in %s, for %s", name, list, line)
				}
			}
		}
		if printed == 0 {
			t.Error("found no printed page, although every release names one in its API description")
		}
	})
}
