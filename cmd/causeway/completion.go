package main

import (
	"context"
	"io"
	"maps"
	"slices"
	"strings"
)

// completions are what the shells read. Each asks this program what may stand at a place, so
// that it always fits the program; file names go where nothing else does.
var completions = map[string]string{
	"bash": `_causeway() {
  local IFS=$'\n'
  COMPREPLY=($(causeway completion words -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
}
complete -o default -F _causeway causeway
`,
	"zsh": `#compdef causeway
_causeway() {
  local -a found
  found=(${(f)"$(causeway completion words -- "${(@)words[2,CURRENT]}" 2>/dev/null)"})
  if (( $#found )); then compadd -a found; else _files; fi
}
compdef _causeway causeway
`,
	"fish": `complete -c causeway -a '(causeway completion words -- (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'
`,
}

func runCompletion(ctx context.Context, args []string, std streams) error {
	fs := newFlags("completion")
	rest, err := parseArgs(fs, args, 1, -1)
	if err != nil {
		return err
	}
	if rest[0] == "words" { // of the shells
		_, err := io.WriteString(std.out, strings.Join(complete(ctx, rest[1:]), ""))
		return err
	}
	script, known := completions[rest[0]]
	if !known || len(rest) > 1 {
		return usagef("completion: got %q, want bash, zsh or fish", strings.Join(rest, " "))
	}
	_, err = io.WriteString(std.out, script)
	return err
}

// complete returns the completions of the last word of a command line, each as a line.
func complete(ctx context.Context, words []string) (found []string) {
	if len(words) == 0 {
		return nil
	}
	before, last := words[:len(words)-1], words[len(words)-1]
	c, args := rootCommand().find(before)
	if len(args) > 0 && args[0] == "help" {
		c, args = c.find(args[1:])
	}
	var candidates []string
	switch {
	case c.run != nil && strings.HasPrefix(last, "-"):
		for _, name := range flagNames(c.syntax(ctx).flags) {
			candidates = append(candidates, dashed(name))
		}
	case len(args) == 0 && c.name == "completion":
		candidates = slices.Sorted(maps.Keys(completions))
	case len(args) == 0:
		candidates = c.subcommandNames()
	}
	for _, word := range candidates {
		if strings.HasPrefix(word, last) {
			found = append(found, word+"\n")
		}
	}
	return found
}
