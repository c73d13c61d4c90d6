package migrate

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// TestLabelling: a store that an earlier version wrote has the list of labels after some transactions, none of
// which is large, however many sessions there are.
func TestLabelling(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	const sessions = 900
	for i := range sessions {
		cmd := session.Command{Space: []string{syncfixture.Space, "mall"}[i%2], Session: fmt.Sprint("s", i),
			Do: session.OpenSession{Labels: map[string]string{"customer": fmt.Sprint(i), "shop": "1"}}}
		p.WallTime++
		p.MustUpdate(func(tx session.Tx) error {
			_, err := writes.WriteIn(tx, p.Rep, p.Moment(), cmd)
			return err
		})
	}
	p.MustUpdate(session.LabelsNoted)
	want := p.Records()
	p.MustUpdate(func(tx session.Tx) error { // an earlier version has opened some sessions and erased others
		for key := range want {
			if strings.HasPrefix(key, "b/") && len(key)%2 == 0 {
				if err := errors.Join(tx.Delete([]byte(key)), tx.Put([]byte(key+"-gone"), nil)); err != nil {
					return err
				}
			}
		}
		return tx.Delete(labelsKey)
	})
	err := indexLabels(func(do func(session.Tx) error) error {
		before := len(p.Records())
		err := p.Disk.Update(do)
		if written := len(p.Records()) - before; max(written, -written) > indexBatch {
			t.Errorf("a transaction has written %d records", written)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := p.Records(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("there are %d records, want %d as before", len(got), len(want))
	}
}
