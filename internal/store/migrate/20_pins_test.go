package migrate

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestEarlierPinsAreIndexed(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "shop")
	r.Do("s", session.OpenSession{})
	r.Do("s", session.Append{Messages: []session.Draft{
		{ID: "put", Role: "user", Content: []byte(`"a"`), Metadata: []byte(`{"pinned":true}`)},
		{ID: "edited", Role: "user", Content: []byte(`"b"`)},
		{ID: "plain", Role: "user", Content: []byte(`"c"`)},
	}})
	r.Do("s", session.EditMessage{ID: "edited", Pin: new(true)})
	if _, err := session.ClearPrefix(r.Tx, session.NamedKey(enginetest.Space, "s", session.RecPin, ""), -1); err != nil {
		t.Fatal(err)
	}
	if _, err := indexSessionPins(r.Tx, enginetest.Space, "s"); err != nil {
		t.Fatal(err)
	}
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	if pins, err := session.PinnedMessages(r.Tx, enginetest.Space, "s", m); len(pins) != 2 || err != nil {
		t.Errorf("the pins are %v, %v; want two", pins, err)
	}
}
