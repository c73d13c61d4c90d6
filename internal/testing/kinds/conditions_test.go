package kinds

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	repository = "../../.."
	// exemptCommit has the lines that the rule for conditions does not apply to.
	exemptCommit = "d9b1fa8"
)

// In new code, a change of state has a line of its own. The statement before the condition of an if or a switch may only
// declare variables, or keep the results of a call that can fail.
func TestConditionsHideNoChange(t *testing.T) {
	t.Parallel()
	exempt := map[string]bool{}
	for line := range strings.Lines(runGit(t, "grep", "-h", "-E", "(if|switch) ", exemptCommit, "--", "*.go")) {
		exempt[strings.TrimSpace(line)] = true
	}
	for name := range strings.Lines(runGit(t, "ls-files", "--cached", "--others", "--exclude-standard", "*.go")) {
		name = strings.TrimSpace(name)
		source, err := os.ReadFile(filepath.Join(repository, name))
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(string(source), "\n")
		for _, number := range findHiddenChanges(t, name, string(source)) {
			line := strings.TrimSpace(lines[number-1])
			if !exempt[line] {
				t.Errorf("%s:%d: give the statement before the condition a line of its own: %s", name, number, line)
			}
		}
	}
}

func TestHiddenChangeIsFound(t *testing.T) {
	t.Parallel()
	for statement, want := range map[string][]int{
		"if a.since = now(); ours.Seq > 0 {}":      {2},
		"if left--; left == 0 {}":                  {2},
		"if total += n; total > most {}":           {2},
		"if flush(); done {}":                      {2},
		"if a {} else if b, ok = next(); ok {}":    {2},
		"switch state = next(); state {}":          {2},
		"switch last = v; v := v.(type) {}":        {2},
		"if n, ok := counts[name]; ok {}":          nil,
		"if s.file, err = open(); err != nil {}":   nil,
		"if err := s.file.Close(); err != nil {}":  nil,
		"if done {}; switch {}; switch v.(type){}": nil,
	} {
		got := findHiddenChanges(t, "example.go", fmt.Sprintf("package p\nfunc f() { %s }", statement))
		if !slices.Equal(got, want) {
			t.Errorf("%s: found the lines %v, want %v", statement, got, want)
		}
	}
}

// findHiddenChanges returns the numbers of the lines in which an if or a switch changes state before its condition.
func findHiddenChanges(t *testing.T, name, source string) (numbers []int) {
	t.Helper()
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for node := range ast.Preorder(file) {
		var before ast.Stmt
		switch node := node.(type) {
		case *ast.IfStmt:
			before = node.Init
		case *ast.SwitchStmt:
			before = node.Init
		case *ast.TypeSwitchStmt:
			before = node.Init
		}
		if before != nil && !declaresOrKeepsError(before) {
			numbers = append(numbers, positions.Position(node.Pos()).Line)
		}
	}
	return numbers
}

// declaresOrKeepsError reports whether the statement declares variables, or is an assignment whose last target is err.
func declaresOrKeepsError(statement ast.Stmt) bool {
	assignment, ok := statement.(*ast.AssignStmt)
	if !ok {
		return false
	}
	last, ok := assignment.Lhs[len(assignment.Lhs)-1].(*ast.Ident)
	return assignment.Tok == token.DEFINE || ok && last.Name == "err"
}

// runGit returns the output of a git command at the top of the repository.
func runGit(t *testing.T, args ...string) string {
	t.Helper()
	var complaint strings.Builder
	command := exec.Command("git", args...)
	command.Dir = repository
	command.Stderr = &complaint
	out, err := command.Output()
	if err != nil {
		t.Fatalf("git %s, which needs a clone with the whole history: %v\n%s", args[0], err, &complaint)
	}
	return string(out)
}
