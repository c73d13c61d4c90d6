package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
)

// commandTree returns a command and all commands below it, in the order of the help.
func commandTree(c command) []command {
	all := []command{c}
	for _, sub := range c.subcommands() {
		all = append(all, commandTree(sub)...)
	}
	return all
}

// The help of every command has a sentence, examples that parse, and typed flags in short groups. It fits 100 columns.
func TestHelpOfEveryCommand(t *testing.T) {
	t.Parallel()
	sentence := regexp.MustCompile(`^[A-Z]\S*( \S+){2,}[^.]$`)
	for _, c := range commandTree(rootCommand()) {
		t.Run(c.path, func(t *testing.T) {
			help := ok(t, append(strings.Fields(c.path)[1:], "--help")...)
			for line := range strings.SplitSeq(help, "\n") {
				if utf8.RuneCountInString(line) > 100 {
					t.Errorf("a line is wider than 100 columns: %s", line)
				}
			}
			if !sentence.MatchString(c.summary) || !strings.Contains(help, c.summary+".") {
				t.Errorf("the summary %q is not shown as a sentence", c.summary)
			}
			if len(c.examples) == 0 {
				t.Error("the command has no example")
			}
			for _, example := range c.examples {
				if !strings.Contains(help, example) || !strings.Contains(example, c.path) {
					t.Errorf("%s: is not shown, or calls another command", example)
				}
				checkExampleParses(t, example)
			}
			for _, group := range c.groups {
				if len(group.commands) > 8 {
					t.Errorf("%d commands are listed under %q; split the group", len(group.commands), group.title)
				}
			}
			if c.run != nil {
				checkFlagHelp(t, c, help)
			}
		})
	}
}

func checkFlagHelp(t *testing.T, c command, help string) {
	t.Helper()
	fs := c.syntax(t.Context()).flags
	var listed []string
	for _, m := range regexp.MustCompile(`(?m)^ +--?(\S+)`).FindAllStringSubmatch(help, -1) {
		listed = append(listed, m[1])
	}
	slices.Sort(listed)
	if !slices.Equal(listed, flagNames(fs)) {
		t.Errorf("the help lists the flags %q, want %q", listed, flagNames(fs))
	}
	for _, section := range groupFlags(fs, c.flagGroups) {
		if len(section.flags) > 10 {
			t.Errorf("%d flags are listed under %q; split the group", len(section.flags), section.title)
		}
		for _, f := range section.flags {
			if slices.Contains([]string{"value", "string", "TEXT"}, f.arg) || strings.Contains(f.text, "`") {
				t.Errorf("%s: start the usage with the type in backquotes, or give the key an arg tag", f.form())
			}
			if len(strings.Fields(f.text)) < 3 {
				t.Errorf("%s: %q is too short to describe it", f.form(), f.text)
			}
		}
	}
	unconfirmed := []string{"causeway cluster remove", "causeway cluster recover", "causeway cluster adopt", "causeway cluster root move", "causeway token revoke"}
	if destroys := fs.Lookup("yes") != nil || slices.Contains(unconfirmed, c.path); destroys && !strings.Contains(help, "\nWarning: ") {
		t.Error("the command destroys something, but has no warning")
	}
}

// checkExampleParses parses the flags and counts the arguments of an example, without running the command.
func checkExampleParses(t *testing.T, example string) {
	t.Helper()
	line := regexp.MustCompile(`causeway ([^|>)]*)`).FindStringSubmatch(example)[1]
	words := regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`).FindAllString(line, -1)
	for i, word := range words {
		words[i] = strings.Trim(word, `'"`)
	}
	c, args := rootCommand().find(words)
	if c.run == nil {
		t.Fatalf("%s: there is no such command", example)
	}
	syntax := c.syntax(t.Context())
	_, err := parseArgs(syntax.flags, args, syntax.least, syntax.most)
	if err == nil && !given(syntax.flags, "config") { // nodes read the values of their flags in a second step
		switch c.name {
		case "edge":
			_, err = loadNode(c.name, args, new(edge.DefaultConfig()))
		case "core":
			_, err = loadNode(c.name, args, new(core.DefaultConfig()))
		}
	}
	if err != nil {
		t.Errorf("%s: %v", example, err)
	}
}
