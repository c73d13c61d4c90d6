package releases

import (
	"slices"
	"strings"
	"testing"
)

const removedFile = "testdata/removed.txt"

// checkRemovals compares what the running test found missing from the last release's interface with the test's
// entries in removedFile. Both must be the same.
func checkRemovals(t *testing.T, found []string) {
	t.Helper()
	var listed []string
	for line := range strings.Lines(string(readFile(t, removedFile))) {
		if entry, ok := strings.CutPrefix(strings.TrimSpace(line), t.Name()+": "); ok {
			listed = append(listed, entry)
		}
	}
	for _, removal := range found {
		if !slices.Contains(listed, removal) {
			t.Error(removal)
		}
	}
	for _, entry := range listed {
		if !slices.Contains(found, entry) {
			t.Errorf("%s lists a removal that has not happened: %s", removedFile, entry)
		}
	}
}
