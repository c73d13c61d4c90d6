package peers

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"
)

// Next gives the gossip addresses to call now, mostly none, and when to be asked
// again at the latest; it is asked as well whenever something was heard. Seeds are
// configured addresses, of nodes of whatever ring.
func (b *Book) Next(now time.Time, seeds []string) (calls []string, due time.Time) {
	if !now.Before(b.due) {
		calls = b.calls(now, seeds)
		b.due = now.Add(b.pause(now))
	} else if b.news != b.noticed {
		if sooner := now.Add(b.pause(now)); sooner.Before(b.due) {
			b.due = sooner
		}
	}
	b.noticed = b.news
	return calls, b.due
}

// calls chooses somebody of the ring who is missing, a core node, and while the
// node is alone some of the seeds.
func (b *Book) calls(now time.Time, seeds []string) []string {
	b.forget(now)
	missing, _, _ := b.missing(now)
	calls := append(pick(b.rng, missing, 2), pick(b.rng, b.coresToCall(now), 1)...)
	if b.lonely(now) {
		calls = append(calls, pick(b.rng, seeds, 2)...)
	}
	b.quiet++
	if b.news != b.called {
		b.quiet, b.called = 0, b.news
	}
	slices.Sort(calls)
	return slices.Compact(calls)
}

// pause draws the time until others are to be called: up to a second while there
// are news, and up to twice as much after each call that brought none, but not
// more than [RetryMax] while somebody is missing, [CutMax] while an edge has no core
// node, else visitEvery. So those who were parted find each other soon, and not all
// at once.
func (b *Book) pause(now time.Time) time.Duration {
	limit := visitEvery
	if _, recent, _ := b.missing(now); recent || b.lonely(now) {
		limit = RetryMax
	}
	if b.cut {
		limit = CutMax
	}
	if b.news != b.called {
		limit = RetryMin
	}
	limit = min(RetryMin<<min(b.quiet, 10), limit)
	if limit == visitEvery {
		return limit/2 + time.Duration(b.rng.Int64N(int64(limit/2)))
	}
	return time.Duration(b.rng.Int64N(int64(limit))) + RetryMin/20
}

// lonely reports whether the node lacks those without whom it is of little use:
// other core nodes for a core node, any core node for an edge.
func (b *Book) lonely(now time.Time) bool {
	if b.self.Role == Core {
		_, _, together := b.missing(now)
		return !together
	}
	if b.cut {
		return true
	}
	for _, p := range b.peers {
		if p.card.Role == Core && b.state(now, p) != Away {
			return false
		}
	}
	return true
}

// missing lists the gossip addresses of those who should be in the ring and are
// not; whether one of them was seen within the last hour; and whether anybody
// else is in the ring.
func (b *Book) missing(now time.Time) (addresses []string, recent, together bool) {
	for _, name := range slices.Sorted(maps.Keys(b.peers)) {
		p := b.peers[name]
		switch {
		case p.ring:
			together = true
		case p.card.SameRing(b.self) && p.card.Gossip != "":
			addresses = append(addresses, p.card.Gossip)
			recent = recent || now.Sub(p.seen) < time.Hour
		}
	}
	return addresses, recent, together
}

// coresToCall lists other core nodes by their gossip addresses, the lost ones only
// if there are no others.
func (b *Book) coresToCall(now time.Time) []string {
	var near, lost []string
	for _, name := range slices.Sorted(maps.Keys(b.peers)) {
		p := b.peers[name]
		switch {
		case p.card.Role != Core || p.card.Gossip == "":
		case b.state(now, p) == Away:
			lost = append(lost, p.card.Gossip)
		default:
			near = append(near, p.card.Gossip)
		}
	}
	if len(near) > 0 {
		return near
	}
	return lost
}

// pick draws up to n of a list.
func pick(rng *rand.Rand, list []string, n int) []string {
	list = slices.Clone(list)
	rng.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list[:min(n, len(list))]
}

// Tell gives what others are told: who was seen, and how many seconds ago.
func (b *Book) Tell(now time.Time) []byte { return b.tell(now, true) }

// TellCalled is [Book.Tell] for those whom this node calls. An edge that has a core node leaves out the edges of
// other sites: they call the core themselves.
func (b *Book) TellCalled(now time.Time) []byte { return b.tell(now, b.lonely(now)) }

func (b *Book) tell(now time.Time, all bool) []byte {
	var out []byte
	for _, m := range b.Members(now) {
		if !all && m.State != Self && !b.matters(m.Card) {
			continue
		}
		age := min(max(now.Sub(m.Seen), 0), 2*ForgetAfter)
		out = binary.BigEndian.AppendUint32(out, uint32(age/time.Second))
		card := m.Card.Append(nil)
		out = binary.BigEndian.AppendUint16(out, uint16(len(card)))
		out = append(out, card...)
	}
	return out
}

// Told takes what [Book.Tell] of another node gave, or of this one before it was
// started anew. Cards that are not believed are counted and passed over; the
// error, [ErrMalformed] or [ErrTooLong], says that the rest could not be read.
// It reports what [Book.Hear] reports.
func (b *Book) Told(now time.Time, data []byte) (outdone bool, err error) {
	if len(data) > maxTold {
		return false, b.Refuse(fmt.Errorf("%w: %d bytes of news", ErrTooLong, len(data)))
	}
	for len(data) > 0 {
		if len(data) < 6 || len(data)-6 < int(binary.BigEndian.Uint16(data[4:])) {
			return outdone, b.Refuse(fmt.Errorf("%w: news are cut short", ErrMalformed))
		}
		age := time.Duration(binary.BigEndian.Uint32(data)) * time.Second
		size := 6 + int(binary.BigEndian.Uint16(data[4:]))
		c, err := DecodeCard(data[6:size])
		data = data[size:]
		if err != nil {
			_ = b.Refuse(err) // one bad card does not spoil the others
			continue
		}
		if again, err := b.Hear(now, now.Add(-age), c); err == nil {
			outdone = outdone || again
		}
	}
	return outdone, nil
}
