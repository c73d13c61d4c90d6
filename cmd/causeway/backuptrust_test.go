package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// recordsOf returns the names of the trust records that a node would know if it started on a directory.
func recordsOf(t *testing.T, data string) string {
	t.Helper()
	own, err := credentials.Load(data)
	if err != nil {
		t.Fatal(err)
	}
	records, err := own.OpenRecords(data, func(err error) { t.Error(err) })
	if err == nil {
		_, err = own.AddRestored(data)
	}
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	records.Read(func(b *trust.Ledger) {
		for _, r := range b.Records() {
			names = append(names, r.Name)
		}
	})
	return strings.Join(names, " ")
}

// TestBackupHasTrustRecords restores the backup of a core node in which one edge is revoked. No edge runs that could tell.
func TestBackupHasTrustRecords(t *testing.T) {
	t.Parallel()
	c, dir := e2etest.NewFounded(t, 0), t.TempDir()
	data, file, keys := c.CoreConfig.Data, filepath.Join(dir, "backup"), filepath.Join(dir, "keys")
	e2etest.Await(t, "the core node can be administered", func() bool { _, err := credentials.AddressOf(data); return err == nil })
	revoke := func(name string) {
		ok(t, "cluster", "join", strings.TrimSpace(ok(t, "cluster", "invite", name, "--data", data)), "--data", filepath.Join(dir, name))
		ok(t, "cluster", "revoke", name, "--data", data)
	}
	revoke("till-1")
	ok(t, "cluster", "keys", keys, "--data", data)
	ok(t, "backup", "--data", data, file)
	revoke("till-2")
	revoked := func(data string) int { return strings.Count(recordsOf(t, data), "revoked.") }

	withKeys := filepath.Join(dir, "with-keys")
	ok(t, "restore", file, withKeys, "--keys", keys)
	if got := recordsOf(t, withKeys); revoked(withKeys) != 1 || !strings.Contains(got, "use.") || strings.Contains(got, "invitation.") {
		t.Errorf("restored with keys: %s; want the join and the revocation, and no invitation", got)
	}
	if _, err := credentials.RootKey(withKeys); err != nil {
		t.Errorf("the root key is not restored: %v", err)
	}

	newer := filepath.Join(dir, "newer")
	e2etest.CopyTo(t, filepath.Join(newer, credentials.Dir), filepath.Join(data, credentials.Dir))
	if ok(t, "restore", file, newer); revoked(newer) != 2 {
		t.Errorf("restored beside newer records: %s", recordsOf(t, newer))
	}

	joins := filepath.Join(dir, "joins")
	ok(t, "restore", file, joins, "--new-node")
	ok(t, "cluster", "join", strings.TrimSpace(ok(t, "cluster", "invite", "core-2", "--core", "--data", data)), "--data", joins)
	if revoked(joins) != 1 {
		t.Errorf("joined after the restore: %s", recordsOf(t, joins))
	}

	founded := filepath.Join(dir, "founded")
	ok(t, "restore", file, founded)
	if ok(t, "cluster", "found", "other", "--data", founded, "--name", "core-1"); recordsOf(t, founded) != "" {
		t.Errorf("a new cluster has the records of the old one: %s", recordsOf(t, founded))
	}

	foreign, ofEdge := filepath.Join(dir, "foreign.keys"), filepath.Join(dir, "edge.keys")
	ok(t, "cluster", "keys", foreign, "--data", founded)
	ok(t, "cluster", "keys", ofEdge, "--data", filepath.Join(dir, "till-1"))
	for wrong, want := range map[string]string{foreign: "the keys are of the one with root", ofEdge: "the keys are of edge till-1", file: "cluster keys wrote"} {
		into := t.TempDir()
		code, _, errs := cli(t, "", "restore", file, into, "--keys", wrong)
		if left, err := os.ReadDir(into); code != 1 || !strings.Contains(errs, want) || len(left) > 0 || err != nil {
			t.Errorf("restore with %s: exit %d, %s; left %v, %v", wrong, code, errs, left, err)
		}
	}
	if code, _, errs := cli(t, "", "restore", file, founded, "--keys", keys); code != 1 || !strings.Contains(errs, "has other keys") {
		t.Errorf("restore over other keys: exit %d, %s", code, errs)
	}
	if code, _, errs := cli(t, "", "cluster", "keys", keys, "--data", founded); code != 1 || !strings.Contains(errs, "exists") {
		t.Errorf("keys saved over other keys: exit %d, %s", code, errs)
	}
}
