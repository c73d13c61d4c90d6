package regionlink

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// storeHost is the part of a [Host] that answers questions from a store.
type storeHost struct {
	Host
	mem *memstore.Mem
}

func (h storeHost) View(read func(session.Reader) error) error { return h.mem.View(read) }
func (storeHost) Ready() bool                                  { return true }
func (storeHost) Failed(string, error)                         {}

func TestOpsGoOnlyToRegionsThatHoldTheSpace(t *testing.T) {
	t.Parallel()
	const origin = "eu-1~aaaaaaaa"
	placed := &region.Map{Rules: []region.Rule{
		{Pattern: "*", Regions: []string{"eu", "us"}},
		{Pattern: "patients", Regions: []string{"eu"}},
		{Pattern: "moved", Regions: []string{"eu"}, Former: []string{"us"}},
	}}
	for _, c := range []struct {
		named, wanted string // spaces
		given         bool
	}{{"shop", "shop", true}, {"patients", "patients", false}, {"moved", "moved", false}, {"shop", "patients", false}} {
		mem := memstore.New()
		err := mem.Update(func(tx session.Tx) error {
			rep, err := replica.Open(tx, origin)
			if err == nil {
				_, err = rep.Write(tx, replica.Now{Wall: 1}, session.Command{Space: c.wanted, Session: "s", Do: session.OpenSession{}})
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		ask, err := protocol.AppendMessage(nil, protocol.OpAsk{Space: c.wanted, Origin: origin, Seq: 1})
		if err != nil {
			t.Fatal(err)
		}
		n := &Node{host: storeHost{mem: mem}, cfg: Config{Region: "eu"}, placed: placed}
		given := false
		n.answer(&peer{name: "us"}, 0, &question{Space: c.named, Op: ask}, func(a answer) { given = a.Op != nil })
		if given != c.given {
			t.Errorf("a question about %s for an op of %s: given %v, want %v", c.named, c.wanted, given, c.given)
		}
	}
}
