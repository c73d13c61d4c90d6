package sim

import (
	"maps"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// An attach or a visit between equal stores moves no op. Stores are seldom equal while clients write, so the oracle
// asks that of each op: it does not move if both sides held it when the attach began. What they held is read from their
// disks. The lists in the messages are what is being judged.

const attachMovesNothing = "an attach moves no op that both sides hold"

// attachSeen is the latest attach of a running process. All messages with one Request belong to it.
type attachSeen struct {
	request uint64
	asker   *node
	ours    holdings // of the asker, when it sent the first message

	core       *node    // that has got a message of it; nil: none yet
	coreBoots  int      // tells the runs of that node apart
	theirs     holdings // of that node, when it got the first message
	attachment uint64   // zero: not granted yet

	lacking map[string]bool        // spaces that were shortened by a checkpoint which the core node lacks
	listed  map[protocol.Feed]bool // feeds that were named in such spaces
	failed  map[string]bool        // the ways in which ops have moved; each is reported once
}

// holdings say how far a disk holds each feed.
type holdings map[protocol.Feed]vclock.Seq

// holdings reads the node's disk. A space with a damaged head counts as not held, so nothing is judged there.
func (n *node) holdings() holdings {
	held := holdings{}
	err := n.disk.mem.View(func(r session.Reader) error {
		spaces, err := replica.Spaces(r)
		for _, space := range spaces {
			heads, err := replica.Heads(r, space)
			if err != nil {
				n.w.facts["attach_unreadable"]++
			}
			for _, h := range heads {
				held[h.Feed] = h.Seq
			}
		}
		return err
	})
	if err != nil {
		n.w.facts["attach_unreadable"]++
	}
	return held
}

// noteAttach notes what the node holds, if it sends the first message of an attach.
func (h *uplinkHost) noteAttach(m protocol.Message) {
	ask, ok := m.(protocol.Attach)
	if !ok || h.attach != nil && h.attach.request == ask.Request {
		return
	}
	h.attach = &attachSeen{request: ask.Request, asker: h.n,
		lacking: map[string]bool{}, listed: map[protocol.Feed]bool{}, failed: map[string]bool{}}
	if h.n.disk.unanswered > 0 { // the disk holds more than the process can know yet
		h.n.w.facts["attach_within_commit"]++
		return
	}
	h.attach.ours = h.n.holdings()
	maps.DeleteFunc(h.attach.ours, func(f protocol.Feed, _ vclock.Seq) bool { return !h.mayList(f.Space) })
}

// attachOf finds the latest attach of a node or of one of its clones; nil if none fits.
func (w *world) attachOf(name string, fits func(*attachSeen) bool) *attachSeen {
	for _, n := range w.byName[name] {
		if a := n.half.attach; n.up && a != nil && fits(a) {
			return a
		}
	}
	return nil
}

// hearAttach notes what the core node holds, if it gets the first message of an attach, and which checkpoints it lacks.
func (c *coreHalf) hearAttach(m protocol.Message) {
	ask, ok := m.(protocol.Attach)
	if !ok {
		return
	}
	n := c.n
	a := n.w.attachOf(ask.Node, func(a *attachSeen) bool { return a.request == ask.Request })
	if a == nil {
		return
	}
	if a.core != n || a.coreBoots != n.boots {
		a.core, a.coreBoots, a.theirs = n, n.boots, n.holdings()
	}
	for _, s := range ask.Spaces {
		if s.Checkpoint != (session.CheckpointID{}) && !n.hasCheckpoint(s.Space, s.Checkpoint) {
			a.lacking[s.Space] = true
		}
		if a.lacking[s.Space] {
			for _, h := range s.Feeds {
				a.listed[protocol.Feed{Space: s.Space, Origin: h.Origin}] = true
			}
		}
	}
}

// hasCheckpoint reports whether the node can read a checkpoint.
func (n *node) hasCheckpoint(space string, id session.CheckpointID) (has bool) {
	err := n.disk.mem.View(func(r session.Reader) error {
		found, damage, err := new(feedheads.CheckpointCache).First(r, space, id)
		has = damage == nil && found.ID == id
		return err
	})
	return has && err == nil
}

// checkDelivered is an oracle: a core node delivers no op that the asker held when it began its attach.
func (c *coreHalf) checkDelivered(s protocol.Send) {
	w := c.n.w
	switch m := s.Message.(type) {
	case protocol.Attached:
		if a := w.attachOf(s.Name, func(a *attachSeen) bool { return a.request == m.Request }); a != nil {
			a.attachment = m.Attachment
		}
	case protocol.Deliver:
		a := w.attachOf(s.Name, func(a *attachSeen) bool { return a.attachment == m.Attachment })
		if a == nil {
			return
		}
		for i := range m.Frames {
			a.checkFrame(&m.Frames[i])
		}
	}
}

func (a *attachSeen) checkFrame(f *protocol.Frame) {
	held := a.ours[f.Feed]
	switch {
	case f.From > held:
	case f.Folded > 0 && len(f.Entries) == 0 && f.To() > held: // a fold cannot be cut
	case a.lacking[f.Space] && !a.listed[f.Feed]:
		a.asker.w.facts["delivered_for_lack_of_checkpoint"]++
	default:
		a.moved("is delivered", f.Feed, f.From, min(held, f.To()))
	}
}

// checkResent is an oracle: the answer to an attach has no op sent up again that the answering store held.
func (h *uplinkHost) checkResent(facts []protocol.Fact) {
	a := h.attach
	if a == nil || a.core == nil {
		return
	}
	for _, f := range facts {
		switch f := f.(type) {
		case protocol.AttachGranted:
			if a.shareOps() {
				h.n.w.judged[attachMovesNothing]++
				h.n.w.facts["attach_judged"]++
			}
		case protocol.Resending:
			if f.Why == "attach" && f.From <= a.theirs[f.Feed] {
				a.moved("is sent up again", f.Feed, f.From, min(a.theirs[f.Feed], h.n.w.headSeq(h.n, f.Feed)))
			}
		}
	}
}

// shareOps reports whether the two sides had a feed in common. Otherwise there is nothing to judge.
func (a *attachSeen) shareOps() bool {
	for feed := range a.ours {
		if a.theirs[feed] > 0 {
			return true
		}
	}
	return false
}

// moved reports ops that move although their receiver held these numbers. That is right only if the two disks do not
// show the same ops there: after a fork, or if one side has lost them meanwhile or cannot read them.
func (a *attachSeen) moved(how string, f protocol.Feed, from, to vclock.Seq) {
	w := a.asker.w
	ours, weHold := w.chain(a.asker, f, to)
	theirs, theyHold := w.chain(a.core, f, to)
	if to < from || !weHold || !theyHold || ours.Differs(theirs) {
		return
	}
	w.facts["held_op_moved"] += int(to - from + 1)
	if !a.failed[how] {
		a.failed[how] = true
		a.asker.problem(attachMovesNothing, "%s of %s %s from op %d, and both this node and %s held it up to %d",
			f.Origin, f.Space, how, from, a.core.lane, to)
	}
}

// mayList is false if the map that the node's sync goes by places a space elsewhere. Its attach must not list that space,
// so a core node that still serves the space delivers all of it.
func (h *uplinkHost) mayList(space string) bool {
	if h.n.core != nil {
		return h.n.placement().Shares("", space)
	}
	return h.admits == nil || h.admits(space)
}
