package delivery

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// sharedSpace gives a core store in whose space so many edges have written, and the attach of one that has it all.
func sharedSpace(t *testing.T, edges int) (*syncfixture.Peer, protocol.Attach) {
	core, shown := syncfixture.NewPeer(t, "core-1"), protocol.SpaceHeads{Space: syncfixture.Space}
	for i := range edges {
		e := syncfixture.NewPeer(t, fmt.Sprintf("edge-%03d", i))
		e.Talk(fmt.Sprint("s", i), 3)
		f := e.Frame(e.Feed(), 1, 9)
		core.MustIngest(f)
		shown.Feeds = append(shown.Feeds, protocol.OriginHead{Origin: f.Origin, Head: f.Head()})
	}
	return core, protocol.Attach{Part: protocol.Part{N: 1}, Spaces: []protocol.SpaceHeads{shown}}
}

// attachAgain answers with what k remembers, compares that with an answer from the store alone, and counts its reads.
func attachAgain(t *testing.T, core *syncfixture.Peer, k *Reads, ask protocol.Attach) (records int) {
	t.Helper()
	core.MustUpdate(func(tx session.Tx) error {
		m := &syncfixture.Metered{Tx: tx}
		got, damage, err := k.AttachAsked(m, ask, true)
		want, _, _ := new(Reads).AttachAsked(tx, ask, true)
		if !reflect.DeepEqual(got, want) || damage != nil {
			t.Errorf("the attach is answered with %+v (%v), want %+v", got.Held, damage, want.Held)
		}
		records = m.Records
		return err
	})
	return records
}

func TestAttachesShareTheHeads(t *testing.T) {
	t.Parallel()
	second := func(edges int) int {
		core, ask := sharedSpace(t, edges)
		var k Reads
		attachAgain(t, core, &k, ask)
		return attachAgain(t, core, &k, ask)
	}
	if few, many := second(10), second(100); many > few {
		t.Errorf("the second attach reads %d records with 10 writers, %d with 100", few, many)
	}
}

// TestAttachAfterChange: the store may change before the loop hears of that.
func TestAttachAfterChange(t *testing.T) {
	t.Parallel()
	core, ask := sharedSpace(t, 10)
	var k Reads
	attachAgain(t, core, &k, ask)
	core.Talk("new", 1)
	attachAgain(t, core, &k, ask)

	behind := &ask.Spaces[0].Feeds[3]
	cut := protocol.Feed{Space: syncfixture.Space, Origin: behind.Origin}
	behind.Head = core.Frame(cut, 1, 3).Head()
	core.MustUpdate(func(tx session.Tx) error {
		_, err := replica.GiveWay(tx, cut, 2)
		return err
	})
	attachAgain(t, core, &k, ask)
}
