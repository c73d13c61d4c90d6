package sim

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// alarms name what must never happen, and so have no occasions to count. Agreement is counted by its checker.
var alarms = []string{
	"all healed nodes agree (I8)", "certificates can be made", "encoding", "no step fails", "no step panics", "nodes understand each other",
	"records of the cluster are believed", "what an honest edge says is passed on", "what is written can be read",
	"who is in can be revoked", "who is invited joins",
}

// Each law that an oracle reports is listed in laws, and is counted somewhere under the same name.
func TestLawsAreCounted(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	oracles, err := filepath.Glob(filepath.Join("oracle", "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	var sources []string
	for _, file := range slices.Concat(files, oracles) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(file, "_test.go") {
			sources = append(sources, string(text))
		}
	}
	reported, counted := namesAfter(`(?:\.problem|\breport|\.Report)\(`, sources), namesAfter(`\.[jJ]udged\[`, sources)
	for _, law := range slices.Concat(reported, counted) {
		if !slices.Contains(laws[:], law) && !slices.Contains(alarms, law) {
			t.Errorf("%q is not among the laws", law)
		}
	}
	for _, law := range laws {
		if !slices.Contains(reported, law) || !slices.Contains(counted, law) {
			t.Errorf("%q: reported %v, counted %v, want both", law, slices.Contains(reported, law), slices.Contains(counted, law))
		}
	}
}

// namesAfter returns the strings that follow a pattern in the sources, as literals or as constants.
func namesAfter(pattern string, sources []string) (names []string) {
	use, all := regexp.MustCompile(pattern+`(?:"([^"]+)"|(\w+))`), strings.Join(sources, "")
	for _, source := range sources {
		for _, m := range use.FindAllStringSubmatch(source, -1) {
			if m[1] != "" {
				names = append(names, m[1])
			} else if value := regexp.MustCompile(`\b` + m[2] + ` += "([^" ]+ [^"]+)"`).FindStringSubmatch(source + all); value != nil {
				names = append(names, value[1])
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
