package releases

import (
	"regexp"
	"strings"
	"testing"
)

const modulePrefix = "github.com/causeway-sync/causeway/"

// Lines of a program of [usesOf].
var (
	importLine = regexp.MustCompile(`(?m)^import (\w+) "(.*)"$`)
	valueLine  = regexp.MustCompile(`(?m)^var _ = map\[bool\]int\{false: 0, (\w+)\.(\w+) == .*$`)
)

// foldersOf returns the folders of the packages that a program of [usesOf] imports, by their local names.
func foldersOf(program string) map[string]string {
	folders := map[string]string{}
	for _, m := range importLine.FindAllStringSubmatch(program, -1) {
		folders[m[1]] = strings.TrimPrefix(m[2], modulePrefix)
	}
	return folders
}

// entries returns the lines of a file that are neither empty nor comments.
func entries(t *testing.T, path string) (lines []string) {
	t.Helper()
	for line := range strings.Lines(string(readFile(t, path))) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			lines = append(lines, line)
		}
	}
	return lines
}

// pinned returns the constants that must keep their values, as "protocol.Zstd".
func pinned(t *testing.T) map[string]bool {
	t.Helper()
	names := map[string]bool{}
	for _, line := range entries(t, "testdata/pinned.txt") {
		words := strings.Fields(line)
		for _, name := range words[1:] {
			names[words[0]+"."+name] = true
		}
	}
	return names
}

// program returns the release's recorded program, without the checks of values that are not pinned.
func (r Release) program(t *testing.T) string {
	t.Helper()
	recorded := string(readFile(t, r.path(t, "uses.go.txt")))
	folders, keep := foldersOf(recorded), pinned(t)
	return valueLine.ReplaceAllStringFunc(recorded, func(line string) string {
		if m := valueLine.FindStringSubmatch(line); keep[folders[m[1]]+"."+m[2]] {
			return line
		}
		return ""
	})
}

// TestGoNames checks the values of exactly the listed constants. A misspelt entry would pin nothing.
func TestPinnedConstants(t *testing.T) {
	t.Parallel()
	program, unchecked := All[len(All)-1].program(t), pinned(t)
	folders := foldersOf(program)
	for _, m := range valueLine.FindAllStringSubmatch(program, -1) {
		name := folders[m[1]] + "." + m[2]
		if !unchecked[name] {
			t.Errorf("the value of %s is checked, but not pinned", name)
		}
		delete(unchecked, name)
	}
	for name := range unchecked {
		t.Errorf("testdata/pinned.txt lists %s, of which the latest release has recorded no value", name)
	}
}
