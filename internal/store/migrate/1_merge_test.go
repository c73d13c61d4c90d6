package migrate

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// An upgrade finds the retries that an earlier release merged as writes of their own, except those of messages.
func TestRetriedOps(t *testing.T) {
	t.Parallel()
	a, z := syncfixture.NewPeer(t, "a"), syncfixture.NewPeer(t, "z")
	for _, p := range []*syncfixture.Peer{a, z} {
		for id, do := range map[string]session.Action{"messages": syncfixture.Say("hi"), "context": session.PatchContext{Patch: []byte(`{"a":1}`)}} {
			p.Must(id, session.OpenSession{Context: []byte(`{"a":0}`)})
			if _, err := p.Write(session.Command{Session: id, Key: "k", Do: do}); err != nil {
				t.Fatal(err)
			}
		}
	}
	a.MustIngest(z.Frame(z.Feed(), 1, 4))
	for id, want := range map[string]int{"messages": 0, "context": 1} {
		a.MustView(func(r session.Reader) error {
			due, err := RetriedOps(r, syncfixture.Space, id)
			if len(due) != want || want > 0 && due[0].Origin != z.Feed().Origin {
				t.Errorf("session %s has the retries %v, want %d of the second node", id, due, want)
			}
			return err
		})
	}
}
