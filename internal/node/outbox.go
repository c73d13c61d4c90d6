package node

import (
	"context"
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// own reports whether this node wrote what is in a feed.
func (n *Node) own(o vclock.Origin) bool { return o.Node() == n.cfg.Name }

// releasedOf is how far enough core stores are known to hold a feed.
func (n *Node) releasedOf(f protocol.Feed) vclock.Seq {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.releasedTo[f]
}

// backlog counts the node's own ops that too few core stores are known to hold,
// and tells when the oldest was written, if its record can be read.
func (n *Node) backlog(r session.Reader, heads []protocol.FeedHead) (ops uint64, since *time.Time, err error) {
	for _, h := range heads {
		if !n.own(h.Origin) {
			continue
		}
		held := n.releasedOf(h.Feed)
		if held >= h.Seq {
			continue
		}
		ops += uint64(h.Seq - held)
		first := vclock.Dot{Origin: h.Origin, Seq: held + 1}
		if fold, ok, err := session.FoldAt(r, h.Space, first); ok || err != nil {
			if err != nil || fold.Last >= h.Seq {
				_ = n.seen(err) // damage has been passed on to be repaired
				continue
			}
			first.Seq = fold.Last + 1
		}
		op, err := largevalue.OpAt(r, h.Space, first)
		if errors.Is(err, session.ErrCorrupt) {
			_ = n.seen(err) // it has been passed on to be repaired
			continue
		}
		if err != nil {
			return 0, nil, err
		}
		if op.Imported {
			continue // its date is that of a file, and no age of the backlog
		}
		if at := op.Made().Time(); since == nil || at.Before(*since) {
			since = &at
		}
	}
	return ops, since, nil
}

// SessionStatus implements [service.Service].
func (n *Node) SessionStatus(_ context.Context, space, id string) (s service.SessionStatus, err error) {
	if err := n.carried(space); err != nil {
		return s, err
	}
	err = n.View(func(r session.Reader) error {
		s = service.SessionStatus{Space: space, Session: id, Ops: []service.UnsentOp{}}
		at, err := session.Vector(r, space, id)
		if err != nil {
			return err
		}
		if s.Session, err = session.ShownName(r, space, id); err != nil {
			return err
		}
		s.Version = at.String()
		for d, err := range session.Uncovered(r, space, id, n.releasedPart(space, at)) {
			if errors.Is(err, session.ErrSessionErased) {
				n.countErasure(&s, at)
				break
			}
			if err == nil {
				err = n.unsent(r, &s, d)
			}
			if err != nil {
				return err
			}
		}
		s.AtCore = s.Pending == 0
		return nil
	})
	return s, err
}

// releasedPart is a version of a session without the backlog.
func (n *Node) releasedPart(space string, at vclock.Vector) vclock.Vector {
	var held []vclock.Dot
	for o, seq := range at.All() {
		if n.own(o) {
			seq = min(seq, n.releasedOf(protocol.Feed{Space: space, Origin: o}))
		}
		held = append(held, vclock.Dot{Origin: o, Seq: seq})
	}
	return vclock.Of(held...)
}

// unsent adds an op to the backlog of its session.
func (n *Node) unsent(r session.Reader, s *service.SessionStatus, d vclock.Dot) error {
	s.Backlog++
	level := service.Durability(n.durability(s.Space, d))
	if level != service.Core {
		s.Pending++
	}
	if len(s.Ops) == service.MaxUnsentOps {
		return nil
	}
	op, err := largevalue.OpAt(r, s.Space, d)
	if err != nil {
		return err
	}
	c := session.ChangeOf(&op)
	u := service.UnsentOp{Op: c.Dot, Type: c.Type, At: c.At, Durability: level}
	if c.Message != nil {
		u.Message = c.Message.ID
	}
	if s.Ops = append(s.Ops, u); s.Since == nil || c.At.Before(*s.Since) {
		s.Since = &c.At
	}
	return nil
}

// countErasure is for an erased session, whose log is gone or going: what is left
// of it is the erasure.
func (n *Node) countErasure(s *service.SessionStatus, at vclock.Vector) {
	for o, seq := range at.All() {
		if !n.atCore(s.Space, vclock.Dot{Origin: o, Seq: seq}) {
			s.Pending = 1
		}
		if n.own(o) && n.releasedOf(protocol.Feed{Space: s.Space, Origin: o}) < seq {
			s.Backlog = 1
		}
	}
}
