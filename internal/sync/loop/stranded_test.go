package loop

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// TestStranded: two copies of an edge write different ops under one number, in two sessions. What another node
// wrote after the one that is gone is shown, in whatever order all of it comes.
func TestStranded(t *testing.T) {
	t.Parallel()
	kept, gone, author := newPeer(t, "edge-1"), newPeer(t, "edge-1"), newPeer(t, "core-1")
	if kept.feed() != gone.feed() {
		t.Fatalf("the copies write as %v and %v", kept.feed(), gone.feed())
	}
	author.must("talk", session.OpenSession{})
	gone.ingest(author.frame(author.feed(), 1, 1))
	gone.must("talk", say("of the copy that is gone"))
	author.ingest(gone.frame(gone.feed(), 1, 1))
	author.must("talk", say("after it"))
	kept.must("other", session.OpenSession{})
	frames := []*protocol.Frame{kept.frame(kept.feed(), 1, 1), author.frame(author.feed(), 1, 2)}
	for _, order := range [][]int{{0, 1}, {1, 0}} {
		p := newPeer(t, "core-2")
		for _, i := range order {
			p.ingest(frames[i])
		}
		var due []Repair
		p.view(func(r session.Reader) (err error) {
			due, _, err = Stranded(r, nil)
			return err
		})
		if want := order[0]; len(due) != want {
			t.Errorf("in order %v %d sessions are stranded, want %d", order, len(due), want)
		}
		for _, d := range due {
			p.update(func(tx session.Tx) error { return replica.Rebuild(tx, d.Space, d.Session) })
		}
		p.view(func(r session.Reader) error {
			page, _, err := session.Messages(r, space, "talk", session.Query{})
			if len(page) != 1 || string(page[0].Content) != `"after it"` {
				t.Errorf("in order %v the session shows %+v", order, page)
			}
			return err
		})
	}
}
