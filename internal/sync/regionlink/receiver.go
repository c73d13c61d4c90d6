package regionlink

import (
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/streams"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// receiver is the end of a link that pulls.
type receiver struct {
	n    *Node
	from *peer
	link uint64

	// A space goes through these in turn, when the link begins.
	unseen    []string // spaces whose checkpoints are still to be offered
	offers    []openOffer
	chosen    map[string]checkpointID // by space
	unlisted  []string                // spaces whose heads are still to be read
	shortened string                  // the space that goes into [held.Rest] once untold is empty

	untold  queue[protocol.Feed] // feeds whose heads are to be sent
	again   []protocol.Feed
	offered map[string]bool       // spaces that the sender has sent although its region no longer holds them
	out     protocol.SendProgress // counts heads
	due     bool

	got      uint64    // the last message of the sender
	pending  []pending // in the order of the messages
	forked   map[protocol.Feed]forkState
	heard    protocol.Instant
	progress protocol.Instant // when pending began, or became shorter
}

// pending is a frame that was published and that the store does not have yet.
type pending struct {
	message uint64
	protocol.FeedSeq
}

type forkState uint8

const (
	askedAgain forkState = iota + 1 // the feed is to come from its beginning
	ignored                         // no more frames of the feed are taken on this link
)

func newReceiver(n *Node, from *peer) *receiver {
	r := &receiver{n: n, from: from, link: n.rng.Uint64() | 1, heard: n.host.Now(),
		chosen: map[string]checkpointID{}, offered: map[string]bool{}, forked: map[protocol.Feed]forkState{}}
	r.unseen = slices.DeleteFunc(n.sortedSpaces(), func(space string) bool { return !r.names(space) })
	return r
}

// names reports whether the other region may be told of a space.
func (r *receiver) names(space string) bool {
	return r.offered[space] || r.n.placed.Holds(r.from.name, space) && r.n.placed.Holds(r.n.cfg.Region, space)
}

func (r *receiver) end() {
	if r.from.receiver == r {
		r.from.receiver = nil
	}
}

func (r *receiver) stuck() bool {
	return r.n.since(r.heard) > linkPatience || len(r.pending) > 0 && r.n.since(r.progress) > linkPatience
}

func (r *receiver) grown(heads []protocol.FeedHead) {
	for _, h := range heads {
		if r.names(h.Space) {
			r.untold.push(h.Feed)
			r.tellSoon()
		}
	}
}

func (r *receiver) tellSoon() { r.n.soon(&r.due, heldPause, r.tell) }

// tell sends one message, and more while there are heads to tell and the window has room.
func (r *receiver) tell() {
	for r.from.receiver == r {
		var m held
		var weight int
		if !r.n.view("read heads for another region", func(v session.Reader) (err error) {
			weight, err = r.fill(v, &m)
			return errors.Join(err, r.settle(v))
		}) {
			r.end()
			return
		}
		m.place = place{Link: r.link, N: r.out.Send(weight), Through: r.got}
		if len(r.pending) > 0 {
			m.Through = r.pending[0].message - 1
		}
		m.Listed, m.Again, r.again = !r.hasMore() && len(r.offers) == 0, r.again, nil
		r.n.send(r.from, message{Held: &m})
		if !r.hasMore() || !r.hasRoom() {
			return
		}
	}
}

func (r *receiver) hasMore() bool {
	return len(r.unseen)+len(r.unlisted)+len(r.untold.items) > 0 || r.shortened != ""
}

func (r *receiver) hasRoom() bool { return r.out.InFlightSize() < windowPages*r.n.page() }

// fill puts the next page of offers and heads into a message, and returns its weight in heads.
func (r *receiver) fill(v session.Reader, m *held) (weight int, err error) {
	for err == nil && r.hasMore() && r.hasRoom() && weight < r.n.page() {
		var more int
		switch {
		case len(r.untold.items) > 0:
			feed := r.untold.pop()
			var head protocol.Head
			head, err = replica.HeadOf(v, feed)
			m.Heads, more = append(m.Heads, writes.MarkOf(feed, head)), 1
		case r.shortened != "":
			m.Rest, r.shortened = append(m.Rest, r.shortened), ""
		case len(r.unseen) > 0:
			more, err = r.offer(v, r.unseen[0], m)
			r.unseen = r.unseen[1:]
		default:
			more, err = r.list(v, r.unlisted[0])
			r.unlisted = r.unlisted[1:]
		}
		weight += more
	}
	return weight, err
}

// settle drops the pending frames that the store has by now.
func (r *receiver) settle(v session.Reader) error {
	for len(r.pending) > 0 {
		head, err := replica.HeadOf(v, r.pending[0].Feed)
		if err != nil || head.Seq < r.pending[0].Seq {
			return err
		}
		r.pending, r.progress = r.pending[1:], r.n.host.Now()
	}
	return nil
}

func (r *receiver) hear(m *ops, frames []*protocol.Frame) {
	if m.Link != r.link || m.N != 0 && m.N <= r.got {
		return
	}
	if m.N != r.got+1 {
		r.end()
		return
	}
	r.got, r.heard = m.N, r.n.host.Now()
	r.out.Confirm(m.Through)
	r.hearChoices(m)
	if !r.n.view("take ops of region "+r.from.name, func(v session.Reader) error {
		for _, f := range frames {
			if err := r.take(v, f); err != nil {
				return err
			}
		}
		return r.compare(v, m.Ends)
	}) {
		r.end()
		return
	}
	if r.hasMore() && r.hasRoom() || len(frames) > 0 && len(r.pending) == 0 {
		r.tellSoon()
	}
}

// take publishes a frame on this region's stream, unless the store has it.
func (r *receiver) take(v session.Reader, f *protocol.Frame) error {
	n := r.n
	if !r.names(f.Space) {
		if !n.placed.Accepts(n.cfg.Region, r.from.name, f.Space) {
			return fmt.Errorf("space %s is not placed in both regions", f.Space)
		}
		r.offered[f.Space], r.unlisted = true, append(r.unlisted, f.Space)
	}
	head, err := replica.HeadOf(v, f.Feed)
	if err != nil || r.forked[f.Feed] == ignored {
		return err
	}
	n.counts.Received += uint64(len(f.Entries))
	at, err := streams.FirstDifference(v, f)
	switch {
	case err != nil:
		return err
	case at > 0:
		return r.fork(f, at >= f.From)
	case head.Seq >= f.To():
		n.counts.Twice += uint64(len(f.Entries))
		return nil
	case r.forked[f.Feed] == askedAgain && f.From > head.Seq+1: // it follows a frame that was not taken
		return nil
	}
	r.await(protocol.FeedSeq{Feed: f.Feed, Seq: f.To()})
	n.packers[protocol.Partition(f.Space, len(n.packers))].Add(*f, r.published)
	return nil
}

func (r *receiver) await(end protocol.FeedSeq) {
	if len(r.pending) == 0 {
		r.progress = r.n.host.Now()
	}
	r.pending = append(r.pending, pending{r.got, end})
}

func (r *receiver) published(_ uint64, err error) {
	if err != nil && r.from.receiver == r {
		r.n.host.Failed("publish ops of region "+r.from.name, err)
		r.end()
	}
}

// fork handles a frame that differs from the store. within says that the frame has the first op that differs.
func (r *receiver) fork(f *protocol.Frame, within bool) error {
	n := r.n
	switch {
	case !n.placed.Outranks(r.from.name, n.cfg.Region, f.Space):
		r.forked[f.Feed] = ignored
	case !within:
		r.askAgain(f.Feed)
	default:
		data, err := protocol.AppendMessage(nil, protocol.Upload{Frame: *f})
		if err != nil {
			return err
		}
		n.counts.Overruled++
		r.forked[f.Feed] = ignored
		r.await(protocol.FeedSeq{Feed: f.Feed, Seq: protocol.MaxSeq}) // the link ends when the feed is cut, or for lack of progress
		n.host.Store(streams.OverruleSubject(protocol.Partition(f.Space, len(n.packers))), data, r.published)
	}
	return nil
}

func (r *receiver) askAgain(f protocol.Feed) {
	if r.forked[f] == 0 {
		r.forked[f], r.again = askedAgain, append(r.again, f)
	}
}

// compare looks for forks in the feeds that are shorter at the sender.
func (r *receiver) compare(v session.Reader, ends []writes.Mark) error {
	for _, end := range ends {
		if !r.names(end.Space) {
			continue
		}
		chain, _, err := replica.ChainAt(v, end.Feed(), end.Seq)
		if err != nil {
			return err
		}
		if chain.Differs(end.Head().Chain) {
			r.askAgain(end.Feed())
		}
	}
	return nil
}
