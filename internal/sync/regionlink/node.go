package regionlink

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/streams"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

const (
	// TickEvery is the pause between two calls of [Node.Tick].
	TickEvery = time.Second
	// AwayAfter is the silence after which a region counts as away. Questions to it then fail at once.
	AwayAfter = 5 * time.Second
	// linkPatience is how long a link may go without a message, or without progress, before it is begun again.
	linkPatience = 15 * time.Second

	// Changes are collected for so long. Heads go first, or the other region would send the same ops back.
	heldPause = 2 * time.Millisecond
	opsPause  = 5 * time.Millisecond

	pageHeads   = 1024    // heads or files in one message
	windowPages = 16      // so many pages of heads may be unconfirmed
	windowBytes = 4 << 20 // of ops that the receiver's store does not have yet
	batchBytes  = 256 << 10
)

// Host does the work of a [Node]. It calls the node from one goroutine, also where a method takes then.
type Host interface {
	streams.PackHost
	View(read func(session.Reader) error) error
	// Moved is [feedheads.Changes.TakeCore].
	Moved() []protocol.CoreInput
	Now() protocol.Instant
	// Wall is the time in milliseconds since 1970.
	Wall() uint64
	// Map returns the newest map that the node knows. It may be called from a transaction.
	Map() *region.Map
	// Ready reports whether the store is up to date with the streams, and they have a quorum.
	Ready() bool
	// Leads reports whether this node leads the first stream.
	Leads() bool

	// Send gives a message to the node of another region that this node is connected to; see [Node.Hear].
	Send(region string, data []byte)
	// Reply gives a message to a node of another region that is connected to this node; see [Node.HearReply].
	Reply(node string, data []byte)
	// Share gives a message to the other nodes of this region; see [Node.HearShared].
	Share(data []byte)

	// Decide is [arbiter.Arbiter.Decide]; told is nil if this node cannot decide.
	Decide(ask protocol.ClaimAsk, then func(told *protocol.ClaimTold))
	// Files lists the stored files of a space.
	Files(space string, then func([]protocol.File, error))
	// Fetch gets files from another region, and tells whether all that are needed are stored here, and with
	// everywhere at the other core nodes of this region too.
	Fetch(from string, files []protocol.File, everywhere bool, then func(stored bool))
	// Strand notes the answer for [delivery.Placement.Stranded].
	Strand(space string, is bool)
	// Delete removes these files of a space, and calls [uplink.Uplink.DeleteSpace].
	Delete(space string, files []protocol.File, check func(session.Reader) error, then func(error))
	// Failed tells of something that is tried again later. The host has a damaged record repaired.
	Failed(doing string, err error)
}

// Config says who a [Node] is.
type Config struct {
	Node, Region string
	Partitions   int
	// Page replaces the number of heads or ops in one message; for the simulator.
	Page int
	// Unfilled says that the store was empty at a start, and has not been level with the other regions since.
	Unfilled bool
	// Mark is exchanged with the other regions. It may be nil.
	Mark sweep.UpgradeMark
}

// Node is a core node's part in the exchange with other regions.
type Node struct {
	host    Host
	cfg     Config
	rng     *rand.Rand
	placed  *region.Map
	peers   []*peer // in the order of the map
	packers []streams.Packer
	reads   delivery.Reads
	spaces  map[string]bool // that the store has
	leaving leaving

	unfilled bool // see [Config.Unfilled]

	asked  map[uint64]*asking
	waits  map[string][]*wait // by space
	counts Counts
}

// Counts are totals since the start of the node.
type Counts struct {
	Received  uint64 // ops that came over links
	Twice     uint64 // those of them that the store had already
	Overruled uint64 // forks in which this region gave way
}

// peer is another region.
type peer struct {
	name     string
	receiver *receiver // nil: this node does not pull from it
	sender   *sender   // nil: it does not pull from this node

	heard  protocol.Instant // when report came; zero: never
	flowed protocol.Instant // when ops came last. On a thin line, reports wait behind them
	report Report
	lag    Lag // what it lacks of this region, as known at lagAt
	lagAt  protocol.Instant
}

// New makes the node. The host must have a map, and must have been noting the feeds that move.
func New(host Host, cfg Config, rng *rand.Rand) (*Node, error) {
	n := &Node{host: host, cfg: cfg, rng: rng, unfilled: cfg.Unfilled, spaces: map[string]bool{}, asked: map[uint64]*asking{}, waits: map[string][]*wait{}}
	for p := range cfg.Partitions {
		n.packers = append(n.packers, streams.Packer{Host: host, Partition: p})
	}
	err := host.View(func(r session.Reader) error {
		spaces, err := replica.Spaces(r)
		for _, space := range spaces {
			n.spaces[space] = true
		}
		return err
	})
	n.followMap()
	return n, err
}

func (n *Node) page() int { return cmp.Or(n.cfg.Page, pageHeads) }

func (n *Node) since(t protocol.Instant) time.Duration { return time.Duration(n.host.Now() - t) }

func (n *Node) peer(name string) *peer {
	for _, p := range n.peers {
		if p.name == name {
			return p
		}
	}
	return nil
}

func (n *Node) sortedSpaces() []string { return slices.Sorted(maps.Keys(n.spaces)) }

// followMap ends all links if the map has changed.
func (n *Node) followMap() {
	placed := n.host.Map()
	if placed == n.placed {
		return
	}
	n.endLinks()
	for _, p := range n.peers {
		p.sender = nil // it has counted the lag of other spaces
	}
	var peers []*peer
	for _, name := range placed.Others(n.cfg.Region) {
		peers = append(peers, cmp.Or(n.peer(name), &peer{name: name}))
	}
	n.placed, n.peers = placed, peers
	n.leaving.spaces, n.leaving.from = queue[string]{}, n.host.Now().Later(leaveAfter)
	for _, space := range n.sortedSpaces() {
		n.noteSpace(space)
	}
}

func (n *Node) endLinks() {
	for _, p := range n.peers {
		p.receiver = nil
		if p.sender != nil {
			p.sender.end()
		}
	}
}

// Wake takes in the map and the feeds that have moved.
func (n *Node) Wake() {
	n.followMap()
	for _, in := range n.host.Moved() {
		if cut, is := in.(protocol.Replaced); is {
			n.cut(cut.Feed)
		} else if grown, is := in.(protocol.Advanced); is {
			n.grown(grown.Feeds)
		}
	}
}

func (n *Node) cut(f protocol.Feed) {
	n.reads.Cut()
	if n.placed.Holds(n.cfg.Region, f.Space) {
		n.endLinks()
		return
	}
	for _, p := range n.peers { // the space was deleted
		if p.sender != nil {
			p.sender.forget(f)
		}
	}
}

func (n *Node) grown(heads []protocol.FeedHead) {
	n.reads.Moved(heads)
	for _, p := range n.peers {
		if p.receiver != nil {
			p.receiver.grown(heads)
		}
		if p.sender != nil {
			p.sender.grown(heads)
		}
	}
	for i, h := range heads {
		if i == 0 || heads[i-1].Space != h.Space {
			n.noteSpace(h.Space)
			n.checkWaits(h.Space)
		}
	}
}

// Tick does what is due from time to time.
func (n *Node) Tick() {
	n.Wake()
	ready := n.host.Ready()
	pulls := ready && n.host.Leads()
	for _, p := range n.peers {
		if p.sender != nil {
			p.sender.tick(ready)
		}
		if p.receiver != nil && (!pulls || p.receiver.stuck()) {
			p.receiver = nil
		}
		if p.receiver == nil && pulls && n.reaches(p) && p.report.Map == n.placed.Number {
			p.receiver = newReceiver(n, p)
		}
		if p.receiver != nil {
			p.receiver.tell()
		}
	}
	n.tellReports()
	if ready {
		n.checkFilled()
		n.leave()
	}
}

// Hear takes a message of a node of another region that is connected to this node.
func (n *Node) Hear(region, node string, data []byte) {
	m, p := n.take(region, data)
	switch {
	case p == nil:
	case m.Held != nil:
		n.hearHeld(p, node, m.Map, m.Held)
	case m.Ask != nil:
		n.answer(p, m.Map, m.Ask, func(a answer) {
			a.ID = m.Ask.ID
			n.reply(node, message{Answer: &a})
		})
	case m.Report != nil:
		n.reply(node, message{Report: new(n.Report())})
	}
}

// HearReply takes a message of the node of another region that this node is connected to.
func (n *Node) HearReply(region string, data []byte) {
	m, p := n.take(region, data)
	switch {
	case p == nil:
	case m.Ops != nil && p.receiver != nil:
		if len(m.frames) > 0 {
			p.flowed = n.host.Now()
		}
		p.receiver.hear(m.Ops, m.frames)
	case m.Answer != nil:
		n.answered(p, m.Answer)
	case m.Report != nil && m.Report.Ready:
		if !m.Report.NewCluster && n.cfg.Mark != nil {
			n.cfg.Mark.MarkUpgraded()
		}
		p.report, p.heard = *m.Report, max(n.host.Now(), 1)
	}
}

// take decodes a message. The peer is nil if the message is to be dropped.
func (n *Node) take(region string, data []byte) (message, *peer) {
	n.Wake()
	m, err := decode(data)
	if err != nil {
		n.host.Failed("read a message of region "+region, err)
		return message{}, nil
	}
	return m, n.peer(region)
}

func (n *Node) send(p *peer, m message) { n.emit(m, func(data []byte) { n.host.Send(p.name, data) }) }

func (n *Node) reply(node string, m message) {
	n.emit(m, func(data []byte) { n.host.Reply(node, data) })
}

func (n *Node) emit(m message, to func([]byte)) {
	m.Map = n.placed.Number
	data, err := m.encode()
	if err != nil {
		n.host.Failed("encode a message for another region", err)
		return
	}
	to(data)
}

// view reads the store, and reports whether that succeeded. The host has a damaged record repaired.
func (n *Node) view(doing string, read func(session.Reader) error) bool {
	err := n.host.View(read)
	if err != nil {
		n.host.Failed(doing, err)
	}
	return err == nil
}

// soon calls do after a pause, once for all calls with the same flag during the pause.
func (n *Node) soon(due *bool, pause time.Duration, do func()) {
	if *due {
		return
	}
	*due = true
	n.host.After(pause, func() {
		n.Wake()
		*due = false
		do()
	})
}
