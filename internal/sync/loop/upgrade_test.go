package loop

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// TestLabelling: a store that an earlier version wrote has the list of labels after some transactions, none of
// which is large, however many sessions there are.
func TestLabelling(t *testing.T) {
	t.Parallel()
	p := newPeer(t, "edge-1")
	const sessions = 900
	for i := range sessions {
		cmd := session.Command{Space: []string{space, "mall"}[i%2], Session: fmt.Sprint("s", i),
			Do: session.OpenSession{Labels: map[string]string{"customer": fmt.Sprint(i), "shop": "1"}}}
		p.wall++
		p.update(func(tx session.Tx) error {
			_, err := WriteIn(tx, p.rep, p.now(), cmd)
			return err
		})
	}
	p.update(session.LabelsNoted)
	want := p.records()
	p.update(func(tx session.Tx) error { // an earlier version has opened some sessions and erased others
		for key := range want {
			if strings.HasPrefix(key, "b/") && len(key)%2 == 0 {
				if err := errors.Join(tx.Delete([]byte(key)), tx.Put([]byte(key+"-gone"), nil)); err != nil {
					return err
				}
			}
		}
		return LookAgain(tx)
	})
	var at Labelling
	for done, parts := false, 1; !done; parts++ {
		before := len(p.records())
		p.update(func(tx session.Tx) (err error) {
			at, done, err = at.Go(tx)
			return err
		})
		if written := len(p.records()) - before; max(written, -written) > labellingBatch || parts > sessions {
			t.Fatalf("transaction %d has written %d records", parts, written)
		}
	}
	p.update(new(Audit).End)
	if got := p.records(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("there are %d records, want %d as before", len(got), len(want))
	}
}
