package writes_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// everyday lists what is done all the time with session "s".
var everyday = map[string]func(*syncfixture.Peer, session.Tx) error{
	"append": func(p *syncfixture.Peer, tx session.Tx) error {
		_, err := writes.WriteIn(tx, p.Rep, p.Moment(), session.Command{Space: syncfixture.Space, Session: "s", Do: syncfixture.Say("hi")})
		return err
	},
	"read the tail": func(_ *syncfixture.Peer, tx session.Tx) error {
		_, _, err := views.Messages(tx, syncfixture.Space, "s", session.Query{Tail: true, Limit: 20})
		return err
	},
	"list by name": func(_ *syncfixture.Peer, tx session.Tx) error {
		_, _, err := listing.List(tx, syncfixture.Space, listing.ListQuery{ByName: true, Limit: 1})
		return err
	},
	"deliver the last op": func(p *syncfixture.Peer, tx session.Tx) error {
		f := protocol.Feed{Space: syncfixture.Space, Origin: p.Rep.Origin()}
		head, err := replica.HeadOf(tx, f)
		if err == nil {
			_, err = replica.FrameAt(tx, f, head.Seq, replica.Budget{Ops: 1, Bytes: 1})
		}
		return err
	},
}

// Everyday work touches as many records in a store of ten times the size. Only its numbers are longer.
func TestCostsStayFlat(t *testing.T) {
	t.Parallel()
	for what, grow := range map[string]func(p *syncfixture.Peer, i int){
		"messages": func(p *syncfixture.Peer, _ int) { p.Must("s", syncfixture.Say("more")) },
		"sessions": func(p *syncfixture.Peer, i int) { p.Must(fmt.Sprint("t", i), session.OpenSession{}) },
		"leaves": func(p *syncfixture.Peer, i int) {
			p.Must("s", session.PatchContext{Patch: fmt.Appendf(nil, `{"k%d":1}`, i)})
		},
		"spaces": func(p *syncfixture.Peer, i int) {
			p.MustUpdate(func(tx session.Tx) error {
				_, err := writes.WriteIn(tx, p.Rep, p.Moment(), session.Command{Space: fmt.Sprint("shop-", i), Session: "s", Do: session.OpenSession{}})
				return err
			})
		},
		"origins of the space": func(p *syncfixture.Peer, i int) {
			defer p.Rep.Renew(p.Rep.Origin())
			p.Rep.Renew(vclock.Origin(fmt.Sprintf("edge-1~%08d", i)))
			p.Must(fmt.Sprint("t", i), session.OpenSession{})
		},
	} {
		costs := func(n int) map[string]*syncfixture.Metered {
			p := syncfixture.NewPeer(t, "edge-1")
			p.Must("a", session.OpenSession{}) // the first of a list by name
			p.Must("s", session.OpenSession{})
			for i := range n {
				grow(p, i)
			}
			for range 30 {
				p.Must("s", syncfixture.Say("recent"))
			}
			got := map[string]*syncfixture.Metered{}
			for _, name := range slices.Sorted(maps.Keys(everyday)) {
				p.MustUpdate(func(tx session.Tx) error {
					got[name] = &syncfixture.Metered{Tx: tx}
					return everyday[name](p, got[name])
				})
			}
			return got
		}
		small, large := costs(40), costs(400)
		for name, s := range small {
			if l := large[name]; s.Records == 0 || l.Records > s.Records || l.Bytes > s.Bytes*11/10 {
				t.Errorf("%s: %d records and %d bytes with 40 %s, %d and %d with 400", name, s.Records, s.Bytes, what, l.Records, l.Bytes)
			}
		}
	}
}

// A store holds the content of a message once, and at most 400 bytes beside it, however many messages it has.
func TestBytesOfAStoredMessage(t *testing.T) {
	t.Parallel()
	const content = 500
	for _, n := range []int{40, 400} {
		p := syncfixture.NewPeer(t, "edge-1")
		p.Must("s", session.OpenSession{})
		for range n {
			p.Must("s", syncfixture.Say(strings.Repeat("x", content)))
		}
		stored := 0
		p.MustView(func(r session.Reader) error {
			for e, err := range r.Scan(nil, nil, false) {
				if err != nil {
					return err
				}
				stored += len(e.Key) + len(e.Value)
			}
			return nil
		})
		if each := stored / n; each < content || each > content+400 {
			t.Errorf("%d messages of %d bytes take %d bytes each", n, content, each)
		}
	}
}

// The core half bounds deliveries by the bytes that it is told of.
func TestReadTellsItsBytes(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Must("s", session.OpenSession{})
	p.Must("s", syncfixture.Say(strings.Repeat("x", 10_000)))
	p.MustView(func(r session.Reader) error {
		got, err := new(delivery.Reads).Missing(r, protocol.ReadMissing{Space: syncfixture.Space, MaxOps: 9, MaxBytes: 1 << 20})
		if got.Read.Bytes < 10_000 || got.Read.Bytes > 11_000 {
			t.Errorf("a read of a message of 10,000 bytes tells of %d", got.Read.Bytes)
		}
		return err
	})
}
