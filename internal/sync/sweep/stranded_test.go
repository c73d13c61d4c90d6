package sweep

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// TestStranded: two copies of an edge write different ops under one number, in two sessions. What another node
// wrote after the one that is gone is shown, in whatever order all of it comes.
func TestStranded(t *testing.T) {
	t.Parallel()
	kept, gone, author := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "core-1")
	if kept.Feed() != gone.Feed() {
		t.Fatalf("the copies write as %v and %v", kept.Feed(), gone.Feed())
	}
	author.Must("talk", session.OpenSession{})
	gone.MustIngest(author.Frame(author.Feed(), 1, 1))
	gone.Must("talk", syncfixture.Say("of the copy that is gone"))
	author.MustIngest(gone.Frame(gone.Feed(), 1, 1))
	author.Must("talk", syncfixture.Say("after it"))
	kept.Must("other", session.OpenSession{})
	frames := []*protocol.Frame{kept.Frame(kept.Feed(), 1, 1), author.Frame(author.Feed(), 1, 2)}
	for _, order := range [][]int{{0, 1}, {1, 0}} {
		p := syncfixture.NewPeer(t, "core-2")
		for _, i := range order {
			p.MustIngest(frames[i])
		}
		var due []waitingSession
		p.MustView(func(r session.Reader) (err error) {
			due, _, err = waitingSessions(r, nil)
			return err
		})
		due = slices.DeleteFunc(due, func(w waitingSession) bool { return !w.ready })
		if want := order[0]; len(due) != want {
			t.Errorf("in order %v %d sessions are stranded, want %d", order, len(due), want)
		}
		for _, d := range due {
			p.MustUpdate(func(tx session.Tx) error { return replica.Rebuild(tx, d.space, d.id) })
		}
		p.MustView(func(r session.Reader) error {
			page, _, err := views.Messages(r, syncfixture.Space, "talk", session.Query{})
			if len(page) != 1 || string(page[0].Content) != `"after it"` {
				t.Errorf("in order %v the session shows %+v", order, page)
			}
			return err
		})
	}
}
