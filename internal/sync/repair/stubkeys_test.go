package repair_test

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// TestKeysInStubsAfterRemoval: a retry under the key of a message in a stub gets the answer that it gets at a node with
// everything. It needs the core only for the first answer to a cleared write.
func TestKeysInStubsAfterRemoval(t *testing.T) {
	t.Parallel()
	type steps []session.Action
	cleared := steps{session.ClearSession{}}
	// An opening that drops a label begins the next session of the name.
	expired := steps{session.PatchLabels{Set: map[string]string{"user": "ann"}}, session.ExpireSession{}, session.OpenSession{Renew: true}}
	for name, c := range map[string]struct {
		removal   steps
		tried     time.Duration // the removal is a minute old
		request   session.Digest
		needsCore bool
		replayed  bool
		want      error
	}{
		"tried before the clearing":           {cleared, time.Hour, session.Digest{}, true, true, nil},
		"tried after the clearing":            {cleared, time.Second, session.Digest{}, false, false, session.ErrKeyReused},
		"never tried":                         {cleared, 0, session.Digest{}, false, false, session.ErrKeyReused},
		"another request before the clearing": {cleared, time.Hour, session.Digest{1}, true, true, nil},
		"tried before the expiry":             {expired, time.Hour, session.Digest{}, false, false, session.ErrSessionExpired},
		"tried after the expiry":              {expired, time.Second, session.Digest{}, false, false, nil},
		"another request before the expiry":   {expired, time.Hour, session.Digest{1}, false, false, session.ErrSessionExpired},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			core := longTalk(t, 20)
			thin, whole := downloaded(core, future), downloaded(core, 0)
			for _, p := range []*syncfixture.Peer{whole, thin} {
				p.WallTime = core.WallTime + 1000
				retry := numbered("s", 4)
				retry.Request, retry.Waited = c.request, session.Waited{Age: c.tried, Tried: c.tried}
				for _, do := range c.removal {
					retry.Session = p.Must("s", do).Session
				}
				p.WallTime += uint64(time.Minute.Milliseconds())
				got, err := p.Write(retry)
				away := errors.Is(err, session.ErrHistoryAway)
				if want := p == thin && c.needsCore; away != want {
					t.Fatalf("with stubs %v: %v; want a need for the core: %v", p == thin, err, want)
				}
				if away {
					withCore(p, core, func(tx session.Tx) error {
						got, err = writes.WriteIn(tx, p.Rep, p.Moment(), retry)
						return err
					})
				}
				if !errors.Is(err, c.want) || got.Replayed != c.replayed {
					t.Errorf("with stubs %v: replayed %v, %v; want %v, %v", p == thin, got.Replayed, err, c.replayed, c.want)
				}
			}
		})
	}
}

func TestKeyInStubIsKnown(t *testing.T) {
	t.Parallel()
	downloaded(longTalk(t, 20), future).MustView(func(r session.Reader) error {
		for i, want := range map[int]bool{4: true, 99: false} {
			if known, err := views.KnownKey(r, numbered("s", i)); known != want || err != nil {
				t.Errorf("KnownKey of message %d = %v, %v; want %v", i, known, err, want)
			}
		}
		return nil
	})
}
