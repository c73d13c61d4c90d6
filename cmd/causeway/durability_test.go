package main

import (
	"strings"
	"testing"
)

func TestCommandFailsWithoutTheNamedLevel(t *testing.T) {
	t.Parallel()
	svc, node := fakeNode(t)
	ok(t, "session", "create", "--node", node, "--durability", "core", "--label", "user=ann", "hello")
	svc.NoCore = true
	write := []string{"session", "append", "--node", node, "--durability", "core", "hello", "user", "Paid."}
	code, out, said := cli(t, "", write...)
	_, key, named := strings.Cut(strings.TrimSpace(said), "--key ")
	if code != exitFailed || !strings.Contains(out, "(local; the core could not") || !named {
		t.Fatalf("append without a core: exit %d, %s%s", code, out, said)
	}
	if code, again, _ := cli(t, "", append(write, "--key", key)...); code != exitFailed || again != out {
		t.Errorf("the retry exits with %d and prints %q, want %q", code, again, out)
	}
	for _, command := range []string{"session patch --json hello {}", "erase --yes --space default --label user=ann"} {
		code, out, said := cli(t, "", append(strings.Fields(command), "--node", node, "--durability", "core")...)
		if code != exitFailed || !strings.Contains(out, "local") || !strings.Contains(said, "has not reached the level core") {
			t.Errorf("%s without a core: exit %d, %s%s", command, code, out, said)
		}
	}
}
