package main

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
)

// TestDocumentedConfiguration keeps the tables of docs/reference/configuration.md equal to the keys of the code.
func TestDocumentedConfiguration(t *testing.T) {
	t.Parallel()
	e, c := edge.DefaultConfig(), core.DefaultConfig()
	e.Node, c.Node = "HOST", "HOST-core" // those of this machine
	ofEdge, ofCore, ofBoth := newFlags("edge"), newFlags("core"), newFlags("both")
	config.Bind(ofEdge, &e)
	config.Bind(ofCore, &c)
	for _, name := range slices.Concat(flagNames(ofEdge), flagNames(ofCore)) {
		if f := cmp.Or(ofEdge.Lookup(name), ofCore.Lookup(name)); ofBoth.Lookup(name) == nil {
			ofBoth.Var(f.Value, name, f.Usage)
		}
	}
	var b strings.Builder
	for _, section := range groupFlags(ofBoth, nodeFlagGroups()) {
		if section.title == "Flags" {
			t.Errorf("nodeFlagGroups lacks %v", section.flags)
		}
		fmt.Fprintf(&b, "\n### %s\n\n| key | type | default | meaning |\n|---|---|---|---|\n", section.title)
		for _, f := range section.flags {
			if other := ofCore.Lookup(f.name); other != nil && describeFlag(other).text != f.text {
				f.text += ". At a core node: " + describeFlag(other).text
			}
			key, byDefault := keyAndDefault(ofEdge.Lookup(f.name), ofCore.Lookup(f.name))
			fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", key, codeCell(cmp.Or(f.arg, "true|false")), byDefault, helpMarkdown(f.text))
		}
	}
	fmt.Fprintf(&b, "\nA scenario file can set these keys with [`config`](../../sim/scenario/README.md#configuration-keys): `%s`.\n",
		strings.Join(config.Keys[syncconfig.Keys](), "`, `"))
	checkGeneratedPart(t, "../../docs/reference/configuration.md", "keys", b.String())
}

// keyAndDefault returns the cells with the name and the default of a key. Either kind of node may lack the key.
func keyAndDefault(ofEdge, ofCore *flag.Flag) (key, byDefault string) {
	key = codeCell(strings.ReplaceAll(cmp.Or(ofEdge, ofCore).Name, "-", "_"))
	switch {
	case ofCore == nil:
		return key + " (edge)", codeCell(ofEdge.DefValue)
	case ofEdge == nil:
		return key + " (core)", codeCell(ofCore.DefValue)
	case ofEdge.DefValue == ofCore.DefValue:
		return key, codeCell(ofEdge.DefValue)
	}
	return key, codeCell(ofEdge.DefValue) + "; core: " + codeCell(ofCore.DefValue)
}

// TestDocumentedCommands keeps docs/reference/cli.md equal to the help of the commands.
func TestDocumentedCommands(t *testing.T) {
	for _, name := range []string{envNode, envToken, envRoot} { // they would show as defaults
		t.Setenv(name, "")
	}
	fs := newFlags("connection")
	new(nodeFlags).bind(fs)
	connection := groupFlags(fs, nil)[0]
	checkGeneratedPart(t, "../../docs/reference/cli.md", "connection flags", flagTable(connection))

	commands := commandTree(rootCommand())[1:]
	shared := sharedFlags(t, commands)
	checkGeneratedPart(t, "../../docs/reference/cli.md", "shared flags", flagTable(shared))

	var b strings.Builder
	b.WriteString(commandLinks(rootCommand()))
	for _, c := range commands {
		fs := c.syntax(t.Context()).flags
		fmt.Fprintf(&b, "\n%s %s\n", strings.Repeat("#", len(strings.Fields(c.path))), c.path)
		runsNode := c.name == "edge" || c.name == "core"
		paragraphs := c.description()
		if runsNode { // the rest is about the configuration, which has its own page
			paragraphs = paragraphs[:1]
		}
		for _, paragraph := range paragraphs {
			fmt.Fprintf(&b, "\n%s\n", wrap(helpMarkdown(paragraph), 0))
		}
		if fs == nil {
			if len(c.groups) > 1 {
				b.WriteString(commandLinks(c))
			}
			continue
		}
		if c.name == "completion" { // its description refers to the examples
			fmt.Fprintf(&b, "\n```text\n%s\n```\n", strings.Join(c.examples, "\n"))
		} else if c.args != "" {
			fmt.Fprintf(&b, "\nArguments: `%s`\n", c.args)
		}
		sections := documentedFlags(fs, c)
		if runsNode {
			fmt.Fprintf(&b, "%s\nEach [configuration key](configuration.md#keys) is a flag too.\n", flagTable(sections[0]))
			continue
		}
		b.WriteString(commandFlags(sections, shared, connection))
	}
	checkGeneratedPart(t, "../../docs/reference/cli.md", "commands", b.String())
}

var plainJSONHelp = regexp.MustCompile(`^print the (node's answer|summary|report|result) as JSON$`)

// documentedFlags returns the flags of a command. The descriptions of --json that only name the result become one,
// so that the page has that flag once.
func documentedFlags(fs *flag.FlagSet, c command) []flagSection {
	sections := groupFlags(fs, c.flagGroups)
	for _, section := range sections {
		for i, f := range section.flags {
			section.flags[i].text = plainJSONHelp.ReplaceAllString(f.text, "print the node's answer, or the command's summary, as JSON")
		}
	}
	return sections
}

// sharedFlags returns the flags that at least four commands describe in the same words, without the connection flags.
// If a name has several such descriptions, the most frequent one counts.
func sharedFlags(t *testing.T, commands []command) flagSection {
	t.Helper()
	uses := map[flagHelp]int{}
	usual := map[string]flagHelp{}
	for _, c := range commands {
		fs := c.syntax(t.Context()).flags
		if fs == nil {
			continue
		}
		for _, section := range documentedFlags(fs, c) {
			if section.title == "Connection" {
				continue
			}
			for _, f := range section.flags {
				uses[f]++
				if uses[f] >= 4 && uses[f] > uses[usual[f.name]] {
					usual[f.name] = f
				}
			}
		}
	}
	shared := flagSection{title: "Flags"}
	for _, name := range slices.Sorted(maps.Keys(usual)) {
		shared.flags = append(shared.flags, usual[name])
	}
	return shared
}

// commandFlags returns a table of a command's own flags, and a line that names the flags which the page describes once.
func commandFlags(sections []flagSection, shared, connection flagSection) string {
	own := flagSection{title: "Flags"}
	var others []string
	for _, section := range sections {
		flags := section.flags
		if section.title == "Connection" {
			text := "[connection flags](#connection-flags)"
			for _, f := range connection.flags {
				if !slices.Contains(flags, f) {
					text += " without `" + dashed(f.name) + "`"
				}
			}
			others = append(others, text)
			flags = slices.DeleteFunc(slices.Clone(flags), func(f flagHelp) bool { return slices.Contains(connection.flags, f) })
		}
		for _, f := range flags {
			if slices.Contains(shared.flags, f) {
				others = append(others, "`"+dashed(f.name)+"`")
			} else {
				own.flags = append(own.flags, f)
			}
		}
	}
	text := ""
	if len(own.flags) > 0 {
		text = flagTable(own)
	}
	if len(others) > 0 {
		text += "\n[Shared flags](#shared-flags): " + strings.Join(others, ", ") + ".\n"
	}
	return text
}

// commandLinks lists the subcommands of a command. Their own sections follow it, and say what each does.
func commandLinks(c command) string {
	var text strings.Builder
	text.WriteString("\n")
	for _, group := range c.groups {
		var names []string
		for _, sub := range group.commands {
			names = append(names, fmt.Sprintf("[`%s`](#%s-%[1]s)", sub.name, strings.ReplaceAll(c.path, " ", "-")))
		}
		fmt.Fprintf(&text, "- %s: %s\n", group.title, strings.Join(names, ", "))
	}
	return text.String()
}

func flagTable(section flagSection) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n| %s | Meaning |\n|---|---|\n", section.title)
	for _, f := range section.flags {
		text := helpMarkdown(f.text)
		if f.byDefault != "" {
			text += " (default: " + codeCell(f.byDefault) + ")"
		}
		fmt.Fprintf(&b, "| %s | %s |\n", codeCell(f.form()), text)
	}
	return b.String()
}

// codeCell formats a value, or alternatives such as on|off, for a cell of a table.
func codeCell(text string) string {
	if text == "" {
		return ""
	}
	return "`" + strings.ReplaceAll(text, "|", "`, `") + "`"
}

var (
	codeInHelp = regexp.MustCompile(`["'](causeway [a-z -]+)["']|(--[a-z-]+|\$[A-Z_]+|\w+://(?:\S*\w)?|[^\s']*\*[^\s']*)`)
	pageInHelp = regexp.MustCompile(`docs/(\S+\.md)`)
)

// helpMarkdown marks the commands, flags, URLs and patterns of a help text as code, and links the pages that it names.
func helpMarkdown(text string) string {
	text = codeInHelp.ReplaceAllString(strings.Join(strings.Fields(text), " "), "`$1$2`")
	return strings.Replace(pageInHelp.ReplaceAllString(text, "[$1](../$1)"), "Warning:", "**Warning:**", 1)
}

// checkGeneratedPart compares the text between two marks of a page with want. With UPDATE=1 it writes the text instead.
func checkGeneratedPart(t *testing.T, path, mark, want string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	start, end := "<!-- "+mark+" -->\n", "\n<!-- end of "+mark+" -->\n"
	before, rest, _ := strings.Cut(string(text), start)
	got, after, found := strings.Cut(rest, end)
	switch {
	case !found:
		t.Fatalf("%s has no place for the %s", path, mark)
	case os.Getenv("UPDATE") != "":
		if err := os.WriteFile(path, []byte(before+start+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
	case got != want:
		t.Errorf("%s differs from the code; run UPDATE=1 go test ./cmd/causeway -run %s and read the change", path, t.Name())
	}
}
