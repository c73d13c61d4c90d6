package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestBackupRefusesATerminal(t *testing.T) {
	t.Parallel()
	command := commandHere(t, filepath.Join(t.TempDir(), "bin"))
	for _, args := range []string{" backup - --node nowhere", " restore -"} {
		if shown := atTerminal(t, command+args, ""); !strings.Contains(shown, "is a terminal") || !strings.Contains(shown, "exit status 2") {
			t.Errorf("%s: %s", args, shown)
		}
	}
}
