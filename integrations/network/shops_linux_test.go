package network

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// TestManualShopsAndRestore follows the manual: it sets up three core nodes and two shops, loses the core, and restores it.
func TestManualShopsAndRestore(t *testing.T) {
	t.Parallel()
	need.Full(t)
	const cluster, backup = "docs/operate/cluster.md", "docs/operate/backup.md"
	l := newLAN(t, "example.net", "core-1", "core-2", "core-3", "shop-1", "shop-2")
	safe := t.TempDir()
	for _, name := range threeCores {
		l.hosts[name].write("core.yaml", "data: data\n"+strings.ReplaceAll(excerpt(t, cluster, "```yaml\n", "```"), ": core-1", ": "+name))
		if err := os.Symlink(safe, filepath.Join(l.hosts[name].dir, "safe")); err != nil {
			t.Fatal(err)
		}
	}
	l.follow(cluster, "A core of three")
	l.awaitReady(threeCores...)
	l.follow(cluster, "Add two shops")
	l.awaitOutput("shop-2$ causeway session get hello", "Hello")
	l.follow(backup, "What to keep")
	l.writeThrough("shop-1", threeCores...) // in no backup

	for _, name := range threeCores {
		l.hosts[name].node.kill()
		if err := os.RemoveAll(filepath.Join(l.hosts[name].dir, "data")); err != nil {
			t.Fatal(err)
		}
	}
	l.follow(backup, "Restoring the whole core")
	l.writeThrough("shop-1", threeCores...)
	l.awaitOutput("core-3$ causeway session get hello --data data", "Hello")
	for _, shop := range []string{"shop-1", "shop-2"} {
		l.awaitOutput(shop+"$ causeway verify --data data", "")
	}
}

var consoleBlock = regexp.MustCompile("(?s)```console\n(.*?)\n```")

// follow runs the commands under a heading of the manual. Only those that wait for another node may fail at first.
func (l *lan) follow(page, heading string) {
	l.Helper()
	for _, block := range consoleBlock.FindAllStringSubmatch(excerpt(l.T, page, "# "+heading+"\n", "\n#"), -1) {
		for line := range strings.SplitSeq(block[1], "\n") {
			if strings.Contains(line, "status --ready") || strings.Contains(line, "session get") {
				l.awaitOutput(line, "")
			} else {
				l.enter(line)
			}
		}
	}
}

// awaitOutput repeats a line of the manual until it succeeds and prints want.
func (l *lan) awaitOutput(line, want string) {
	l.Helper()
	line, _, _ = strings.Cut(line, "#")
	name, command, _ := strings.Cut(line, "$ causeway ")
	nodetest.Await(l.T, line, func() bool {
		out, err := l.hosts[name].run(nil, append([]string{l.causeway}, strings.Fields(command)...)...)
		return err == nil && strings.Contains(out, want)
	})
}
