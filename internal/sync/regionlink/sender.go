package regionlink

import (
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// aheadFor is how long the receiver may have more of a feed before a fork is suspected.
const aheadFor = 3 * time.Second

// sender is the end of a link that has what the other region lacks. After its link has ended it sends nothing, but goes on
// counting what the other region lacks.
type sender struct {
	n      *Node
	to     *peer
	node   string // that runs the receiver
	link   uint64
	number int // of the map
	ended  bool

	got    uint64 // the last message of the receiver
	owed   int    // heads that came and were not confirmed
	heard  protocol.Instant
	listed bool
	short  map[string]shortList         // by space, until its list ends
	held   map[protocol.Feed]vclock.Seq // by the receiver's store
	ahead  map[protocol.Feed]*ahead
	lacks  map[protocol.Feed]*lack

	lines  map[string]*line
	unsent queue[string]         // spaces
	out    protocol.SendProgress // counts bytes
	due    bool
}

// line is what the receiver has of a space once it has all that was sent.
type line struct {
	reached vclock.Vector
	more    []vclock.Dot // not merged into reached yet
}

func (l *line) merge() {
	l.reached, l.more = l.reached.Merge(vclock.Of(l.more...)), nil
}

// ahead is a head of the receiver that is beyond ours, so that its chain could not be compared yet.
type ahead struct {
	protocol.Head
	since protocol.Instant // when it was noted, or our head was sent for comparison
}

func (n *Node) hearHeld(p *peer, node string, number int, m *held) {
	if m.N == 1 && number == n.placed.Number && (p.sender == nil || p.sender.link != m.Link) && n.host.Ready() {
		p.sender = &sender{n: n, to: p, node: node, link: m.Link, number: number, lines: map[string]*line{}, short: map[string]shortList{},
			held: map[protocol.Feed]vclock.Seq{}, ahead: map[protocol.Feed]*ahead{}, lacks: map[protocol.Feed]*lack{}}
	}
	switch s := p.sender; {
	case s == nil || s.link != m.Link || s.ended:
		n.reply(node, message{Ops: &ops{Link: m.Link}})
	case m.N == s.got+1:
		s.hear(m)
	case m.N > s.got:
		s.end()
	}
}

func (s *sender) end() {
	if !s.ended {
		s.ended = true
		s.n.reply(s.node, message{Ops: &ops{Link: s.link}})
	}
}

// sends reports whether a space may go to the other region. Nothing else decides that for ops.
func (s *sender) sends(space string) bool {
	return s.n.placed.Accepts(s.to.name, s.n.cfg.Region, space)
}

func (s *sender) line(space string) *line {
	if s.lines[space] == nil {
		s.lines[space] = &line{}
	}
	return s.lines[space]
}

// reach notes that a feed need not be sent up to a number.
func (s *sender) reach(f protocol.Feed, seq vclock.Seq) {
	l := s.line(f.Space)
	if l.more = append(l.more, vclock.Dot{Origin: f.Origin, Seq: seq}); len(l.more) > l.reached.Len() {
		l.merge()
	}
}

// read is [Node.view]; the link ends if it fails.
func (s *sender) read(do func(session.Reader) error) bool {
	ok := s.n.view("read ops for region "+s.to.name, do)
	if !ok {
		s.end()
	}
	return ok
}

func (s *sender) hear(m *held) {
	s.got, s.heard = m.N, s.n.host.Now()
	s.out.Confirm(m.Through)
	s.owed += len(m.Heads)
	var chosen []choice
	s.read(func(v session.Reader) (err error) {
		for _, mark := range m.Heads {
			if list, is := s.short[mark.Space]; is {
				list.told[mark.Origin] = true
			}
			if err := s.compare(v, mark.Feed(), mark.Head()); err != nil {
				return err
			}
		}
		for _, space := range m.Rest {
			if err := s.compareRest(v, space); err != nil {
				return err
			}
		}
		for _, f := range m.Again {
			if err := s.fork(v, f); err != nil {
				return err
			}
		}
		if m.Listed && !s.listed {
			return s.begin(v)
		}
		chosen, err = s.choose(v, m.Offers)
		return err
	})
	if s.owed >= s.n.page() || len(m.Offers)+len(m.Rest) > 0 {
		s.say(ops{Chosen: chosen}, nil, 0)
	}
	s.sendSoon()
}

// compare takes in a head of the receiver.
func (s *sender) compare(v session.Reader, f protocol.Feed, theirs protocol.Head) error {
	if !s.sends(f.Space) {
		return nil
	}
	chain, stored, err := replica.ChainAt(v, f, theirs.Seq)
	switch {
	case err != nil:
		return err
	case chain.Differs(theirs.Chain):
		return s.fork(v, f)
	case stored:
		delete(s.ahead, f)
	case s.ahead[f] == nil:
		s.ahead[f] = &ahead{theirs, s.n.host.Now()}
	default:
		s.ahead[f].Head = theirs
	}
	s.held[f] = theirs.Seq
	s.reach(f, theirs.Seq)
	if l := s.lacks[f]; l != nil && theirs.Seq >= l.head {
		delete(s.lacks, f)
	}
	return nil
}

// fork has a feed sent from its beginning if our content stands, and else not at all.
func (s *sender) fork(v session.Reader, f protocol.Feed) error {
	ours, err := replica.HeadOf(v, f)
	if err != nil || !s.sends(f.Space) || s.lacks[f] != nil && s.lacks[f].forked {
		return err
	}
	s.forget(f)
	if !s.n.placed.Outranks(s.n.cfg.Region, s.to.name, f.Space) {
		s.reach(f, protocol.MaxSeq)
	}
	if l := s.lacking(protocol.FeedHead{Feed: f, Head: ours}); l != nil {
		l.forked = true
	}
	return nil
}

// forget drops what is known about the receiver's copy of a feed.
func (s *sender) forget(f protocol.Feed) {
	delete(s.held, f)
	delete(s.ahead, f)
	delete(s.lacks, f)
	if l := s.lines[f.Space]; l != nil {
		l.merge()
		l.reached = l.reached.Without(f.Origin)
	}
}

// begin finds all that the receiver lacks, once it has listed what it has.
func (s *sender) begin(v session.Reader) error {
	for _, space := range s.n.sortedSpaces() {
		if !s.sends(space) {
			continue
		}
		heads, err := replica.Heads(v, space)
		if err != nil {
			return err
		}
		for _, h := range heads {
			if l := s.lacking(h); l != nil {
				l.goal = h.Seq
			}
		}
	}
	s.listed = true
	clear(s.short) // of spaces that were listed in full after all
	return nil
}

// lacking notes our head of a feed. It returns nil if the receiver has all of the feed.
func (s *sender) lacking(h protocol.FeedHead) *lack {
	if h.Seq <= s.held[h.Feed] {
		return nil
	}
	if s.lacks[h.Feed] == nil {
		s.lacks[h.Feed] = &lack{markAt: s.n.host.Now()}
	}
	l := s.lacks[h.Feed]
	l.head = max(l.head, h.Seq)
	s.unsent.push(h.Space)
	return l
}

func (s *sender) grown(heads []protocol.FeedHead) {
	for _, h := range heads {
		if !s.sends(h.Space) {
			continue
		}
		if a := s.ahead[h.Feed]; a != nil && h.Seq >= a.Seq {
			s.read(func(v session.Reader) error { return s.compare(v, h.Feed, a.Head) })
		} else if a != nil {
			a.since = s.n.host.Now()
		}
		s.lacking(h)
	}
	s.sendSoon()
}

func (s *sender) maySend() bool {
	return s.to.sender == s && !s.ended && s.listed && len(s.unsent.items) > 0 && s.out.InFlightSize() < windowBytes
}

func (s *sender) sendSoon() {
	if s.maySend() {
		s.n.soon(&s.due, opsPause, s.send)
	}
}

// send sends what the receiver lacks, as far as the window has room.
func (s *sender) send() {
	for s.maySend() && s.read(s.sendBatch) {
	}
}

// sendBatch sends one message, with the spaces in turns.
func (s *sender) sendBatch(v session.Reader) error {
	const frameBytes = 512 // more than the encoding of a frame adds
	var frames []*protocol.Frame
	room, size := min(s.n.page(), protocol.MaxDeliverOps), 0
	for len(s.unsent.items) > 0 && room > 0 && size < batchBytes {
		space := s.unsent.pop()
		l := s.line(space)
		l.merge()
		s.n.reads.Forget()
		got, err := s.n.reads.Missing(v, protocol.ReadMissing{Space: space, After: l.reached, MaxOps: room, MaxFrames: room, MaxBytes: batchBytes - size})
		if err != nil {
			return err
		}
		if got.Damage != nil { // the other spaces go on, and the repair has this one read again
			s.n.host.Failed("read ops for region "+s.to.name, got.Damage)
		}
		if l.reached = l.reached.Merge(got.Read.Reached); got.Read.More {
			s.unsent.push(space)
		}
		for _, f := range got.Frames {
			room -= max(len(f.Entries), 1)
		}
		frames, size = append(frames, got.Frames...), size+got.Read.Bytes+frameBytes*len(got.Frames)
	}
	if len(frames) > 0 {
		s.say(ops{}, frames, size)
	}
	return nil
}

func (s *sender) say(m ops, frames []*protocol.Frame, size int) {
	if !s.ended {
		m.place, s.owed = place{Link: s.link, N: s.out.Send(size), Through: s.got}, 0
		s.n.reply(s.node, message{Ops: &m, frames: frames})
	}
}

// tick sends a heartbeat, and measures the lag.
func (s *sender) tick(ready bool) {
	if !ready || s.n.since(s.heard) > linkPatience {
		s.end()
	}
	s.read(func(v session.Reader) error {
		ends, err := s.suspects(v)
		s.say(ops{Ends: ends}, nil, 0)
		if s.listed && ready {
			s.measure(v)
		}
		return err
	})
}

// suspects gives [ops.Ends].
func (s *sender) suspects(v session.Reader) (ends []writes.Mark, _ error) {
	for _, f := range slices.SortedFunc(maps.Keys(s.ahead), protocol.Feed.Compare) {
		a := s.ahead[f]
		if len(ends) == s.n.page() || s.n.since(a.since) < aheadFor || !s.n.placed.Outranks(s.n.cfg.Region, s.to.name, f.Space) {
			continue
		}
		ours, err := replica.HeadOf(v, f)
		if err != nil {
			return nil, err
		}
		if a.since = s.n.host.Now(); ours.Seq > 0 {
			ends = append(ends, writes.MarkOf(f, ours))
		}
	}
	return ends, nil
}
