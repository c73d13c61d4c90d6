package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// wordsAfter returns the words that follow a pattern on the lines of a file of the repository.
func wordsAfter(t *testing.T, file, pattern string) (words []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(need.Repository(t), file))
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`(?m)^`+pattern+`([^;)\n]*)`).FindAllStringSubmatch(string(text), -1) {
		words = append(words, strings.Fields(match[1])...)
	}
	if len(words) == 0 {
		t.Fatalf("%s has no line that matches %s", file, pattern)
	}
	return words
}

func TestEveryCheckBelongsToAStage(t *testing.T) {
	t.Parallel()
	noChecks := []string{"help", "build", "dev", "assistant", "test-packages", "bench", "mistakes", "cover", "clean"}
	partsOfOthers := []string{"quick", "check", "assistant-test", "langgraph-tests", "sim", "release", "pairs-setups", "backups", "links"}
	var staged []string
	for _, stage := range append(wordsAfter(t, ".ci/run", `(?:landing|long)=\(`), "explore") {
		staged = append(staged, wordsAfter(t, ".ci/run", "stage_"+stage+`\(\) \{ make `)...)
	}
	for _, target := range wordsAfter(t, "Makefile", `\.PHONY:`) {
		if !slices.Contains(slices.Concat(staged, noChecks, partsOfOthers), target) {
			t.Errorf("no stage of .ci/run calls make %s", target)
		}
	}
}

func TestExpectedFailuresNameAKnownIssue(t *testing.T) {
	t.Parallel()
	rows := wordsAfter(t, "docs/reference/known-issues.md", `\| `)
	for _, list := range []string{"sim/testdata/gate.txt", "judge/pairs/seeds.txt"} {
		text, err := os.ReadFile(filepath.Join(need.Repository(t), list))
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile(`(?m)^[^#\n]*known-issue ([a-z0-9-]+)`).FindAllStringSubmatch(string(text), -1) {
			if !slices.Contains(rows, "`"+match[1]+"`") {
				t.Errorf("%s expects the failure %s, which is not among the known issues", list, match[1])
			}
		}
	}
}
