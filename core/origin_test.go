package core

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// An earlier version could write under an origin that it had failed to store. Such a store needs no
// repair: when it is opened, those ops go to the core, and so do the ones that depend on them.
func TestOpsOfAnOriginThatWasNotStored(t *testing.T) {
	t.Parallel()
	f, _ := startCore(t, filepath.Join(t.TempDir(), "core"), "127.0.0.1:0")
	data, ctx := filepath.Join(t.TempDir(), "edge"), t.Context()
	at := func(addr string) *client.Session {
		c, err := client.New("http://" + addr)
		if err != nil {
			t.Fatal(err)
		}
		return c.Session("default", "s")
	}
	has := func(n int) func() bool {
		return func() bool { m, err := at(f.Addr()).Tail(ctx, 9); return err == nil && len(m) == n }
	}
	e, stop := startEdge(t, data, "till", f.NATS())
	if _, err := at(e.Addr()).Open(ctx, client.Opening{}); err != nil {
		t.Fatal(err)
	}
	await(t, "the core has the session", has(0))
	stop()

	s, err := store.Open(store.DefaultOptions(data))
	if err != nil {
		t.Fatal(err)
	}
	stopStore := nodetest.Run(t, s.Run)
	err = s.Update(ctx, store.Sync, func(tx session.Tx) error {
		stored, err := tx.Get(replica.OriginKey)
		if err != nil {
			return err
		}
		for _, origin := range []vclock.Origin{"till~unstored", vclock.Origin(stored), "till~unstored"} {
			rep, err := replica.Open(tx, origin)
			if err == nil {
				say := session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"yes"`)}}}
				_, err = rep.Write(tx, replica.Now{}, session.Command{Space: "default", Session: "s", Do: say})
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	stopStore()
	if err := errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}

	e, _ = startEdge(t, data, "till", f.NATS())
	if _, err := at(e.Addr()).Append(ctx, client.Draft{Role: "user", Text: "afterwards"}); err != nil {
		t.Fatal(err)
	}
	await(t, "the core has all messages", has(4))
}
