package peers

import (
	"errors"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// State says how surely a node is known to run.
type State string

// The states.
const (
	Self  State = "self"
	Alive State = "alive" // watched, and answers
	Heard State = "heard" // not watched; somebody saw it a few minutes ago
	Away  State = "away"  // does not answer, or nobody has seen it for a while
)

// Member is what a book says about one node.
type Member struct {
	Card
	State    State
	Since    time.Time // of the state
	Seen     time.Time // when somebody last had to do with it
	Flapping bool      // it was lost often of late
}

type peer struct {
	card   Card
	ring   bool // the ring holds it to be alive
	gone   bool // it was in the ring, and was lost or left
	since  time.Time
	seen   time.Time
	losses float64 // at lostAt; fades
	lostAt time.Time
}

// Book is what a node knows of the others. It survives partitions and restarts,
// which the memory of memberlist does not.
//
// Invariant: at most [MaxPeers] nodes, none of them this one, all of its cluster.
type Book struct {
	self    Card
	born    time.Time
	rng     *rand.Rand
	peers   map[string]*peer
	refused map[string]uint64
	news    uint64    // see [Book.News]
	due     time.Time // of the next calls
	noticed uint64    // news when due was last set
	called  uint64    // news at the last call
	quiet   int       // calls in a row before which there were none
	cut     bool      // an edge is without a core node
}

// NewBook makes a book without others. The edition of self is set from the
// time: later starts have later ones.
func NewBook(now time.Time, self Card, rng *rand.Rand) *Book {
	self.Edition = uint64(max(now.UnixMilli(), 1))
	return &Book{self: self, born: now, rng: rng, peers: make(map[string]*peer), refused: make(map[string]uint64)}
}

// Self is the node's own card.
func (b *Book) Self() Card { return b.self }

// SetLoad notes how many nodes are attached to this one. It reports whether the
// others should be told.
func (b *Book) SetLoad(load uint32) bool {
	if load == b.self.Load {
		return false
	}
	b.self.Load = load
	b.self.Edition++
	return true
}

// Readdress takes other addresses for the own card. It reports whether the others
// should be told.
func (b *Book) Readdress(c Card) bool {
	c.Edition, c.Load = b.self.Edition, b.self.Load
	if c == b.self {
		return false
	}
	c.Edition++
	b.self = c
	return true
}

// SetCut says whether an edge has no core node. When it loses one it calls others at
// once, the seeds among them: the core nodes may be elsewhere.
func (b *Book) SetCut(now time.Time, cut bool) {
	if cut && !b.cut {
		b.hurry(now)
	}
	b.cut = cut
}

// Anew notes that the ring begins anew at another address, with nobody in it.
func (b *Book) Anew(now time.Time) {
	for _, p := range b.peers {
		if p.ring {
			p.ring, p.seen, p.since = false, now, now
		}
	}
	b.hurry(now)
}

// hurry has others be called now, and then as often as after the start.
func (b *Book) hurry(now time.Time) { b.due, b.quiet = now, 0 }

// Hear takes a card that somebody told, who had it from the node itself at the
// time seen. It reports whether the own card had been outdone: then it has a
// later edition now, and the others should be told. The error, [ErrForeign],
// [ErrVersion], [ErrStale] or [ErrFull], says why the card was not believed; it
// is counted, and nothing has changed.
func (b *Book) Hear(now, seen time.Time, c Card) (outdone bool, err error) {
	if err := c.Admit(b.self); err != nil {
		return false, b.Refuse(err)
	}
	if c.Node == b.self.Node {
		return b.outdo(c), nil
	}
	if seen.After(now) {
		seen = now
	}
	p := b.peers[c.Node]
	switch {
	case now.Sub(seen) > ForgetAfter:
		return false, nil
	case p == nil && !b.makeRoom():
		return false, b.Refuse(ErrFull)
	case p == nil:
		b.peers[c.Node] = &peer{card: c, seen: seen, since: seen}
		b.note(c)
		return false, nil
	case c.Edition < p.card.Edition:
		return false, b.Refuse(ErrStale)
	}
	if !c.sameTexts(p.card) {
		b.note(c)
	}
	p.card = c
	if seen.After(p.seen) {
		if !p.ring && now.Sub(p.seen) > AwayAfter {
			p.since = seen
		}
		p.seen = seen
	}
	return false, nil
}

// outdo answers an old or forged card of this node with a later edition.
func (b *Book) outdo(c Card) bool {
	if c.Edition < b.self.Edition || c == b.self {
		return false
	}
	b.self.Edition = c.Edition + 1
	return true
}

// Refuse counts why something was not believed, and returns err.
func (b *Book) Refuse(err error) error {
	b.refused[reasonOf(err)]++
	return err
}

func reasonOf(err error) string {
	switch {
	case errors.Is(err, ErrForeign):
		return "foreign"
	case errors.Is(err, ErrVersion):
		return "version"
	case errors.Is(err, ErrStale):
		return "stale"
	case errors.Is(err, ErrTooLong):
		return "too_long"
	case errors.Is(err, ErrFull):
		return "full"
	}
	return "malformed"
}

// Refused counts what was not believed since the start, by reason: foreign,
// version, stale, too_long, full, malformed.
func (b *Book) Refused() map[string]uint64 { return maps.Clone(b.refused) }

// Joined notes that the ring holds a node to be alive; Hear has its card.
func (b *Book) Joined(now time.Time, node string) {
	p := b.peers[node]
	if p == nil {
		return
	}
	if !p.ring {
		p.since = now
		b.note(p.card)
	}
	p.ring, p.gone, p.seen = true, false, now
}

// Lost notes that the ring has lost a node.
func (b *Book) Lost(now time.Time, node string) {
	p := b.peers[node]
	if p == nil || !p.ring {
		return
	}
	p.losses = p.faded(now) + 1
	p.lostAt = now
	p.ring, p.gone, p.seen, p.since = false, true, now, now
	b.note(p.card)
}

// note counts news of a node. To an edge the edges of other sites are none: a
// thousand of them may come at once.
func (b *Book) note(c Card) {
	if b.matters(c) {
		b.news++
	}
}

// matters reports whether this node may have to do with another.
func (b *Book) matters(c Card) bool {
	return b.self.Role == Core || c.Role == Core || c.SameRing(b.self)
}

// News counts nodes that came, went, or changed a name or an address, as far as
// they matter to this one.
func (b *Book) News() uint64 { return b.news }

// faded is how many losses count now.
func (p *peer) faded(now time.Time) float64 {
	return p.losses * math.Exp2(-float64(now.Sub(p.lostAt))/float64(flapHalf))
}

// makeRoom forgets the one who was seen the longest time ago, if nobody else
// fits in. It reports whether there is room: who is in the ring stays.
func (b *Book) makeRoom() bool {
	if len(b.peers) < MaxPeers {
		return true
	}
	oldest := ""
	for name, p := range b.peers {
		o := b.peers[oldest]
		if !p.ring && (o == nil || p.seen.Before(o.seen) || p.seen.Equal(o.seen) && name < oldest) {
			oldest = name
		}
	}
	delete(b.peers, oldest)
	return oldest != ""
}

// forget drops nodes that nobody has seen for a long time.
func (b *Book) forget(now time.Time) {
	maps.DeleteFunc(b.peers, func(_ string, p *peer) bool { return !p.ring && now.Sub(p.seen) > ForgetAfter })
}

func (b *Book) state(now time.Time, p *peer) State {
	switch {
	case p.ring:
		return Alive
	case p.gone || now.Sub(p.seen) > AwayAfter:
		return Away
	}
	return Heard
}

// Members lists this node and all others, core nodes first, by name.
func (b *Book) Members(now time.Time) []Member {
	out := []Member{{Card: b.self, State: Self, Since: b.born, Seen: now}}
	for _, p := range b.peers {
		m := Member{Card: p.card, State: b.state(now, p), Since: p.since, Seen: p.seen, Flapping: p.faded(now) >= flapLimit}
		if m.State == Away && !p.gone {
			m.Since = p.seen
		}
		if p.ring {
			m.Seen = now
		}
		out = append(out, m)
	}
	slices.SortFunc(out, func(a, b Member) int {
		if a.Role != b.Role {
			return strings.Compare(a.Role, b.Role) // "core" before "edge"
		}
		return strings.Compare(a.Node, b.Node)
	})
	return out
}
