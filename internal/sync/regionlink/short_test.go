package regionlink

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const shop = "shop"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// disk is the store of a region.
type disk struct {
	*memstore.Mem
	t *testing.T
}

func newDisk(t *testing.T) disk { return disk{memstore.New(), t} }

func till(i int) vclock.Origin { return vclock.Origin(fmt.Sprintf("till-%04d~aaaaaaaa", i)) }

func (d disk) write(origin vclock.Origin, id string, do session.Action) {
	must(d.t, d.Update(func(tx session.Tx) error {
		rep, err := replica.Open(tx, origin)
		if err == nil {
			_, err = rep.Write(tx, replica.Now{Wall: 1}, session.Command{Space: shop, Session: id, Do: do})
		}
		return err
	}))
}

// start adds a feed of one op for each till in a range.
func (d disk) start(from, to int) {
	for i := from; i < to; i++ {
		d.write(till(i), fmt.Sprint("s", i), session.OpenSession{})
	}
}

// checkpoint writes the checkpoints that are due, as a core node does.
func (d disk) checkpoint(origin vclock.Origin) {
	var due []session.Command
	must(d.t, d.View(func(r session.Reader) (err error) {
		due, err = sweep.Checkpoints(r, origin.Node(), sweep.Changed{Space: shop}, session.WideVersion, 1)
		return err
	}))
	for _, cmd := range due {
		d.write(origin, cmd.Session, cmd.Do)
	}
}

// copy returns another store with the same ops, except those of some feeds.
func (d disk) copy(except ...vclock.Origin) disk {
	to := newDisk(d.t)
	var left []vclock.Dot
	for _, origin := range except {
		left = append(left, vclock.Dot{Origin: origin, Seq: protocol.MaxSeq})
	}
	must(d.t, d.View(func(r session.Reader) error {
		got, err := new(delivery.Reads).Missing(r, protocol.ReadMissing{Space: shop, After: vclock.Of(left...), MaxOps: 1 << 20, MaxFrames: 1 << 20, MaxBytes: 1 << 30})
		if err != nil {
			return err
		}
		return to.Update(func(tx session.Tx) error {
			rep, err := replica.Open(tx, "copy~aaaaaaaa")
			for i := 0; err == nil && i < len(got.Frames); i++ {
				_, err = rep.Ingest(tx, replica.Now{Wall: 1}, got.Frames[i])
			}
			return err
		})
	}))
	return to
}

// wire runs one link, on which "us" pulls from "eu". It carries messages in order, and no time passes.
type wire struct {
	t      *testing.T
	placed *region.Map
	eu, us *Node
	steps  []func()
	old    bool // "eu" does not see the offers, and so gets the full list
	bytes  int  // of both directions, without frames
	heads  int
	sent   []protocol.FeedSeq // the ends of the frames
}

type wireHost struct {
	Host
	*wire
	disk disk
}

func (h wireHost) View(read func(session.Reader) error) error { return h.disk.View(read) }
func (wireHost) Moved() []protocol.CoreInput                  { return nil }
func (wireHost) Now() protocol.Instant                        { return 1 }
func (wireHost) Wall() uint64                                 { return 1 }
func (wireHost) Ready() bool                                  { return true }
func (wireHost) Share([]byte)                                 {}
func (h wireHost) Map() *region.Map                           { return h.placed }
func (h wireHost) Failed(doing string, err error)             { h.t.Errorf("%s: %v", doing, err) }
func (h wireHost) After(_ time.Duration, then func())         { h.steps = append(h.steps, then) }
func (wireHost) Store(string, []byte, func(uint64, error))    {}

func (h wireHost) Send(_ string, data []byte) {
	m, err := decode(data)
	must(h.t, err)
	h.bytes, h.heads = h.bytes+len(data), h.heads+len(m.Held.Heads)
	if h.old {
		m.Held.Offers, m.Held.Rest = nil, nil
		data, err = m.encode()
		must(h.t, err)
	}
	h.After(0, func() { h.eu.Hear("us", "us-1", data) })
}

func (h wireHost) Reply(_ string, data []byte) {
	m, err := decode(data)
	must(h.t, err)
	for _, f := range m.frames {
		h.sent = append(h.sent, protocol.FeedSeq{Feed: f.Feed, Seq: f.To()})
	}
	if len(m.frames) == 0 {
		h.bytes += len(data)
	}
	h.After(0, func() { h.us.HearReply("eu", data) })
}

// connect runs a link until nothing more is said.
func connect(t *testing.T, eu, us disk, page int, old bool) *wire {
	w := &wire{t: t, old: old, placed: &region.Map{Number: 1, Regions: []string{"eu", "us"}, Rules: []region.Rule{{Pattern: "*", Regions: []string{"eu", "us"}}}}}
	node := func(name string, d disk) *Node {
		n, err := New(wireHost{wire: w, disk: d}, Config{Node: name + "-1", Region: name, Partitions: 1, Page: page}, rand.New(rand.NewPCG(1, 2)))
		must(t, err)
		return n
	}
	w.eu, w.us = node("eu", eu), node("us", us)
	from := w.us.peer("eu")
	from.receiver = newReceiver(w.us, from)
	from.receiver.tell()
	for ticks := 0; ; ticks++ {
		for ; len(w.steps) > 0; w.steps = w.steps[1:] {
			w.steps[0]()
		}
		if w.sender().listed {
			return w
		}
		if !old || ticks > 0 { // only an old sender leaves offers unconfirmed until its next heartbeat
			t.Fatal("the list of heads does not end")
		}
		w.sender().tick(true)
	}
}

func (w *wire) sender() *sender { return w.eu.peer("us").sender }

// findings is what the sender has concluded from the list.
type findings struct {
	Held          map[protocol.Feed]vclock.Seq
	Ahead, Forked []vclock.Origin
	Sent          []protocol.FeedSeq
}

func (w *wire) findings() findings {
	s := w.sender()
	f := findings{Held: maps.Clone(s.held), Sent: w.sent}
	maps.DeleteFunc(f.Held, func(_ protocol.Feed, seq vclock.Seq) bool { return seq == 0 })
	for feed := range s.ahead {
		f.Ahead = append(f.Ahead, feed.Origin)
	}
	for feed, l := range s.lacks {
		if l.forked {
			f.Forked = append(f.Forked, feed.Origin)
		}
	}
	slices.Sort(f.Ahead)
	slices.Sort(f.Forked)
	return f
}

// The sender concludes the same from a short list as from the full one.
func TestShortListSaysWhatTheFullOneSays(t *testing.T) {
	t.Parallel()
	const euCore, usCore = "eu-1~aaaaaaaa", "us-1~aaaaaaaa"
	for _, c := range []struct {
		name string
		// change gets a store with 40 feeds and a checkpoint of them.
		change                     func(both disk) (eu, us disk)
		heads, sent, ahead, forked int
	}{
		{name: "level", heads: 1, change: func(both disk) (eu, us disk) { return both, both }},
		{name: "both have written", heads: 4, sent: 2, ahead: 3, change: func(both disk) (eu, us disk) {
			eu, us = both.copy(), both.copy()
			eu.write(till(1), "more", session.OpenSession{})
			eu.start(40, 41)
			us.write(till(2), "other", session.OpenSession{})
			us.start(50, 52)
			return eu, us
		}},
		{name: "each has a checkpoint of its own", heads: 35, sent: 34, ahead: 34, change: func(both disk) (eu, us disk) {
			eu, us = both.copy(), both.copy()
			eu.start(100, 133)
			eu.checkpoint(euCore)
			us.start(200, 233)
			us.checkpoint(usCore)
			return eu, us
		}},
		{name: "the receiver lacks feeds of the checkpoint", heads: 3, sent: 2, change: func(both disk) (eu, us disk) {
			return both, both.copy(till(0), till(39))
		}},
		{name: "the sender lacks feeds of the checkpoint", heads: 1, ahead: 2, change: func(both disk) (eu, us disk) {
			return both.copy(till(0), till(39)), both
		}},
		{name: "the receiver was restored to before the checkpoint", heads: 39, sent: 2, change: func(both disk) (eu, us disk) {
			return both, both.copy(till(39), euCore)
		}},
		{name: "the sender was restored to before the checkpoint", heads: 41, ahead: 2, change: func(both disk) (eu, us disk) {
			return both.copy(till(39), euCore), both
		}},
		{name: "the sender is empty", heads: 41, ahead: 41, change: func(both disk) (eu, us disk) { return newDisk(both.t), both }},
		{name: "the sender has another branch than the checkpoint", heads: 1, sent: 1, forked: 1, change: func(both disk) (eu, us disk) {
			eu = both.copy(till(7))
			eu.write(till(7), "forked", session.OpenSession{})
			return eu, both
		}},
		{name: "the receiver has another branch than the checkpoint", heads: 2, sent: 1, forked: 1, change: func(both disk) (eu, us disk) {
			us = both.copy(till(7))
			us.write(till(7), "forked", session.OpenSession{})
			return both, us
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			both := newDisk(t)
			both.start(0, 40)
			both.checkpoint(euCore)
			eu, us := c.change(both)
			for _, page := range []int{3, pageHeads} {
				short := connect(t, eu, us, page, false)
				got, want := short.findings(), connect(t, eu, us, page, true).findings()
				if !reflect.DeepEqual(got, want) {
					t.Errorf("pages of %d: from the short list\n%v\nand from the full one\n%v", page, got, want)
				}
				counts := [...]int{short.heads, len(got.Sent), len(got.Ahead), len(got.Forked)}
				if want := [...]int{c.heads, c.sent, c.ahead, c.forked}; counts != want {
					t.Errorf("pages of %d: heads listed, frames sent, feeds ahead and forked: %v, want %v", page, counts, want)
				}
			}
		})
	}
}

func TestReconnectDoesNotGrowWithAge(t *testing.T) {
	t.Parallel()
	d, feeds := newDisk(t), 0
	for _, age := range []int{100, 2000} {
		for ; feeds < age; feeds++ {
			d.start(feeds, feeds+1)
			if feeds%4 == 0 {
				d.checkpoint("eu-1~aaaaaaaa")
			}
		}
		short, full := connect(t, d, d, 0, false), connect(t, d, d, 0, true)
		t.Logf("%d feeds: %d heads in %d bytes; the full list has %d in %d", age, short.heads, short.bytes, full.heads, full.bytes)
		if short.heads > session.WideVersion+1 || short.bytes > 5000 || len(short.sent) > 0 {
			t.Errorf("%d feeds: %d heads in %d bytes, and %d frames", age, short.heads, short.bytes, len(short.sent))
		}
	}
}

// Other releases read these bytes.
func TestGoldenBytesOfShortLists(t *testing.T) {
	t.Parallel()
	first, second := checkpointID{1, 2, 3, 4, 5, 6, 7, 8}, checkpointID{0xfe, 7: 0xff}
	for golden, m := range map[string]message{
		`{"map":2,"held":{"link":9,"n":1,"through":0,"offers":[{"s":"shop","k":["0102030405060708","fe000000000000ff"]}]}}`: {
			Map: 2, Held: &held{place: place{9, 1, 0}, Offers: []offer{{shop, []checkpointID{first, second}}}}},
		`{"map":2,"ops":{"link":9,"n":1,"through":1,"chosen":[{"s":"shop","k":"fe000000000000ff"}]}}`: {
			Map: 2, Ops: &ops{place: place{9, 1, 1}, Chosen: []choice{{shop, second}}}},
		`{"map":2,"held":{"link":9,"n":2,"through":1,"heads":[{"s":"shop","o":"till-0007~aaaaaaaa","n":0,` +
			`"c":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="}],"listed":true,"rest":["shop"]}}`: {
			Map: 2, Held: &held{place: place{9, 2, 1}, Listed: true, Rest: []string{shop},
				Heads: []writes.Mark{writes.MarkOf(protocol.Feed{Space: shop, Origin: till(7)}, protocol.Head{})}}},
	} {
		if data, err := m.encode(); err != nil || string(data) != golden {
			t.Errorf("encoded as %s (%v), want %s", data, err, golden)
		}
		if got, err := decode([]byte(golden)); err != nil || !reflect.DeepEqual(got, m) {
			t.Errorf("%s is decoded as %+v (%v)", golden, got, err)
		}
	}
	for _, id := range []string{"", "01", "010203040506070809", "010203040506070x"} {
		if _, err := decode(fmt.Appendf(nil, `{"ops":{"chosen":[{"s":"shop","k":%q}]}}`, id)); err == nil {
			t.Errorf("%q is taken for a checkpoint", id)
		}
	}
}
