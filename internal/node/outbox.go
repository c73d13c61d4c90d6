package node

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// own reports whether this node wrote what is in a feed.
func (n *Node) own(o vclock.Origin) bool { return o.Node() == n.cfg.Name }

// unconfirmedHeads returns the heads of the feeds of a space that may have a backlog, and perhaps of others.
func (n *Node) unconfirmedHeads(r session.Reader, space string) (vclock.Vector, error) {
	origins, known := n.acks.unconfirmed(space)
	if !known {
		return replica.Vector(r, space)
	}
	dots := make([]vclock.Dot, len(origins))
	for i, origin := range origins {
		head, err := replica.HeadOf(r, protocol.Feed{Space: space, Origin: origin})
		if err != nil {
			return vclock.Vector{}, err
		}
		dots[i] = vclock.Dot{Origin: origin, Seq: head.Seq}
	}
	return vclock.Of(dots...), nil
}

// backlog counts the ops of a space that the core still needs from this node, or whose large values it needs.
func (n *Node) backlog(r session.Reader, heads vclock.Vector, s *service.SpaceStatus) error {
	var oldest []vclock.Dot
	for origin, seq := range heads.All() {
		feed := protocol.Feed{Space: s.Space, Origin: origin}
		held := n.acks.stored(feed)
		if held >= seq || n.vouchers.unreturnable(feed) {
			continue
		}
		oldest = append(oldest, vclock.Dot{Origin: origin, Seq: held + 1})
		s.Backlog += uint64(seq - held)
		if !n.own(origin) {
			s.Carried += uint64(seq - held)
		}
	}
	for _, id := range n.files.SessionsWaiting(s.Space) {
		ops, err := largevalue.OpsWith(r, s.Space, id, n.files.Owed)
		if err := n.unlessDamage(err); err != nil {
			return err
		}
		for _, d := range ops {
			if d.Seq <= n.acks.stored(protocol.Feed{Space: s.Space, Origin: d.Origin}) {
				s.Backlog, oldest = s.Backlog+1, append(oldest, d)
			}
		}
	}
	for _, d := range oldest {
		if err := n.unlessDamage(dateBacklog(r, s, d)); err != nil {
			return err
		}
	}
	return nil
}

// reportUngranted reports unsent writes in spaces that the node's certificate lacks, since the status does not list such
// spaces. They count in the inventory, so a retired edge waits for them.
func (n *Node) reportUngranted(ctx context.Context, st *service.Status) error {
	const mode = "writes_held_back"
	if n.cfg.Rights == nil {
		return nil
	}
	var spaces []string
	err := n.View(func(r session.Reader) (err error) {
		spaces, err = replica.Spaces(r)
		return err
	})
	if err != nil {
		return err
	}
	for _, space := range slices.DeleteFunc(spaces, n.mayRead) {
		s, _, err := n.spaceStatus(ctx, space)
		if err != nil {
			return err
		}
		opsStock(st).Unsent += s.Backlog
		if s.Backlog > 0 && !slices.ContainsFunc(st.Degraded, func(d service.Degradation) bool { return d.Name == mode }) {
			st.Degraded = append(st.Degraded, service.Degradation{Name: mode, Since: st.Started,
				Detail: fmt.Sprintf("space %s was not granted to this edge; its writes are kept here", space)})
		}
	}
	return nil
}

// dateBacklog moves the beginning of a backlog back to when an op was written, or the next op that was not forgotten.
func dateBacklog(r session.Reader, s *service.SpaceStatus, d vclock.Dot) error {
	rec, held, err := session.RecordAt(r, s.Space, d)
	if err != nil || !held {
		return err
	}
	if rec.Fold != nil {
		return dateBacklog(r, s, vclock.Dot{Origin: d.Origin, Seq: rec.Fold.Last + 1})
	}
	op, err := largevalue.OpAt(r, s.Space, d)
	if at := op.Made().Time(); err == nil && !op.Imported && (s.BacklogSince == nil || at.Before(*s.BacklogSince)) {
		s.BacklogSince = &at // the date of an imported op is that of a file, and no age of the backlog
	}
	return err
}

// SessionStatus implements [service.Service].
func (n *Node) SessionStatus(_ context.Context, space, id string) (s service.SessionStatus, err error) {
	if err := n.carried(space); err != nil {
		return s, err
	}
	err = n.View(func(r session.Reader) error {
		s = service.SessionStatus{Space: space, Ops: []service.UnsentOp{}}
		applied, err := backlog.HeldVersion(r, space, id)
		if err != nil {
			return err
		}
		if s.Session, err = session.ShownName(r, space, id); err != nil {
			return err
		}
		s.Version, s.Away = applied.String(), n.awayNodes.writersOf(applied)
		return n.sessionBacklog(r, &s, id, applied)
	})
	s.AtCore = s.Pending == 0
	return s, err
}

// sessionBacklog adds the ops of a session to its status that the core cannot show, or that too few core stores hold.
func (n *Node) sessionBacklog(r session.Reader, s *service.SessionStatus, id string, applied vclock.Vector) error {
	var dots []vclock.Dot
	for o, seq := range applied.All() {
		dots = append(dots, vclock.Dot{Origin: o, Seq: min(seq, n.acks.stored(protocol.Feed{Space: s.Space, Origin: o}))})
	}
	stored, core := vclock.Of(dots...), n.acks.ofSession(r, s.Space, applied)
	withFiles, err := largevalue.OpsWith(r, s.Space, id, n.files.NotAtCore(s.Space, id))
	if err != nil {
		return err
	}
	since, err := core.Within(stored, withFiles)
	if err != nil {
		return err
	}
	for d, err := range views.Uncovered(r, s.Space, id, since) {
		if errors.Is(err, session.ErrSessionErased) { // its log is gone or going: what is left is the erasure
			s.Pending, s.Backlog = min(n.acks.lacking(s.Space, applied).Len(), 1), min(applied.Beyond(stored).Len(), 1)
			return nil
		}
		if err != nil {
			return err
		}
		shown, err := core.Has(d)
		shown = shown && !slices.Contains(withFiles, d)
		if err == nil && (!shown || !stored.Covers(d)) {
			err = unsent(r, s, d, shown)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// unsent adds an op to the backlog of its session.
func unsent(r session.Reader, s *service.SessionStatus, d vclock.Dot, atCore bool) error {
	s.Backlog++
	level := service.Core
	if !atCore {
		level = service.Local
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
	s.Ops = append(s.Ops, u)
	if s.Since == nil || c.At.Before(*s.Since) {
		s.Since = &c.At
	}
	return nil
}
