package main

import (
	"os"
	"strings"
	"unicode"

	"golang.org/x/term"
)

// plain keeps text from a conversation or a peer from driving the terminal, and from posing
// as other rows or columns: it stays one line.
func plain(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n':
			return '␊'
		case r == '\t':
			return '␉'
		case unicode.Is(unicode.Cc, r):
			return '�'
		case turns(r):
			return -1
		}
		return r
	}, s)
}

// turns reports whether a character changes the direction of others, so that they can be read
// as something else.
func turns(r rune) bool { return 0x202a <= r && r <= 0x202e || 0x2066 <= r && r <= 0x2069 }

// paragraphs is plain for text that has lines: those behind the first are indented, as no
// other line is.
func paragraphs(s string) string {
	lines := strings.Split(strings.ReplaceAll(s, "\r\n", "\n"), "\n")
	for i, line := range lines {
		lines[i] = plain(strings.ReplaceAll(line, "\t", "    "))
	}
	return strings.Join(lines, "\n    ")
}

// isTerminal reports whether a standard stream is a terminal.
func isTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}
