package main

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
)

// command is a node of the tree in commands.go. It has either run or groups.
type command struct {
	name       string
	path       string // the name after those of its parents: "causeway session get"; set by subcommands
	args       string // what follows the flags: "SESSION"
	summary    string // one line without a full stop, for lists and as the first sentence of the help
	details    string // further sentences; an empty line starts a paragraph
	warning    string // what the command destroys
	examples   []string
	flagGroups []flagGroup
	run        func(ctx context.Context, args []string, std streams) error
	groups     []commandGroup
}

// commandGroup is a heading in a list of commands.
type commandGroup struct {
	title    string
	commands []command
}

func (c command) subcommands() (all []command) {
	for _, group := range c.groups {
		for _, sub := range group.commands {
			sub.path = c.path + " " + sub.name
			all = append(all, sub)
		}
	}
	return all
}

func (c command) subcommandNames() (names []string) {
	for _, sub := range c.subcommands() {
		names = append(names, sub.name)
	}
	return names
}

// find follows args down the tree as far as they name commands, and returns the remaining arguments.
func (c command) find(args []string) (command, []string) {
	for _, sub := range c.subcommands() {
		if len(args) > 0 && args[0] == sub.name {
			return sub.find(args[1:])
		}
	}
	return c, args
}

// syntax returns the flags and the number of arguments that a command takes. It is zero for a command with subcommands.
func (c command) syntax(ctx context.Context) helpRequest {
	if c.run == nil {
		return helpRequest{}
	}
	help, _ := errors.AsType[helpRequest](c.run(ctx, []string{"--help"}, streams{out: io.Discard, err: io.Discard}))
	return help
}

// dispatch runs the command below parent that args name, or prints its help.
func dispatch(ctx context.Context, parent command, args []string, std streams) error {
	c, args := parent.find(args)
	switch {
	case c.run != nil:
		err := c.run(ctx, args, std)
		if help, ok := errors.AsType[helpRequest](err); ok {
			printHelp(std.out, c, help.flags)
			return nil
		}
		return err
	case len(args) == 0:
		printHelp(std.err, c, nil)
		return usageError{errShown}
	case slices.Contains([]string{"help", "-h", "-help", "--help"}, args[0]):
		if len(args) > 1 && !strings.HasPrefix(args[1], "-") {
			return dispatch(ctx, c, append(slices.Clip(args[1:]), "--help"), std)
		}
		printHelp(std.out, c, nil)
		return nil
	}
	names := c.subcommandNames()
	if meant := misspelt(args[0], names); meant != "" {
		return usagef("%s has no command %q; did you mean %s?", c.path, args[0], meant)
	}
	return usagef("%s has no command %q; there are %s", c.path, args[0], strings.Join(names, ", "))
}
