package migrate

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
)

// A session that an earlier release listed as its tree gets the right order, and the digests of a node that had it.
func TestStoredSessionIsListedAsItWasSaid(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	for _, msg := range []struct{ id, parent string }{{"Q1", ""}, {"Q2", "Q1"}, {"A1", "Q1"}, {"A2", "Q2"}} {
		draft := enginetest.Say(msg.id)
		draft.ID, draft.Parent = msg.id, &msg.parent
		r.Do("s", session.Append{Messages: []session.Draft{draft}})
	}
	want := enginetest.Contents(r.Messages("s", session.Query{}))
	digest := r.Digest("s")

	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	m.Listing, m.Line.Waits = session.Listing{}, nil
	if err := session.PutHead(r.Tx, enginetest.Space, "s", m); err != nil {
		t.Fatal(err)
	}
	if old := r.Messages("s", session.Query{}); old[2].ID != "A2" {
		t.Fatalf("the earlier release lists %v, want A2 before A1", enginetest.IDsOf(old))
	}
	if r.Digest("s") == digest {
		t.Fatal("the digests do not show the wrong order")
	}

	if _, err := merge.Relist(r.Tx, enginetest.Space, "s"); err != nil {
		t.Fatal(err)
	}
	if got := enginetest.Contents(r.Messages("s", session.Query{})); got != want || r.Digest("s") != digest {
		t.Errorf("listed %s with the digest %s, want %s with %s", got, r.Digest("s"), want, digest)
	}
}
