package console

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestFiles(t *testing.T) {
	t.Parallel()
	sources, err := filepath.Glob("page/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, source := range append(sources, "../../../client/js/causeway.js", "third_party/markdown-it.js", "third_party/markdown-it.LICENSE.txt") {
		want, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		f, ok := Find(filepath.Base(source))
		if !ok || f.Media == "" || !bytes.Equal(f.Content, want) {
			t.Fatalf("%s: found %v, with type %q and %d of %d bytes", source, ok, f.Media, len(f.Content), len(want))
		}
		r, err := gzip.NewReader(bytes.NewReader(f.Gzipped))
		if err != nil {
			t.Fatal(err)
		}
		if have, err := io.ReadAll(r); err != nil || !bytes.Equal(have, want) {
			t.Errorf("%s: the compressed form differs from the source: %v", source, err)
		}
	}
}

// TestModesDocumented keeps what the console says about degraded modes equal to the docs.
func TestModesDocumented(t *testing.T) {
	t.Parallel()
	const file = "page/modes.json"
	want := modes(t)
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(file, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if have, err := os.ReadFile(file); err != nil || !bytes.Equal(have, want) {
		t.Errorf("%s differs from the docs (%v); run UPDATE=1 go test ./internal/api/console", file, err)
	}
}

// A degraded mode in the docs: "- **`name`**, **`other`**: what it is. *Do:* what to do.", which
// may go on in indented lines; or a row "| `name`, `other` | what it is | what to do |", perhaps
// without the middle, of a table whose first column is "mode".
var (
	modeItem  = regexp.MustCompile("(?m)^- ((?:\\*\\*`[a-zN_]+`\\*\\*(?:, )?)+): (.*(?:\n  .*)*)")
	modeTable = regexp.MustCompile(`(?m)^\| mode \|.*\n(?:\|.*\n)+`)
	modeName  = regexp.MustCompile("`([a-zN_]+)`")
	docAbove  = regexp.MustCompile(`\[see above\]\(#[^)]*\)`)
	docLink   = regexp.MustCompile(`\[([^\]]*)\]\([^)]*\)`)
)

// modes reads from the docs what each degraded mode means and what to do: the console says the same.
func modes(t *testing.T) []byte {
	t.Helper()
	type mode struct {
		Means string `json:"means,omitempty"`
		Do    string `json:"do"`
	}
	all := map[string]mode{}
	docs, err := filepath.Glob("../../../docs/operate/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range docs {
		above := func(link string) string { // what stands above in the docs does not in the console
			part := strings.ReplaceAll(strings.Trim(link[len("[see above]"):], "(#)"), "-", " ")
			return fmt.Sprintf("see “%s” in docs/operate/%s", part, filepath.Base(file))
		}
		plain := func(s string) string {
			s = docAbove.ReplaceAllStringFunc(strings.Join(strings.Fields(s), " "), above)
			return docLink.ReplaceAllString(s, "$1")
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, item := range modeItem.FindAllSubmatch(text, -1) {
			means, do, ok := strings.Cut(plain(string(item[2])), " *Do:* ")
			if !ok {
				continue
			}
			for _, name := range modeName.FindAllSubmatch(item[1], -1) {
				all[string(name[1])] = mode{means, do}
			}
		}
		for _, table := range modeTable.FindAll(text, -1) {
			for line := range strings.Lines(string(table)) {
				cells := strings.Split(strings.Trim(strings.TrimSpace(line), "|"), " | ")
				for _, name := range modeName.FindAllStringSubmatch(cells[0], -1) {
					m := mode{Do: plain(cells[len(cells)-1])}
					if len(cells) > 2 {
						m.Means = plain(cells[1])
					}
					all[name[1]] = m
				}
			}
		}
	}
	if len(all) < 30 {
		t.Fatalf("want all degraded modes in docs/operate/*.md, have %d: is their form another one?", len(all))
	}
	text, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	return append(text, '\n')
}
