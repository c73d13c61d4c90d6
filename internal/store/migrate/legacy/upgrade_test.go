package legacy

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/fixture"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// TestLabelling: a store that an earlier version wrote has the list of labels after some transactions, none of
// which is large, however many sessions there are.
func TestLabelling(t *testing.T) {
	t.Parallel()
	p := fixture.NewPeer(t, "edge-1")
	const sessions = 900
	for i := range sessions {
		cmd := session.Command{Space: []string{fixture.Space, "mall"}[i%2], Session: fmt.Sprint("s", i),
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
		return LookAgain(tx)
	})
	var at Labelling
	for done, parts := false, 1; !done; parts++ {
		before := len(p.Records())
		p.MustUpdate(func(tx session.Tx) (err error) {
			at, done, err = at.Go(tx)
			return err
		})
		if written := len(p.Records()) - before; max(written, -written) > labellingBatch || parts > sessions {
			t.Fatalf("transaction %d has written %d records", parts, written)
		}
	}
	p.MustUpdate(new(Audit).End)
	if got := p.Records(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("there are %d records, want %d as before", len(got), len(want))
	}
}

// A store counts as upgraded only if it has ops from before its first start with this version.
func TestUpgraded(t *testing.T) {
	t.Parallel()
	for _, earlier := range []bool{false, true} {
		var got bool
		err := memstore.New().Update(func(tx session.Tx) error {
			if !earlier {
				if err := Upgrade(tx); err != nil {
					return err
				}
			}
			rep, err := replica.Open(tx, "core-1~aaaaaaaa")
			if err == nil {
				_, err = rep.Write(tx, replica.Now{Wall: 1}, session.Command{Space: fixture.Space, Session: "s", Do: session.OpenSession{}})
			}
			if err == nil {
				err = Upgrade(tx)
			}
			if err == nil {
				got, err = Upgraded(tx)
			}
			return err
		})
		if got != earlier || err != nil {
			t.Errorf("Upgraded = %v, %v; want %v", got, err, earlier)
		}
	}
}
