package uplink

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Start loads the store's feeds and their confirmations. The uplink acts on them only at the next call of one of its
// methods.
func (u *Uplink) Start() error {
	var spaces []feedheads.SpaceStart
	var confirmed []protocol.FeedSeq
	err := u.host.View(func(r session.Reader) (err error) {
		spaces, err = u.loadSpaces(r)
		if err == nil {
			confirmed, err = u.confirmedAtStart(r, spaces)
		}
		return err
	})
	if err != nil {
		return err
	}
	for _, r := range confirmed {
		u.host.Released(r)
		u.host.Acked(r)
	}
	var heads []protocol.FeedHead
	for _, s := range spaces {
		u.queueStartInputs(s.Space, s.Baseline, s.Feeds)
		u.rebasing.add(s.Space)
		for _, p := range s.Feeds {
			if p.Seq > 0 && (u.hasWork(p) || s.Baseline == session.CheckpointID{}) { // else the store has a second copy
				heads = append(heads, protocol.FeedHead{Feed: p.Feed, Head: p.Head})
			}
		}
	}
	u.host.Seed(heads)
	u.Availability.start(confirmed)
	u.change(stateNew, stateRunning)
	return nil
}

// loadSpaces reads the feeds that no baseline covers, with what the core has confirmed of them.
func (u *Uplink) loadSpaces(r session.Reader) ([]feedheads.SpaceStart, error) {
	spaces, err := feedheads.DifferingStart(r, u.cfg.Machine.Node)
	if err != nil || !u.atEdge() {
		return spaces, err
	}
	var held []protocol.Persisted
	for _, s := range spaces {
		held = append(held, s.Feeds...)
	}
	if err := u.loadAcks(r, held); err != nil {
		return nil, err
	}
	rest := held
	for _, s := range spaces {
		rest = rest[copy(s.Feeds, rest):]
	}
	return spaces, u.Neighbours.LoadContests(r, held)
}

// confirmedAtStart returns how far the core has confirmed each stored feed. A core node needs that only of its own feeds.
func (u *Uplink) confirmedAtStart(r session.Reader, spaces []feedheads.SpaceStart) (list []protocol.FeedSeq, err error) {
	node, originPrefix := u.cfg.Machine.Node, ""
	if !u.atEdge() {
		originPrefix = node
	}
	needed := func(o vclock.Origin) bool { return u.atEdge() || o.Node() == node }
	for _, s := range spaces {
		differs := map[vclock.Origin]bool{}
		for _, p := range s.Feeds {
			if !needed(p.Origin) {
				continue
			}
			differs[p.Origin] = true
			if p.Seq > 0 {
				list = append(list, protocol.FeedSeq{Feed: p.Feed, Seq: p.Released})
			}
		}
		if s.Baseline == (session.CheckpointID{}) {
			continue
		}
		held, err := heldOf(r, s.Space, originPrefix)
		if err != nil {
			return nil, err
		}
		for _, h := range held {
			if h.Seq > 0 && needed(h.Origin) && !differs[h.Origin] {
				list = append(list, h)
			}
		}
	}
	return list, nil
}

// heldOf is [replica.HeadsWithPrefix] with the second copy of each damaged head.
func heldOf(r session.Reader, space, originPrefix string) ([]protocol.FeedSeq, error) {
	held, damaged, err := replica.HeadsWithPrefix(r, space, originPrefix)
	if err != nil {
		return nil, err
	}
	for _, f := range damaged {
		head, err := feedheads.SecondHead(r, f)
		if err != nil {
			return nil, err
		}
		held = append(held, protocol.FeedSeq{Feed: f, Seq: head.Seq})
	}
	return held, nil
}
