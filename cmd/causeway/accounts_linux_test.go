package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

func TestDevAdmitsEveryAccount(t *testing.T) {
	need.Root(t)
	base := freeBase(t)
	defer dev(t, base, t.TempDir())()
	for _, port := range []int{base + 1, base + 101} {
		var conn net.Conn
		var err error
		porttest.AsAccount(t, 4002, func() { conn, err = net.Dial("tcp", fmt.Sprint("127.0.0.1:", port)) })
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		fmt.Fprint(conn, "GET /v1/spaces HTTP/1.0\r\n\r\n")
		if line, err := bufio.NewReader(conn).ReadString('\n'); !strings.Contains(line, " 200 ") {
			t.Errorf("port %d answers %q, %v; want 200", port, line, err)
		}
	}
}

func TestCheckNamesAdmittedAccounts(t *testing.T) {
	dir := t.TempDir()
	file, founded := filepath.Join(dir, "node.yaml"), filepath.Join(dir, "core")
	if err := os.WriteFile(file, []byte("accounts: [4002, daemon, absent]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	ok(t, "cluster", "found", "acme", "--data", founded, "--name", "core-1")
	edge := []string{"edge", "--check", "--config", file, "--data", filepath.Join(dir, "edge")}
	if code, out, errs := cli(t, "", edge...); code != exitOK || !strings.Contains(out, "the node admits root, ") ||
		!strings.Contains(out, " 4002, daemon") || !strings.Contains(errs, "name=absent") {
		t.Errorf("status %d, %q, %q; want the listed accounts, and a warning of the absent one", code, out, errs)
	}
	if out := ok(t, append(edge, "--insecure")...); !strings.Contains(out, "admits everybody") {
		t.Errorf("with insecure it says %q", out)
	}
	if out := ok(t, "core", "--check", "--data", founded, "--api", "192.0.2.1:443"); !strings.Contains(out, "every client of the API needs a token") {
		t.Errorf("beyond loopback it says %q", out)
	}
}
