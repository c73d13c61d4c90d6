package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	fences   = regexp.MustCompile("(?ms)^```.*?^```$")
	links    = regexp.MustCompile(`(?m)(?:\]\(|^\[[^]]+\]: )([^)\s]+)`)
	headings = regexp.MustCompile(`(?m)^#+ (.*)$`)
	mentions = regexp.MustCompile(`docs/([A-Za-z0-9./-]+\.md)(?:, "([^"]+)")?`)
	noAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
)

const repository = "https://github.com/causeway-sync/causeway/blob/main/"

// anchors gives the places of a page that links can lead to, as GitHub names them.
func anchors(t *testing.T, page string) map[string]bool {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	places := map[string]bool{}
	for _, m := range headings.FindAllStringSubmatch(fences.ReplaceAllString(string(text), ""), -1) {
		places[strings.ReplaceAll(strings.ToLower(noAnchor.ReplaceAllString(m[1], "")), " ", "-")] = true
	}
	return places
}

// TestLinks: links between pages lead somewhere, and so do names of pages in code, comments and texts.
//
//test:norace searches many files
func TestLinks(t *testing.T) {
	t.Parallel()
	root := filepath.Join("..", "..")
	count := 0
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := d.Name()
		made := slices.Contains([]string{"node_modules", "bin", "dist", "released"}, name)
		if d.IsDir() && (made || path != root && strings.HasPrefix(name, ".")) {
			return filepath.SkipDir
		}
		switch filepath.Ext(name) {
		case ".md":
			count += checkLinks(t, path)
		case ".go", ".js", ".mjs", ".ts", ".py", ".yaml", ".proto", ".html", ".service", "":
			if d.Type().IsRegular() {
				checkMentions(t, root, path)
			}
		}
		return nil
	})
	if err != nil || count < 100 {
		t.Errorf("%d links, want 100 or more; %v", count, err)
	}
}

func checkLinks(t *testing.T, page string) (count int) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range links.FindAllStringSubmatch(fences.ReplaceAllString(string(text), ""), -1) {
		if ours, ok := strings.CutPrefix(m[1], repository); ok { // as pages need it that are shown elsewhere
			m[1] = strings.Repeat("../", strings.Count(filepath.ToSlash(page), "/")-2) + ours
		}
		if strings.Contains(m[1], "://") {
			continue // another test's matter: nothing is asked of the network here
		}
		count++
		to, place, _ := strings.Cut(m[1], "#")
		file := page
		if to != "" {
			file = filepath.Join(filepath.Dir(page), filepath.FromSlash(to))
		}
		if _, err := os.Stat(file); err != nil {
			t.Errorf("%s leads to %s: %v", page, m[1], err)
		} else if place != "" && !anchors(t, file)[place] {
			t.Errorf("%s leads to %s, which has no such heading", page, m[1])
		}
	}
	return count
}

// checkMentions looks for names of pages, alone or with a heading in quotes behind them.
func checkMentions(t *testing.T, root, path string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range mentions.FindAllStringSubmatch(string(text), -1) {
		page := filepath.Join(root, "docs", filepath.FromSlash(m[1]))
		if _, err := os.Stat(page); err != nil {
			t.Errorf("%s names docs/%s, which is not there", path, m[1])
		} else if m[2] != "" && !anchors(t, page)[strings.ReplaceAll(strings.ToLower(m[2]), " ", "-")] {
			t.Errorf("%s names docs/%s, %q, which is no heading there", path, m[1], m[2])
		}
	}
}
