package main

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	helpWidth    = 100 // columns
	maxFlagWidth = 30  // a longer flag gets a line of its own
)

// printHelp writes the help of a command. fs is nil for a command that has subcommands.
func printHelp(w io.Writer, c command, fs *flag.FlagSet) {
	fmt.Fprintf(w, "Usage: %s\n", c.usage(fs))
	for _, paragraph := range c.description() {
		fmt.Fprintf(w, "\n%s\n", wrap(paragraph, 0))
	}
	fmt.Fprintln(w, "\nExamples:")
	for _, example := range c.examples {
		fmt.Fprintln(w, " ", example)
	}
	if fs != nil {
		printFlags(w, groupFlags(fs, c.flagGroups))
		return
	}
	for _, group := range c.groups {
		fmt.Fprintf(w, "\n%s:\n", group.title)
		for _, sub := range group.commands {
			fmt.Fprintf(w, "  %-11s %s\n", sub.name, sub.summary)
		}
	}
	fmt.Fprintf(w, "\nRun \"%s COMMAND --help\" for the flags and examples of a command.\n", c.path)
}

// usage returns the form of a command line, such as "causeway backup [flags] FILE".
func (c command) usage(fs *flag.FlagSet) string {
	form := c.args
	if fs == nil {
		form = "COMMAND [flags]"
	} else if len(flagNames(fs)) > 0 {
		form = "[flags] " + form
	}
	return strings.TrimSpace(c.path + " " + form)
}

// description returns the paragraphs that explain a command.
func (c command) description() []string {
	paragraphs := strings.Split(c.summary+". "+c.details, "\n\n")
	if c.warning != "" {
		paragraphs = append(paragraphs, "Warning: "+c.warning)
	}
	return paragraphs
}

func printFlags(w io.Writer, sections []flagSection) {
	width := 0
	for _, section := range sections {
		for _, f := range section.flags {
			if len(f.form()) <= maxFlagWidth {
				width = max(width, len(f.form()))
			}
		}
	}
	for _, section := range sections {
		fmt.Fprintf(w, "\n%s:\n", section.title)
		for _, f := range section.flags {
			form := f.form()
			if len(form) > width {
				fmt.Fprintln(w, " ", form)
				form = ""
			}
			if f.byDefault != "" {
				f.text += " (default: " + f.byDefault + ")"
			}
			fmt.Fprintf(w, "  %-*s  %s\n", width, form, wrap(f.text, width+4))
		}
	}
}

// wrap breaks a text that starts at the column indent into lines. No line starts with a flag, because a reader or a
// script would take it for an entry of the list. A default stays in one piece.
func wrap(text string, indent int) string {
	var words []string
	for word := range strings.FieldsSeq(text) {
		if last := len(words) - 1; last >= 0 && (word[0] == '-' || words[last] == "(default:") {
			words[last] += " " + word
		} else {
			words = append(words, word)
		}
	}
	var lines []string
	for _, word := range words {
		if last := len(lines) - 1; last >= 0 && indent+utf8.RuneCountInString(lines[last]+word) < helpWidth {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return strings.Join(lines, "\n"+strings.Repeat(" ", indent))
}

// flagHelp is what the help says about one flag. arg is the type of the value, and empty for a switch.
type flagHelp struct{ name, arg, text, byDefault string }

func (f flagHelp) form() string { return strings.TrimSpace(dashed(f.name) + " " + f.arg) }

// dashed returns a flag as people write it: -n or --node.
func dashed(name string) string {
	if len(name) == 1 {
		return "-" + name
	}
	return "--" + name
}

// describeFlag reads a flag's usage text, which starts with the type in backquotes: "`FILE` write to this file".
// Switches, numbers and durations need no such prefix.
func describeFlag(f *flag.Flag) flagHelp {
	arg, _ := flag.UnquoteUsage(f)
	builtin := map[string]string{"int": "N", "uint": "N", "float": "NUMBER", "duration": "DURATION"}
	h := flagHelp{name: f.Name, arg: cmp.Or(builtin[arg], arg), text: strings.TrimPrefix(f.Usage, "`"+arg+"` ")}
	if !slices.Contains([]string{"0", "0s", "false"}, f.DefValue) {
		h.byDefault = f.DefValue
	}
	return h
}

// flagGroup is a heading with the names of its flags, separated by spaces. "tls." stands for all flags that start so.
type flagGroup struct{ title, names string }

// flagSection is a heading with the flags that one command has below it.
type flagSection struct {
	title string
	flags []flagHelp
}

// groupFlags sorts the flags into the groups, and omits empty groups. Flags that are in no group come first.
func groupFlags(fs *flag.FlagSet, groups []flagGroup) []flagSection {
	if fs.Lookup("token-file") != nil { // the command calls a node's API
		groups = append(slices.Clip(groups), flagGroup{"Connection", "node token-file root data"})
	}
	sections := []flagSection{{title: "Flags"}}
	grouped := map[string]bool{}
	for _, group := range groups {
		section := flagSection{title: group.title}
		for name := range strings.FieldsSeq(group.names) {
			visitListed(fs, func(f *flag.Flag) {
				if !grouped[f.Name] && (f.Name == name || strings.HasSuffix(name, ".") && strings.HasPrefix(f.Name, name)) {
					grouped[f.Name] = true
					section.flags = append(section.flags, describeFlag(f))
				}
			})
		}
		sections = append(sections, section)
	}
	visitListed(fs, func(f *flag.Flag) {
		if !grouped[f.Name] {
			sections[0].flags = append(sections[0].flags, describeFlag(f))
		}
	})
	return slices.DeleteFunc(sections, func(s flagSection) bool { return len(s.flags) == 0 })
}
