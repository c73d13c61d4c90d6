package replica_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// A file dates ops back. When the record of the clock is damaged these do not count: the
// clock goes on behind what the node itself has written.
func TestImportedOpsDoNotTellHowFarTheClockWent(t *testing.T) {
	t.Parallel()
	const wall = 1_000_000_000
	p := newPeer(t, "a~1")
	own := p.at(wall, clocksync.Synced, "s", session.OpenSession{}).Ops[0].Stamp
	said := session.Said{Op: "b~1.1", At: time.UnixMilli(5000)}
	w := p.at(wall, clocksync.Synced, "old", session.Import{Open: &session.ImportedOpening{Said: said}})
	if len(w.Ops) != 1 || w.Ops[0].Stamp.Wall != 5000 {
		t.Fatalf("the import wrote %+v, want an opening of its date", w.Ops)
	}
	if !p.disk.Rot([]byte("n/clock"), rand.New(rand.NewPCG(1, 2))) {
		t.Fatal("there is no record of the clock")
	}
	p.view(func(r session.Reader) (err error) {
		p.r, err = replica.Open(r, "a~1")
		return err
	})
	if next := p.at(10, clocksync.Unsynced, "new", session.OpenSession{}).Ops[0].Made(); next.Compare(own) <= 0 {
		t.Errorf("after the damage the clock gave %v, before it %v", next, own)
	}
}
