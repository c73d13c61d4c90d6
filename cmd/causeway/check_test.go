package main

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// contentsOf gives all files and directories below dir.
func contentsOf(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		var text []byte
		if err == nil && !d.IsDir() {
			text, err = os.ReadFile(path)
		}
		all[path] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// What --check refuses, a start refuses with the same exit status; and --check leaves the disk as it was.
func TestCheckRefusesWhatAStartRefuses(t *testing.T) {
	dir := t.TempDir()
	founded, fresh, junk, gone := filepath.Join(dir, "core"), filepath.Join(dir, "new"), filepath.Join(dir, "junk"), filepath.Join(dir, "gone")
	ok(t, "cluster", "found", "acme", "--data", founded, "--name", "core-1")
	if err := os.WriteFile(junk, []byte("junk: 1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	edge := []string{"edge", "--data", fresh, "--api", "127.0.0.1:0", "--core", ""}
	core := []string{"core", "--data", founded, "--api", "127.0.0.1:0", "--nats", "127.0.0.1:0"}
	for _, c := range []struct {
		base, more []string
		says       string
	}{
		{edge, []string{"--config", junk}, "unknown key"},
		{edge, []string{"--compress", "maybe"}, "compress"},
		{edge, []string{"--accounts", "*"}, "accounts[0]"},
		{edge, []string{"--gossip", "127.0.0.1:0", "--gossip-key", gone}, "gossip_key"},
		{edge, []string{"--gossip", "127.0.0.1:0", "--gossip-key", junk}, "gossip keys"},
		{edge, []string{"--data", founded}, "directory of a core node"},
		{edge, []string{"--data", junk}, "not a directory"},
		{core, []string{"--name", "core-2"}, "core-1"},
		{core, []string{"--stream-bytes", "1KB"}, "store size"},
		{core, []string{"--vault.address", "https://127.0.0.1:1", "--vault.role-id", "r", "--vault.secret-id", junk, "--vault.ca", junk}, "vault.ca"},
	} {
		args := slices.Concat(c.base, c.more)
		before := contentsOf(t, dir)
		code, out, errs := cli(t, "", append(args, "--check")...)
		if code == exitOK || out != "" || !strings.Contains(errs, c.says) {
			t.Fatalf("%v --check: status %d, %q, %q; want a fault about %s", c.more, code, out, errs, c.says)
		}
		if !maps.Equal(before, contentsOf(t, dir)) {
			t.Errorf("%v --check has written", c.more)
		}
		if started, _, errs := cli(t, "", args...); started != code || !strings.Contains(errs, c.says) {
			t.Errorf("%v: a start ends with %d, %q; the check with %d", c.more, started, errs, code)
		}
		if err := os.RemoveAll(fresh); err != nil {
			t.Fatal(err)
		}
	}
	// Only a check can use an address of another machine: it does not listen.
	code, _, errs := cli(t, "", slices.Concat(core, []string{"--check", "--api", "192.0.2.1:443", "--tls.certificate", junk, "--tls.key", junk})...)
	if code != exitFailed || !strings.Contains(errs, "web certificate") {
		t.Errorf("with a certificate that is none: status %d, %q", code, errs)
	}
	before := contentsOf(t, dir)
	code, out, errs := cli(t, "", slices.Concat(edge, []string{"--check", "--name", "till-7", "--audit", filepath.Join(gone, "audit.log")})...)
	if code != exitOK || !strings.HasPrefix(out, "the configuration of edge till-7 is valid\n") || !strings.Contains(errs, "audit") || !maps.Equal(before, contentsOf(t, dir)) {
		t.Errorf("status %d, %q, %q; want a warning, and nothing written", code, out, errs)
	}
}

func TestCheckBesideRunningNode(t *testing.T) {
	dir := t.TempDir()
	ok(t, "cluster", "found", "acme", "--data", dir, "--name", "core-7")
	said, _ := startNode(t, "core", "--data", dir, "--api", "127.0.0.1:0", "--nats", "127.0.0.1:0")
	taken := strings.TrimPrefix(apiURL.FindString(said), "http://")
	if out := ok(t, "core", "--check", "--data", dir, "--api", taken); !strings.HasPrefix(out, "the configuration of core core-7 is valid\n") {
		t.Errorf("it says %q", out)
	}
}

// A supervisor must not start an unfit build again and again.
func TestUnfitBuildExitsWithStatus2(t *testing.T) {
	t.Parallel()
	failing := disk.Trial{Modules: "a module", Run: func(string) error { return errors.New("another format") }}
	var said strings.Builder
	if code := exitCode(t.Context(), failing.Check(t.TempDir()), &said); code != 2 || !strings.Contains(said.String(), "another format") {
		t.Errorf("status %d, %q; want 2 and the reason", code, &said)
	}
}

func TestCheckWithCredentials(t *testing.T) {
	dir := t.TempDir()
	check := func(role string, more ...string) (int, string) {
		code, _, errs := cli(t, "", append([]string{role, "--check", "--data", filepath.Join(dir, role), "--store-key", "credential:store"}, more...)...)
		return code, errs
	}
	for _, role := range []string{"edge", "core"} {
		t.Setenv("CREDENTIALS_DIRECTORY", "")
		t.Setenv("SYSTEMD_EXEC_PID", "1") // a shell inherits it from its terminal
		gossip := []string{"--gossip", "127.0.0.1:0", "--gossip-key", "credential:gossip"}
		if code, errs := check(role, gossip...); code != 0 || !strings.Contains(errs, "credential:store") || !strings.Contains(errs, "credential:gossip") {
			t.Errorf("%s in a shell: status %d, %q; want 0, and warnings that name the credentials", role, code, errs)
		}
		if code, errs := check(role, "--gossip", "127.0.0.1:0", "--gossip-key", "credential:../x"); code != 2 {
			t.Errorf("%s with a wrong reference: status %d, %q", role, code, errs)
		}
		t.Setenv("SYSTEMD_EXEC_PID", strconv.Itoa(os.Getpid()))
		if code, errs := check(role); code != 2 || !strings.Contains(errs, "LoadCredential=") {
			t.Errorf("%s in a unit without credentials: status %d, %q", role, code, errs)
		}
		held := t.TempDir()
		t.Setenv("CREDENTIALS_DIRECTORY", held)
		if code, errs := check(role); code == 0 || !strings.Contains(errs, "store_key") {
			t.Errorf("%s without this credential: status %d, %q", role, code, errs)
		}
		if err := os.WriteFile(filepath.Join(held, "store"), []byte("\xff\xfe"+strings.Repeat("k\x00", 44)+"\r\x00\n\x00"), 0o600); err != nil {
			t.Fatal(err)
		}
		if code, errs := check(role); code != 0 || strings.Contains(errs, "credential") {
			t.Errorf("%s with the credential, in UTF-16: status %d, %q", role, code, errs)
		}
	}
}
