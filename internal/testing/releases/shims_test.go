package releases

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// shimComment matches the comment of code that only the nodes or programs of one release need. README.md has its form.
var shimComment = regexp.MustCompile(`Shim for (\d+\.\d+\.\d+)`)

// A shim may stay only while its release is the last one. So adding a release lists the code that can be deleted.
func TestShimsServeTheLastRelease(t *testing.T) {
	t.Parallel()
	root := need.Repository(t)
	must(t, filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != root && !holdsOwnSource(entry.Name()):
			return filepath.SkipDir
		case slices.Contains([]string{".go", ".proto", ".py", ".js"}, filepath.Ext(path)) && entry.Type().IsRegular():
			for _, version := range overdueShims(string(readFile(t, path))) {
				t.Errorf("%s has a shim for %s, but the last release is %s: delete that code", path, version, Last.Version)
			}
		}
		return nil
	}))
}

func holdsOwnSource(folder string) bool {
	return !strings.HasPrefix(folder, ".") && !slices.Contains([]string{"node_modules", "bin", "dist"}, folder)
}

// overdueShims returns the release of each shim in a source file that does not serve the last release.
func overdueShims(source string) (versions []string) {
	for _, match := range shimComment.FindAllStringSubmatch(source, -1) {
		if match[1] != Last.Version {
			versions = append(versions, match[1])
		}
	}
	return versions
}

func TestOverdueShimIsFound(t *testing.T) {
	t.Parallel()
	before := All[len(All)-2].Version
	source := "// Shim for " + Last.Version + ": one.\n# Shim for " + before + ": two.\n"
	if got := overdueShims(source); !slices.Equal(got, []string{before}) {
		t.Errorf("found shims for %q, want only the one for %s", got, before)
	}
}
