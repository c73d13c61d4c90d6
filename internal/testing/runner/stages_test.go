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

// targetsOf returns the arguments that a stage of .ci/run gives to make, itself or through its parts.
func targetsOf(t *testing.T, stage string) (targets []string) {
	t.Helper()
	command := wordsAfter(t, ".ci/run", "stage_"+stage+`\(\) \{ `)
	switch command[0] {
	case "make":
		targets = command[1:]
	case "run_parts":
		for _, part := range command[1:] {
			targets = append(targets, targetsOf(t, part)...)
		}
	default:
		t.Fatalf("the stage %s runs %s, want make or run_parts", stage, command[0])
	}
	return targets
}

func TestEveryCheckBelongsToAStage(t *testing.T) {
	t.Parallel()
	noChecks := []string{"help", "build", "dev", "assistant", "generate", "test-packages", "bench", "mistakes", "cover", "clean"}
	partsOfOthers := []string{"quick", "check", "assistant-test", "frameworks-test", "langgraph-tests", "sim", "release",
		"pairs-setups", "agents", "backups", "links"}
	var staged []string
	for _, stage := range append(wordsAfter(t, ".ci/run", `(?:landing|long)=\(`), "explore") {
		staged = append(staged, targetsOf(t, stage)...)
	}
	targets := slices.Concat(wordsAfter(t, "Makefile", `\.PHONY:`), wordsAfter(t, ".ci/stages.mk", `\.PHONY:`))
	for _, target := range targets {
		if !slices.Contains(slices.Concat(staged, noChecks, partsOfOthers), target) {
			t.Errorf("no stage of .ci/run calls make %s", target)
		}
	}
}

func TestExpectedFailuresNameAKnownIssue(t *testing.T) {
	t.Parallel()
	rows := wordsAfter(t, "docs/reference/known-issues.md", `\| `)
	const list = "judge/pairs/seeds.txt"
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
