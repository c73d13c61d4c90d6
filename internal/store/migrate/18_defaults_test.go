package migrate

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestLabelThatCameBackIsTakenAway(t *testing.T) {
	t.Parallel()
	office, shop, _ := enginetest.Indexed(t)
	open, guest := session.OpenSession{Labels: map[string]string{"guest": "yes", "shop": "1"}}, session.LabelHash("guest=yes")
	shop.Do("s", open)
	office.Do("s", open)
	office.Do("s", session.PatchLabels{Remove: []string{"guest"}})
	office.PullAll(shop)
	digest := office.Digest("s")
	m, err := session.HeadAt(office.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	m.LostDefaults = nil // as release 0.7.0 stored the session
	err = errors.Join(session.PutHead(office.Tx, enginetest.Space, "s", m), session.ListLabels(office.Tx, enginetest.Space, "s", m.LabelHashes()))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := judgeSessionDefaults(office.Tx, enginetest.Space, "s"); err != nil {
		t.Fatal(err)
	}
	office.WantLabels("s", map[string]string{"shop": "1"})
	if ids, err := session.SessionsToCheck(office.Tx, enginetest.Space, guest, "", 0); len(ids) > 0 || err != nil {
		t.Errorf("the guests are %v, %v; want none", ids, err)
	}
	if office.Digest("s") != digest {
		t.Error("the digest has changed")
	}
}
