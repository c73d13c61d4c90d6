package console

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestPacked keeps what is served equal to its sources.
func TestPacked(t *testing.T) {
	t.Parallel()
	sources := map[string][]byte{"modes.json": modes(t)}
	files, err := filepath.Glob("page/*")
	if err != nil {
		t.Fatal(err)
	}
	const client = "../../../client/js/causeway.js"
	for _, file := range append(files, client) {
		if sources[filepath.Base(file)], err = os.ReadFile(file); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range sources {
		packed, _, _ := File(name)
		if have, err := Unpack(packed); err == nil && bytes.Equal(have, want) {
			continue
		}
		if os.Getenv("UPDATE") == "" {
			t.Errorf("what is packed of %s differs from its source; run UPDATE=1 go test ./internal/api/console", name)
			continue
		}
		var b bytes.Buffer
		w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(want); err != nil {
			t.Fatal(err)
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		to := filepath.Join("packed", name+".gz")
		if name == filepath.Base(client) {
			to = client + ".gz"
		}
		if err := os.WriteFile(to, b.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	kept, err := filepath.Glob("packed/*.gz")
	if err != nil || len(kept) != len(sources)-1 {
		t.Errorf("want %d packed files, have %q, %v", len(sources)-1, kept, err)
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
	docs, err := filepath.Glob("../../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range docs {
		above := func(link string) string { // what stands above in the docs does not in the console
			part := strings.ReplaceAll(strings.Trim(link[len("[see above]"):], "(#)"), "-", " ")
			return fmt.Sprintf("see “%s” in docs/%s", part, filepath.Base(file))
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
		t.Fatalf("want all degraded modes in docs/*.md, have %d: is their form another one?", len(all))
	}
	text, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	return text
}
