package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// atTerminal runs a line of the shell at a new terminal at which an answer was typed, and returns what the terminal shows.
func atTerminal(t *testing.T, line, answer string) string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	must(err)
	defer screen.Close()
	must(unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	must(err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	must(err)
	cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = terminal, terminal, terminal, &syscall.SysProcAttr{Setsid: true, Setctty: true}
	must(cmd.Start())
	must(terminal.Close())
	_, err = screen.WriteString(answer)
	must(err)
	shown, _ := io.ReadAll(screen) // it ends with EIO when the terminal is closed
	return fmt.Sprint(string(shown), cmd.Wait())
}

func TestEraseAsksAPersonAndNoScript(t *testing.T) {
	t.Parallel()
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	erase := nodetest.Binary(t) + " erase --label user=ann --space default --node " + node
	for _, c := range []struct {
		line, answer string
		asks         bool
		left         int
	}{
		{"exec " + erase, "y\n", true, 0},
		{"exec " + erase + " --yes", "", false, 0},
		{erase + "; exit $?", "", false, 0},
		{"exec " + erase, "\n", true, 1},
	} {
		say(t, http.MethodPost, node+e2etest.Sessions, "", `{"labels": {"user": "ann"}}`)
		shown := atTerminal(t, c.line, c.answer)
		asked := strings.Contains(shown, "this erases 1 session for good") && strings.Contains(shown, "Go on?")
		if left := len(e2etest.SessionIDs(t, node)); asked != c.asks || left != c.left {
			t.Errorf("%s, answer %q: %d sessions are left, and the terminal shows:\n%s", c.line, c.answer, left, shown)
		}
	}
}
