package regionlink

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// pair is two regions with one core node each, in virtual time.
type pair struct {
	t      *testing.T
	eu, us *site
	now    protocol.Instant
	timers []timer            // the earliest first
	lose   func(message) bool // nil: no message is lost
}

type timer struct {
	at protocol.Instant
	do func()
}

// site is the [Host] of one region. Its stream hands each pack straight to its store.
type site struct {
	*pair
	name      string
	other     *site
	node      *Node
	disk      disk
	placed    *region.Map
	moved     []protocol.CoreInput
	stranded  bool
	deleted   bool
	overruled []protocol.Feed
}

// placement is a map with one rule for all spaces.
func placement(number int, rule region.Rule) *region.Map {
	rule.Pattern = "*"
	return &region.Map{Number: number, Regions: []string{"eu", "us"}, Rules: []region.Rule{rule}}
}

// newPair returns two regions that are connected. The first of the holders is the home of all spaces.
func newPair(t *testing.T, holders ...string) *pair {
	p := &pair{t: t}
	p.eu, p.us = &site{name: "eu"}, &site{name: "us"}
	p.eu.other, p.us.other = p.us, p.eu
	for i, s := range []*site{p.eu, p.us} {
		s.pair, s.disk, s.placed = p, newDisk(t), placement(1, region.Rule{Regions: holders})
		var err error
		s.node, err = New(s, Config{Node: s.name + "-1", Region: s.name, Partitions: 1, Page: 3}, rand.New(rand.NewPCG(1, uint64(i))))
		must(t, err)
		p.After(0, s.tick)
	}
	p.run(3 * TickEvery)
	return p
}

func (p *pair) run(d time.Duration) {
	end := p.now.Later(d)
	for p.timers[0].at <= end {
		next := p.timers[0]
		p.now, p.timers = next.at, p.timers[1:]
		next.do()
	}
	p.now = end
}

// cut loses all messages until the regions count each other as unreachable, and from then on.
func (p *pair) cut() {
	p.lose = func(message) bool { return true }
	p.run(AwayAfter + TickEvery)
}

// heal ends a cut, and waits until new links have caught up.
func (p *pair) heal() {
	p.lose = nil
	p.run(5 * TickEvery)
}

func (p *pair) carry(data []byte, deliver func()) {
	m, err := decode(data)
	must(p.t, err)
	if p.lose == nil || !p.lose(m) {
		p.After(20*time.Millisecond, deliver)
	}
}

func (p *pair) wantLevel(feeds int) {
	p.t.Helper()
	if eu, us := p.eu.heads(), p.us.heads(); len(eu) != feeds || !slices.Equal(eu, us) {
		p.t.Fatalf("eu has %v, and us has %v; want the same %d feeds", eu, us, feeds)
	}
}

func (s *site) tick() {
	s.node.Tick()
	s.After(TickEvery, s.tick)
}

func (s *site) heads() []protocol.FeedHead {
	heads, _ := s.node.headsOf(shop) // a failure reaches Failed
	return heads
}

// start is [disk.start] at a running node.
func (s *site) start(from, to int) {
	s.disk.start(from, to)
	s.committed()
}

func (s *site) committed() {
	s.moved = append(s.moved, protocol.Advanced{Feeds: s.heads()})
	s.node.Wake()
}

func (p *pair) After(d time.Duration, then func()) {
	p.timers = append(p.timers, timer{p.now.Later(d), then})
	slices.SortStableFunc(p.timers, func(a, b timer) int { return cmp.Compare(a.at, b.at) })
}

func (p *pair) Now() protocol.Instant                      { return p.now }
func (p *pair) Wall() uint64                               { return uint64(time.Duration(p.now).Milliseconds()) }
func (p *pair) Failed(doing string, err error)             { p.t.Errorf("%s: %v", doing, err) }
func (s *site) View(read func(session.Reader) error) error { return s.disk.View(read) }
func (s *site) Map() *region.Map                           { return s.placed }
func (s *site) Strand(_ string, is bool)                   { s.stranded = is }
func (*site) Ready() bool                                  { return true }
func (*site) Leads() bool                                  { return true }
func (*site) Share([]byte)                                 {}

func (*site) Files(_ string, then func([]protocol.File, error)) { then(nil, nil) }

func (*site) Fetch(_ string, _ []protocol.File, _ bool, then func(bool)) { then(false) }

func (s *site) Moved() (moved []protocol.CoreInput) {
	moved, s.moved = s.moved, nil
	return moved
}

func (s *site) Send(_ string, data []byte) {
	s.carry(data, func() { s.other.node.Hear(s.name, s.name+"-1", data) })
}

func (s *site) Reply(_ string, data []byte) {
	s.carry(data, func() { s.other.node.HearReply(s.name, data) })
}

func (s *site) Decide(_ protocol.ClaimAsk, then func(*protocol.ClaimTold)) {
	then(&protocol.ClaimTold{Core: s.name + "-1", Outcome: protocol.ClaimWon})
}

func (s *site) Delete(_ string, _ []protocol.File, check func(session.Reader) error, then func(error)) {
	must(s.t, s.View(check))
	s.disk, s.deleted = newDisk(s.t), true
	then(nil)
}

func (s *site) Store(_ string, data []byte, then func(uint64, error)) {
	m, err := protocol.DecodeMessage(data)
	must(s.t, err)
	s.After(time.Millisecond, func() {
		switch m := m.(type) {
		case protocol.Upload:
			s.overruled = append(s.overruled, m.Frame.Feed)
		case protocol.Pack:
			must(s.t, s.disk.Update(func(tx session.Tx) error {
				rep, err := replica.Open(tx, "core~aaaaaaaa")
				for i := 0; err == nil && i < len(m.Frames); i++ {
					_, err = rep.Ingest(tx, replica.Now{Wall: 1}, &m.Frames[i])
				}
				return err
			}))
			s.committed()
		}
		then(1, nil)
	})
}
