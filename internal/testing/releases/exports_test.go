package releases

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// growing lists the packages that may export new names without an entry in testdata/exports.txt.
var growing = []string{"client", "client/js", "edge", "core"}

// The other public packages export no name, field or method that the latest release lacks, unless it is listed with a
// reason. That includes the members of an internal type that has a public alias.
func TestNoNewExports(t *testing.T) {
	t.Parallel()
	dependOn(t, "./...")
	added := namesIn(string(usesOf(t, need.Repository(t))))
	for name := range namesIn(All[len(All)-1].program(t)) {
		delete(added, name)
	}
	for _, line := range entries(t, "testdata/exports.txt") {
		name, reason, _ := strings.Cut(line, ": ")
		if reason == "" || !added[name] {
			t.Errorf("testdata/exports.txt: %q is not a new name with a reason", line)
		}
		delete(added, name)
	}
	for _, name := range slices.Sorted(maps.Keys(added)) {
		if folder, _, _ := strings.Cut(name, "."); !slices.Contains(growing, folder) {
			t.Errorf("%s is a new export: make it internal, or give the reason in testdata/exports.txt", name)
		}
	}
}

// Lines of a program of [usesOf].
var (
	nameLine   = regexp.MustCompile(`^(?:var|const) _ .*= (?:func\(v )?(\w+_\d+)\.(\w+)`)
	memberLine = regexp.MustCompile(`[:=] v\.(\w+)`)
)

// namesIn returns the names that a program of [usesOf] uses, as "session.Message" and "session.Message.Role".
func namesIn(program string) map[string]bool {
	names, folders, last := map[string]bool{}, foldersOf(program), ""
	for line := range strings.Lines(program) {
		if m := memberLine.FindStringSubmatch(line); m != nil {
			names[last+"."+m[1]] = true
		} else if m := nameLine.FindStringSubmatch(line); m != nil {
			last = folders[m[1]] + "." + m[2]
			names[last] = true
		}
	}
	return names
}

func TestNamesIn(t *testing.T) {
	t.Parallel()
	names := namesIn(All[len(All)-1].program(t))
	for _, name := range []string{
		"protocol/drive.SendTimeout", "session.ErrInvalid", "session.Apply", "session.MapMessages",
		"session.Message", "session.Message.Role", "session.Message.FilesIn", "session.Reader.Get",
	} {
		if !names[name] {
			t.Errorf("%s was not found", name)
		}
	}
}
