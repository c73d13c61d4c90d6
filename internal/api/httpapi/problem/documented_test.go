package problem_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// The descriptions, by their paths from the root of the repository.
const (
	codesFile  = "internal/api/httpapi/problem/codes.yaml"
	openAIFile = "internal/api/openaiapi/codes.yaml"
	modesFile  = "internal/service/modes.yaml"
)

type openAICode struct {
	Status int
	Text   string
}

type mode struct {
	Means string `json:"means"`
	Do    string `json:"do"`
	More  string `json:"-" yaml:"more"`
}

// TestDocumentedErrors keeps docs/reference/errors.md equal to the codes and their descriptions. UPDATE=1 writes it.
func TestDocumentedErrors(t *testing.T) {
	t.Parallel()
	codes, openAI, modes := load[string](t, codesFile), load[openAICode](t, openAIFile), load[mode](t, modesFile)
	kinds := map[string]problem.Kind{}
	for _, k := range problem.Kinds {
		kinds[k.Code] = k
	}
	checkNames(t, codesFile, names(codes), names(kinds))

	var b strings.Builder
	entry := func(name string, paragraphs ...string) {
		fmt.Fprintf(&b, "\n### %s\n", name)
		for _, text := range paragraphs {
			if text != "" {
				fmt.Fprintf(&b, "\n%s\n", strings.TrimSpace(text))
			}
		}
	}
	b.WriteString(actionsSection())
	b.WriteString("\n## Error codes\n")
	var both []string
	for _, name := range names(kinds) {
		text := fmt.Sprintf("**%d.** %s", kinds[name].Status, codes[name])
		if m, ok := modes[name]; ok {
			entry(name, text, "**As a degraded mode:** "+m.Means+" "+m.Do, m.More)
			both = append(both, fmt.Sprintf("[`%s`](#%[1]s)", name))
			delete(modes, name)
		} else {
			entry(name, text)
		}
	}
	b.WriteString("\n## Further codes of the OpenAI endpoint\n")
	for _, name := range names(openAI) {
		entry(name, fmt.Sprintf("**%d.** %s", openAI[name].Status, openAI[name].Text))
	}
	fmt.Fprintf(&b, "\n## Degraded modes\n\nThese modes are described with the error of the same name: %s.\n", strings.Join(both, ", "))
	for _, name := range names(modes) {
		entry(name, modes[name].Means+" "+modes[name].Do, modes[name].More)
	}

	const page, mark = "docs/reference/errors.md", "<!-- The rest is generated: see CONTRIBUTING.md. -->\n"
	introduction, _, _ := strings.Cut(read(t, page), mark)
	checkGenerated(t, page, introduction+mark+b.String())
}

// TestDocumentedModesOfConsole keeps the console's texts equal to the descriptions of the modes. UPDATE=1 writes them.
func TestDocumentedModesOfConsole(t *testing.T) {
	t.Parallel()
	link := regexp.MustCompile(`\[([^\]]*)\]\([^)]*\)`)
	modes := load[mode](t, modesFile)
	for name, m := range modes {
		if m.Means == "" || m.Do == "" {
			t.Errorf("%s: %s needs both means and do", modesFile, name)
		}
		modes[name] = mode{Means: link.ReplaceAllString(m.Means, "$1"), Do: link.ReplaceAllString(m.Do, "$1")}
	}
	text, err := json.MarshalIndent(modes, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	checkGenerated(t, "internal/api/console/page/modes.json", string(text)+"\n")
}

// TestEveryModeIsDescribed finds modes by the forms in which the source sets them. A new form needs a new pattern.
//
//test:norace searches many files
func TestEveryModeIsDescribed(t *testing.T) {
	t.Parallel()
	found := search(t, []string{"core", "edge", "internal"},
		`Degraded?\("(\w+)"`, `degrade\(st, "(\w+)"`, `odes\.(?:Set|Note)\("(\w+)"`, `noteMode\("(\w+)"`, `Degradation\{Name: "(\w+)"`,
		`health\.Problem\{Name: "(\w+)"`, `const mode = "(\w+)"`, `(?:delayed|unheard)Mode += "(\w+)"`, `webCondition += "(\w+)"`)
	found[writes.CoreUnreachable], found[uplink.IngestPaused] = true, true
	for a := clocksync.AlarmUnsure; a <= clocksync.AlarmOffset; a++ {
		found["clock_"+a.String()] = true
	}
	checkNames(t, modesFile, names(load[mode](t, modesFile)), names(found))
}

func TestEveryOpenAICodeIsDescribed(t *testing.T) {
	t.Parallel()
	found := search(t, []string{"internal/api/openaiapi"},
		`refuse\([\w.]+, "(\w+)"`, `Code: "(\w+)"`, `\.Code = [\w.]+, "(\w+)"`, `describedAs = "(\w+)"`)
	for _, k := range problem.Kinds {
		delete(found, k.Code)
	}
	checkNames(t, openAIFile, names(load[openAICode](t, openAIFile)), names(found))
}

func TestDocsLeadToAHeading(t *testing.T) {
	t.Parallel()
	places := map[string]string{uplink.IngestPaused: problem.Docs("ingest_paused_12")}
	for _, k := range problem.Kinds {
		places[k.Code] = problem.New(k.Code, "").Docs
	}
	for name, place := range places {
		page, anchor, _ := strings.Cut(place, "#")
		if anchor != name || !strings.Contains(read(t, page), "\n### "+anchor+"\n") {
			t.Errorf("%s leads to %s, which is not its heading", name, place)
		}
	}
}

// search returns what the first group of each pattern matches in the Go files below dirs, without the tests.
func search(t *testing.T, dirs []string, patterns ...string) map[string]bool {
	t.Helper()
	var source strings.Builder
	for _, dir := range dirs {
		err := fs.WalkDir(os.DirFS(need.Repository(t)), dir, func(path string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") {
				source.WriteString(read(t, path))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	found := map[string]bool{}
	for _, pattern := range patterns {
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(source.String(), -1) {
			found[m[1]] = true
		}
	}
	return found
}

func checkNames(t *testing.T, file string, described, inCode []string) {
	t.Helper()
	for _, name := range inCode {
		if !slices.Contains(described, name) {
			t.Errorf("%s does not describe %s", file, name)
		}
	}
	for _, name := range described {
		if !slices.Contains(inCode, name) {
			t.Errorf("%s describes %s, which was not found in the code", file, name)
		}
	}
}

func checkGenerated(t *testing.T, path, want string) {
	t.Helper()
	if read(t, path) == want {
		return
	}
	if os.Getenv("UPDATE") == "" {
		t.Fatalf("%s is out of date; run UPDATE=1 go test ./internal/api/httpapi/problem -run Documented", path)
	}
	if err := os.WriteFile(filepath.Join(need.Repository(t), path), []byte(want), 0o644); err != nil {
		t.Fatal(err)
	}
}

func names[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }

func load[T any](t *testing.T, path string) (byName map[string]T) {
	t.Helper()
	if err := yaml.UnmarshalWithOptions([]byte(read(t, path)), &byName, yaml.Strict()); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return byName
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(need.Repository(t), path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
