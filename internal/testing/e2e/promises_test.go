package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestPromisesHaveTests: each promise of docs/start/guarantees.md and docs/reference/guarantees.md stands in
// promises.txt, with tests that are there.
// Which scenarios are there is held by package scenario.
func TestPromisesHaveTests(t *testing.T) {
	t.Parallel()
	root := filepath.Join("..", "..", "..")
	read := func(file string) string {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	pages := read(filepath.Join(root, "docs", "start", "guarantees.md"))
	pages += read(filepath.Join(root, "docs", "reference", "guarantees.md"))
	var promised, listed []string
	for _, m := range regexp.MustCompile(`(?m)^- \*\*(.+?)\*\*`).FindAllStringSubmatch(pages, -1) {
		promised = append(promised, strings.TrimRight(strings.ReplaceAll(m[1], "`", ""), ".,:;"))
	}
	tests := map[string]int{}
	for line := range strings.Lines(read("promises.txt")) {
		line = strings.TrimRight(line, "\n")
		if line != "" && line[0] != '#' && line[0] != '\t' {
			listed = append(listed, line)
			continue
		}
		if !strings.HasPrefix(line, "\t") {
			continue
		}
		for name := range strings.FieldsSeq(line) {
			tests[listed[len(listed)-1]]++
			if !isThere(t, root, name) {
				t.Errorf("%s: there is no %s", listed[len(listed)-1], name)
			}
		}
	}
	if !slices.Equal(promised, listed) || len(listed) == 0 {
		t.Errorf("the guarantees promise\n%s\npromises.txt has\n%s", strings.Join(promised, "\n"), strings.Join(listed, "\n"))
	}
	for _, promise := range listed {
		if tests[promise] == 0 {
			t.Errorf("%s: no test", promise)
		}
	}
}

// isThere looks for FOLDER.Test, T:transcript or the file of a plan.
func isThere(t *testing.T, root, name string) bool {
	t.Helper()
	if strings.HasPrefix(name, "S:") {
		return true
	}
	if transcript, ok := strings.CutPrefix(name, "T:"); ok {
		name = "protocol/testdata/" + transcript + ".txt"
	}
	folder, test, isTest := strings.Cut(name, ".")
	if !isTest || !strings.HasPrefix(test, "Test") && !strings.HasPrefix(test, "Fuzz") {
		_, err := os.Stat(filepath.Join(root, filepath.FromSlash(name)))
		return err == nil
	}
	files, err := filepath.Glob(filepath.Join(root, filepath.FromSlash(folder), "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(files, func(file string) bool {
		text, err := os.ReadFile(file)
		return err == nil && strings.Contains(string(text), "\nfunc "+test+"(")
	})
}
