package repair_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

func askDigest(p *syncfixture.Peer, ask protocol.DigestAsk) (d protocol.Digest) {
	p.T.Helper()
	ask.Space = syncfixture.Space
	p.MustView(func(r session.Reader) (err error) {
		d, _, err = repair.DigestOf(r, ask)
		return err
	})
	return d
}

// The digest of a space with more origins than a version may have goes over the wire.
func TestDigestOfAWideSpace(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "core")
	p.Restarts("till", protocol.MaxFeedsPerSpace+1)
	d := p.Digest()
	d.Node = "core"
	m, err := protocol.DecodeMessage(syncfixture.Encode(t, d))
	if got, _ := m.(protocol.Digest); err != nil || got.Vector.Len() != protocol.MaxFeedsPerSpace+1 {
		t.Errorf("a digest of %d origins comes, %v", got.Vector.Len(), err)
	}
}

func TestBriefDigestCostsItsSessions(t *testing.T) {
	t.Parallel()
	reads := func(origins int) (records int) {
		p := syncfixture.NewPeer(t, "core")
		p.Restarts("till", origins)
		ask := protocol.DigestAsk{Space: syncfixture.Space, Limit: 5}
		want := askDigest(p, ask)
		ask.Brief = true
		p.MustUpdate(func(tx session.Tx) error {
			m := &syncfixture.Metered{Tx: tx}
			got, _, err := repair.DigestOf(m, ask)
			if records = m.Records; got.Sum != want.Sum || got.Next != want.Next || !got.Vector.IsEmpty() {
				t.Errorf("the brief digest is %+v, want %+v without its vector", got, want)
			}
			return err
		})
		return records
	}
	if few, many := reads(20), reads(200); many > few {
		t.Errorf("a run reads %d records with 20 origins, %d with 200", few, many)
	}
}

// TestDigestRuns walks through a space in runs, one of which has a session that
// cannot be read.
func TestDigestRuns(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	for i := range 7 {
		p.Talk(fmt.Sprintf("s%d", i), 1)
	}
	whole := askDigest(p, protocol.DigestAsk{})
	if whole.Sessions != 7 || whole.Next != "" || whole.Each != nil {
		t.Errorf("the whole = %+v, want 7 sessions to the end", whole)
	}
	p.MustView(func(r session.Reader) error {
		all, err := views.SpaceDigests(r, syncfixture.Space)
		if err == nil && (all.Sum() != whole.Sum || all.Order() != whole.Order || all.Sessions != 7) {
			t.Errorf("SpaceDigests = %x, %x, %d, want %+v", all.Sum(), all.Order(), all.Sessions, whole)
		}
		return err
	})
	if last := askDigest(p, protocol.DigestAsk{After: "s2", Through: "s4"}); last.Sessions != 2 || last.Next != "s4" {
		t.Errorf("from s2 through s4 = %+v, want 2 sessions and to go on behind s4", last)
	}
	p.Rot(p.Feed(), 2) // the message of s0
	var names, damaged []string
	for after := ""; ; {
		d := askDigest(p, protocol.DigestAsk{After: after, Limit: 3, Each: true})
		bad := false
		for _, s := range d.Each {
			names = append(names, s.Session)
			if s.Sum == (protocol.Sum{}) {
				damaged, bad = append(damaged, s.Session), true
			}
		}
		if bad != (d.Sum == protocol.Sum{}) {
			t.Errorf("run behind %q = %+v, want a sum unless a session is damaged", after, d)
		}
		if after = d.Next; after == "" {
			break
		}
	}
	want := []string{"s0", "s1", "s2", "s3", "s4", "s5", "s6"}
	if !slices.Equal(names, want) || !slices.Equal(damaged, want[:1]) {
		t.Errorf("runs show %v, of which %v are damaged, want %v, the first damaged", names, damaged, want)
	}
}

// TestReconcile: only a session that does not show what its ops say is built again.
func TestReconcile(t *testing.T) {
	t.Parallel()
	p, other := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "core-1")
	p.Talk("s", 3)
	early := askDigest(p, protocol.DigestAsk{Session: "s"})
	other.MustIngest(p.Frame(p.Feed(), 1, 9))
	other.Talk("other", 1)
	reconcile := func(what string, want bool, than protocol.Digest) {
		t.Helper()
		var changed bool
		before := p.Digest()
		p.MustUpdate(func(tx session.Tx) (err error) {
			changed, err = repair.Reconcile(tx, "s", than)
			return err
		})
		if changed != want || (p.Digest().Sum != before.Sum) != want {
			t.Errorf("%s: Reconcile = %v, want %v", what, changed, want)
		}
	}
	reconcile("equal", false, early)
	other.Must("s", syncfixture.Say("later"))
	late := askDigest(other, protocol.DigestAsk{Session: "s"})
	reconcile("ops that did not come yet", false, late)
	p.Must("s", syncfixture.Say("mine"))
	reconcile("an older state", false, early)
	lied := askDigest(p, protocol.DigestAsk{Session: "s"})
	lied.Sum[0]++
	reconcile("a state that the ops do not give", false, lied)

	now := askDigest(p, protocol.DigestAsk{Session: "s"})
	var derived [][]byte
	p.MustView(func(r session.Reader) error {
		for e, err := range r.Scan(session.Prefix(syncfixture.Space, "s"), nil, false) {
			if err != nil {
				return err
			}
			derived = append(derived, e.Key)
		}
		return nil
	})
	p.MustUpdate(func(tx session.Tx) error {
		for _, key := range derived {
			if err := tx.Delete(key); err != nil {
				return err
			}
		}
		return nil
	})
	reconcile("a session that is gone", true, now)
	if got := askDigest(p, protocol.DigestAsk{Session: "s"}); got.Sum != now.Sum {
		t.Errorf("digest %x, want %x", got.Sum, now.Sum)
	}
}
