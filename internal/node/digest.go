package node

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// anyCore stands for whatever core node answers first.
const anyCore = "core"

// Digest implements [service.Service].
func (n *Node) Digest(ctx context.Context, q service.DigestQuery) (service.Digest, error) {
	if err := n.carried(q.Space); err != nil {
		return service.Digest{}, err
	}
	here := q.At == "" || q.At == n.cfg.Name
	if here && q.Session == "" && q.Limit == 0 {
		return n.spaceDigest(ctx, q.Space)
	}
	ask := protocol.DigestAsk{Node: n.cfg.Name, Space: q.Space, Session: q.Session, After: q.After, Through: q.Through,
		Limit: min(q.Limit, protocol.MaxDigests), Each: q.Each, Brief: q.Brief}
	var d protocol.Digest
	var err error
	if here {
		d, err = n.digest(ctx, ask)
	} else {
		d, err = n.askDigest(ctx, q.At, ask)
	}
	if err == nil && q.Session != "" && d.Sessions == 0 {
		err = fmt.Errorf("session %s: %w", q.Session, session.ErrNoSession)
	}
	told := digestOf(d, q.Session)
	if q.Brief {
		told.Version = ""
	}
	if q.At == "" && q.Session != "" {
		told.Node = "" // equal sessions have equal answers at all nodes
	}
	if err == nil && here {
		told.Waiting, err = n.waiting(q.Space)
	}
	if err == nil {
		err = n.View(func(r session.Reader) error { return nameDigest(r, &told) })
	}
	return told, err
}

// waiting counts the ops of a space whose dependencies are missing.
func (n *Node) waiting(space string) (int, error) {
	totals, err := storeread.Value(n.View, func(r session.Reader) (replica.Totals, error) { return replica.Count(r, space) })
	return int(totals.Waiting), err
}

// spaceDigest hashes a whole space.
func (n *Node) spaceDigest(ctx context.Context, space string) (d service.Digest, err error) {
	err = n.read(ctx, func(r session.Reader) error {
		all, err := views.SpaceDigests(r, space)
		if errors.Is(err, session.ErrHistoryAway) { // all of it would have to be fetched
			return fmt.Errorf("digest of space %s: %w: compare by pages, as causeway verify does", space, session.ErrHistoryAway)
		}
		if err != nil {
			return err
		}
		at, err := replica.Vector(r, space)
		if err != nil {
			return err
		}
		d = service.Digest{Space: space, Version: at.String(), Digest: hexOf(all.Sum()), Order: hexOf(all.Order()),
			Sessions: all.Sessions}
		return nil
	})
	if err == nil {
		d.Waiting, err = n.waiting(space)
	}
	return d, err
}

func (n *Node) digest(ctx context.Context, ask protocol.DigestAsk) (d protocol.Digest, err error) {
	var damage error
	err = n.read(ctx, func(r session.Reader) (err error) {
		if d, damage, err = repair.DigestOf(r, ask); errors.Is(damage, session.ErrHistoryAway) {
			damage, err = nil, damage // the contents are fetched
		}
		return err
	})
	_ = n.seen(damage) // it is repaired, and the digest says that it is worth nothing
	d.Node = n.cfg.Name
	return d, err
}

// digestOf is what the API says of a digest.
func digestOf(d protocol.Digest, id string) service.Digest {
	told := service.Digest{
		Node: d.Node, Space: d.Space, Session: id, Version: d.Vector.String(), Digest: hexOf(d.Sum),
		Order: hexOf(d.Order), Next: d.Next}
	if id == "" {
		told.Sessions = d.Sessions
	}
	for _, s := range d.Each {
		one := service.SessionDigest{Session: s.Session, Version: s.Vector.String(), Digest: hexOf(s.Sum), Order: hexOf(s.Order)}
		told.Each = append(told.Each, one)
	}
	return told
}

func hexOf(s protocol.Sum) string {
	if s == (protocol.Sum{}) {
		return ""
	}
	return hex.EncodeToString(s[:])
}

// parseSum reads what hexOf gave. member names the value in the error.
func parseSum(member, digits string) (sum protocol.Sum, _ error) {
	b, err := hex.DecodeString(digits)
	if err != nil || len(b) != len(sum) {
		return sum, fmt.Errorf("%s is not %d hex digits: %w", member, 2*len(sum), session.ErrInvalid)
	}
	return protocol.Sum(b), nil
}

// askDigest asks a core node, or whichever answers first.
func (n *Node) askDigest(ctx context.Context, core string, ask protocol.DigestAsk) (d protocol.Digest, err error) {
	if core == anyCore {
		core = protocol.AllCores
	}
	if n.role.Alone() {
		return d, fmt.Errorf("%w: no core is configured", refusal.ErrUnavailable)
	}
	if !n.role.Regions().Reaches(ask.Space) {
		return d, fmt.Errorf("%w: the edge is connected to a region that does not serve this space", refusal.ErrUnavailable)
	}
	data, err := protocol.AppendMessage(nil, ask)
	if err != nil {
		return d, err
	}
	ctx, cancel := context.WithTimeout(ctx, repair.DigestTimeout)
	defer cancel()
	answer, err := n.role.Request(ctx, protocol.DigestSubject(core), data)
	if err != nil {
		return d, fmt.Errorf("%w: digest of the core: %w", refusal.ErrUnavailable, err)
	}
	m, err := protocol.DecodeMessage(answer)
	d, ok := m.(protocol.Digest)
	if err != nil || !ok || d.Space != ask.Space {
		n.MessageDropped()
		err = errors.Join(err, protocol.ErrUnexpected)
		return d, fmt.Errorf("%w: the core's answer is no digest: %w", refusal.ErrUnavailable, err)
	}
	return d, nil
}

// AnswerDigest tells another node what is shown here; data is an encoded DigestAsk.
func (n *Node) AnswerDigest(data []byte, reply string, publish func(subject string, data []byte) error) {
	m, err := protocol.DecodeMessage(data)
	ask, ok := m.(protocol.DigestAsk)
	if err != nil || !ok || reply == "" {
		n.MessageDropped()
		n.cfg.Log.Warn("question for a digest dropped", slog.Any("error", err))
		return
	}
	if ask.Node == n.cfg.Name {
		return
	}
	d, err := n.digest(context.Background(), ask)
	var answer []byte
	if err == nil {
		answer, err = protocol.AppendMessage(nil, d)
	}
	if err == nil {
		err = publish(reply, answer)
	}
	if err != nil {
		n.cfg.Log.Warn("digest not told", slog.String("node", ask.Node), slog.Any("error", err))
	}
}

// Repair implements [service.Service]; see [repair.Reconcile].
func (n *Node) Repair(ctx context.Context, space, id string, other service.Digest) (service.Digest, error) {
	if err := n.carried(space); err != nil {
		return service.Digest{}, err
	}
	theirs := protocol.Digest{Space: space}
	var err error
	if theirs.Vector, err = vclock.ParseRecord(other.Version); err != nil {
		return service.Digest{}, fmt.Errorf("version: %w: %w", session.ErrInvalid, err)
	}
	theirs.Sum, err = parseSum("digest", other.Digest)
	if err == nil && other.Order != "" {
		theirs.Order, err = parseSum("order", other.Order)
	}
	if err != nil {
		return service.Digest{}, err
	}
	var changed bool
	err = n.store.Update(ctx, store.Bulk, func(tx session.Tx) (err error) {
		changed, err = repair.Reconcile(tx, id, theirs)
		return err
	})
	if err != nil {
		return service.Digest{}, n.seen(err)
	}
	if changed {
		n.repairs.Add(1)
		n.hub.Notify(space, id)
		n.cfg.Log.Warn("session built again: it did not show what its ops say",
			slog.String("space", space), slog.String("session", id))
	}
	now, err := n.Digest(ctx, service.DigestQuery{Space: space, Session: id})
	now.Repaired = changed
	return now, err
}
