// Package releases has the table of causeway's releases, and gives tests the source, the binary and the recorded data of
// each. Its own tests check that today's code opens the data of every release, and works with the nodes and programs of the
// last one. README.md says how to add a release.
package releases

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// All lists the releases, oldest first.
var All = []Release{
	{"0.1.0", "aff21b2"},
	{"0.2.0", "0d759e8"},
	{"0.3.0", "dbc0990"},
	{"0.4.0", "6ea0268"},
	{"0.5.0", "5337c1f"},
	{"0.6.0", "fe4bc08"},
	{"0.7.0", "d9b1fa8"},
	{"0.8.0", "bb05d20"},
}

// Last is the latest release. Today's nodes sync with its nodes, and programs that follow its manual keep working.
var Last = All[len(All)-1]

// Release is a version number and the commit that was released under it.
type Release struct{ Version, Commit string }

// Numbered returns the release with that version number. It panics if there is none.
func Numbered(version string) Release { return All[index(version)] }

// Since returns the release with that version number and all later ones.
func Since(version string) []Release { return All[index(version):] }

// Before returns the releases before the one with that version number.
func Before(version string) []Release { return All[:index(version)] }

// atLeast reports whether r is the release with that version number or a later one.
func (r Release) atLeast(version string) bool { return slices.Contains(Since(version), r) }

func index(version string) int {
	return slices.IndexFunc(All, func(r Release) bool { return r.Version == version })
}

// skipUnlessWanted skips a test of an older release if CAUSEWAY_RELEASES is "latest", as in `make releases-test`.
func (r Release) skipUnlessWanted(t testing.TB) {
	t.Helper()
	if os.Getenv("CAUSEWAY_RELEASES") == "latest" && r != Last {
		t.Skip("older release: run `make test FULL=1`")
	}
}

// Each runs a parallel subtest for each release of the list.
func Each(t *testing.T, list []Release, test func(*testing.T, Release)) {
	t.Helper()
	for _, r := range list {
		t.Run(r.Version, func(t *testing.T) {
			t.Parallel()
			r.skipUnlessWanted(t)
			test(t, r)
		})
	}
}

// path returns the path of a file that was recorded for the release.
func (r Release) path(t testing.TB, name string) string {
	t.Helper()
	return filepath.Join(need.Repository(t), "internal", "testing", "releases", "testdata", r.Version, name)
}

func readFile(t testing.TB, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	return content
}

// writeFile also makes the directories of the file.
func writeFile(t testing.TB, path string, content []byte) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(t, os.WriteFile(path, content, 0o600))
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
