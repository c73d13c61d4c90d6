package loop

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// metered counts the records and bytes that a transaction reads and writes.
type metered struct {
	session.Tx
	records, bytes int
}

func (m *metered) count(key, value []byte) {
	m.records, m.bytes = m.records+1, m.bytes+len(key)+len(value)
}

func (m *metered) Get(key []byte) ([]byte, error) {
	value, err := m.Tx.Get(key)
	m.count(key, value)
	return value, err
}

func (m *metered) Put(key, value []byte) error {
	m.count(key, value)
	return m.Tx.Put(key, value)
}

func (m *metered) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range m.Tx.Scan(prefix, from, reverse) {
			if m.count(e.Key, e.Value); !yield(e, err) {
				return
			}
		}
	}
}

// everyday lists what is done all the time with session "s".
var everyday = map[string]func(*peer, session.Tx) error{
	"append": func(p *peer, tx session.Tx) error {
		_, err := WriteIn(tx, p.rep, p.now(), session.Command{Space: space, Session: "s", Do: say("hi")})
		return err
	},
	"read the tail": func(_ *peer, tx session.Tx) error {
		_, _, err := session.Messages(tx, space, "s", session.Query{Tail: true, Limit: 20})
		return err
	},
	"list by name": func(_ *peer, tx session.Tx) error {
		_, _, err := session.List(tx, space, session.ListQuery{ByName: true, Limit: 1})
		return err
	},
	"deliver the last op": func(p *peer, tx session.Tx) error {
		f := protocol.Feed{Space: space, Origin: p.rep.Origin()}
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
	for what, grow := range map[string]func(p *peer, i int){
		"messages": func(p *peer, _ int) { p.must("s", say("more")) },
		"sessions": func(p *peer, i int) { p.must(fmt.Sprint("t", i), session.OpenSession{}) },
		"leaves":   func(p *peer, i int) { p.must("s", session.PatchContext{Patch: fmt.Appendf(nil, `{"k%d":1}`, i)}) },
		"spaces": func(p *peer, i int) {
			p.update(func(tx session.Tx) error {
				_, err := WriteIn(tx, p.rep, p.now(), session.Command{Space: fmt.Sprint("shop-", i), Session: "s", Do: session.OpenSession{}})
				return err
			})
		},
		"origins of the space": func(p *peer, i int) {
			defer p.rep.Renew(p.rep.Origin())
			p.rep.Renew(vclock.Origin(fmt.Sprintf("edge-1~%08d", i)))
			p.must(fmt.Sprint("t", i), session.OpenSession{})
		},
	} {
		costs := func(n int) map[string]*metered {
			p := newPeer(t, "edge-1")
			p.must("a", session.OpenSession{}) // the first of a list by name
			p.must("s", session.OpenSession{})
			for i := range n {
				grow(p, i)
			}
			for range 30 {
				p.must("s", say("recent"))
			}
			got := map[string]*metered{}
			for _, name := range slices.Sorted(maps.Keys(everyday)) {
				p.update(func(tx session.Tx) error {
					got[name] = &metered{Tx: tx}
					return everyday[name](p, got[name])
				})
			}
			return got
		}
		small, large := costs(40), costs(400)
		for name, s := range small {
			if l := large[name]; s.records == 0 || l.records > s.records || l.bytes > s.bytes*11/10 {
				t.Errorf("%s: %d records and %d bytes with 40 %s, %d and %d with 400", name, s.records, s.bytes, what, l.records, l.bytes)
			}
		}
	}
}

// A store holds the content of a message once, and at most 400 bytes beside it, however many messages it has.
func TestBytesOfAStoredMessage(t *testing.T) {
	t.Parallel()
	const content = 500
	for _, n := range []int{40, 400} {
		p := newPeer(t, "edge-1")
		p.must("s", session.OpenSession{})
		for range n {
			p.must("s", say(strings.Repeat("x", content)))
		}
		stored := 0
		p.view(func(r session.Reader) error {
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
	p := newPeer(t, "edge-1")
	p.must("s", session.OpenSession{})
	p.must("s", say(strings.Repeat("x", 10_000)))
	p.view(func(r session.Reader) error {
		got, err := ReadMissing(r, protocol.ReadMissing{Space: space, MaxOps: 9, MaxBytes: 1 << 20})
		if got.Read.Bytes < 10_000 || got.Read.Bytes > 11_000 {
			t.Errorf("a read of a message of 10,000 bytes tells of %d", got.Read.Bytes)
		}
		return err
	})
}
