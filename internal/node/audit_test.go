package node_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// The first start after an upgrade reports ops that were repaired before. A sound store and later starts report none.
func TestUpgradeReportsRepairedOps(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n, stop := openAt(t, "edge-1", dir)
	write(t, n, "s", session.OpenSession{})
	write(t, n, "s", session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"x"`)}}})
	restart := func(before func(session.Tx) error) (reported string) {
		t.Helper()
		if err := n.Update(t.Context(), before); err != nil {
			t.Fatal(err)
		}
		stop()
		n, stop = openAt(t, "edge-1", dir)
		awaitAudit(t, n)
		status, err := n.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range status.Degraded {
			if d.Name == "repairs_unverified" {
				return d.Detail
			}
		}
		return ""
	}
	_, second := frames(t, n)[0].Split(1)
	if got := restart(makeAuditDue); got != "" {
		t.Errorf("a sound store reports %q", got)
	}
	got := restart(func(tx session.Tx) error {
		return errors.Join(tx.Put(session.OpKey(second.Space, second.Origin, 2), []byte("no record")),
			replica.Restore(tx, second, true), makeAuditDue(tx))
	})
	if !strings.Contains(got, "1 in all, first op 2 of "+string(second.Origin)) {
		t.Errorf("a store with a repaired op reports %q", got)
	}
	if got := restart(func(session.Tx) error { return nil }); got != "" {
		t.Errorf("the next start reports %q", got)
	}
}

// The first start after an upgrade deletes the record of an erased message that has come back.
func TestUpgradeRemovesResurrectedOps(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n, stop := openAt(t, "edge-1", dir)
	write(t, n, "s", session.OpenSession{})
	write(t, n, "s", session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"secret"`)}}})
	f := frames(t, n)[0]
	key := session.OpKey(f.Space, f.Origin, 2)
	stored := func() (record []byte) {
		t.Helper()
		if err := n.View(func(r session.Reader) (err error) {
			record, err = r.Get(key)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		return record
	}
	record := stored()
	write(t, n, "s", session.EraseSession{})
	if err := n.Update(t.Context(), func(tx session.Tx) error {
		_, err := purge.Step(tx, replica.Gone{Space: f.Space, Session: "s"})
		return errors.Join(err, tx.Put(key, record), makeAuditDue(tx))
	}); err != nil || !strings.Contains(string(stored()), "secret") {
		t.Fatalf("the record was not put back: %v", err)
	}
	stop()
	n, _ = openAt(t, "edge-1", dir)
	awaitAudit(t, n)
	if got := stored(); got != nil {
		t.Errorf("the record is still there: %q", got)
	}
}

// auditKey is set while the audit of old data is due.
var auditKey = []byte("n/audit")

func makeAuditDue(tx session.Tx) error { return tx.Put(auditKey, []byte{1}) }

func awaitAudit(t *testing.T, n *node.Node) {
	t.Helper()
	for late, tick := time.After(30*time.Second), time.Tick(5*time.Millisecond); ; {
		var due []byte
		if err := n.View(func(r session.Reader) (err error) {
			due, err = r.Get(auditKey)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		if due == nil {
			return
		}
		select {
		case <-tick:
		case <-late:
			t.Fatal("the audit does not end")
		}
	}
}
