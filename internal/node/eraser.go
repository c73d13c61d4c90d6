package node

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/protocol/replica"
)

const (
	previewNames       = 10   // that a preview shows
	previewGenerations = 1024 // of one name, that a preview looks at
)

// PreviewErasure implements [service.Eraser].
func (n *Node) PreviewErasure(ctx context.Context, q service.ErasureQuery) (p service.ErasurePreview, err error) {
	if err := n.writable(q.Space); err != nil {
		return p, err
	}
	p = service.ErasurePreview{Space: q.Space, Names: []string{}, Waits: n.wholeness(q.Space).HoldsUp(n.patience())}
	err = n.read(ctx, func(r session.Reader) error {
		ids, err := toErase(r, q)
		if err != nil {
			return err
		}
		for _, id := range ids[:min(len(ids), previewNames)] {
			name, _ := session.NameOf(id)
			p.Names = append(p.Names, name)
		}
		if q.Session == "" {
			if p.Shared, err = erase.Shared(r, q.Space, session.LabelHash(q.Label), ids); err != nil {
				return err
			}
		}
		held, err := replica.Count(r, q.Space)
		p.Sessions, p.Empty = len(ids), held.Ops == 0
		return err
	})
	if err != nil || !isCore(n.role) {
		return p, err
	}
	_, nodes, err := n.erasureReporter.whoFinished(ctx, erasure.Ask{Space: q.Space})
	for _, node := range nodes {
		if !node.NoCopy {
			p.Copies++
		}
	}
	return p, err
}

// toErase lists the sessions that have the query's label, or those of its name that are not erased.
func toErase(r session.Reader, q service.ErasureQuery) (ids []string, err error) {
	if q.Session == "" {
		ids, _, err = erase.Labelled(r, q.Space, session.LabelHash(q.Label))
		return ids, err
	}
	id, err := session.Locate(r, q.Space, q.Session)
	for range previewGenerations {
		if err != nil {
			break
		}
		var live bool
		if live, err = unerased(r, q.Space, id); live {
			ids = append(ids, id)
		}
		name, generation := session.NameOf(id)
		if generation == 0 || session.IsExact(q.Session) {
			break
		}
		id = session.SessionOf(name, generation-1)
	}
	return ids, err
}

func unerased(r session.Reader, space, id string) (bool, error) {
	version, err := session.Vector(r, space, id)
	if err != nil || version.IsEmpty() {
		return false, err
	}
	_, erased, _, err := session.ErasedAt(r, space, id)
	return !erased, err
}

// Undoing implements [service.Eraser]. The node must have all erasures of the space, or it could restore what one of them covers.
func (n *Node) Undoing(ctx context.Context, q service.ErasureQuery) (u service.Undoing, err error) {
	if err := n.writable(q.Space); err != nil {
		return u, err
	}
	n.awaitWhole(ctx, q.Space)
	if w := n.wholeness(q.Space); w.Lacks() || w.HoldsUp(n.patience()) != "" {
		why := cmp.Or(w.HoldsUp(n.patience()), w.Why)
		return u, fmt.Errorf("other erasures may be missing here, because %s: %w", why, refusal.ErrUnavailable)
	}
	u = service.Undoing{Sessions: []string{}, Kept: []string{}, Again: []string{}, Labels: map[string]time.Time{}}
	err = n.read(ctx, func(r session.Reader) error {
		log, err := readErasures(r, q.Space)
		if err != nil {
			return err
		}
		e := log.Find(q.ID)
		if e == nil {
			return fmt.Errorf("%.200q in the space %s: %w", q.ID, q.Space, refusal.ErrNoErasure)
		}
		found := log.Undo(e)
		for _, id := range found.Sessions {
			u.Sessions = append(u.Sessions, session.ExactName(id))
		}
		for label, at := range found.Labels {
			u.Labels[hex.EncodeToString(label[:])] = at.Time().UTC()
		}
		for _, later := range found.Again {
			u.Again = append(u.Again, later.Dot.String())
		}
		u.Kept, u.Shared = append(u.Kept, found.Kept...), found.Shared
		return nil
	})
	return u, err
}
