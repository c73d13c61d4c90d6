package node

import (
	"context"
	"errors"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/node/searcher"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Search implements [service.Service].
func (n *Node) Search(ctx context.Context, space string, q search.Query) (search.Answer, error) {
	if err := n.carried(space); err != nil {
		return search.Answer{}, err
	}
	return n.searcher.Search(ctx, space, func() (answer search.Answer, err error) {
		behind, set := n.Behind(space), n.ahead.Load() // first, as in show
		overdue := n.overdue.checkFor(space)
		err = n.read(ctx, func(r session.Reader) (err error) {
			s := search.Space{Source: n.searchSource(set.Over(r), space), Stored: r, Behind: behind}
			s.Withheld = func(id string) (bool, error) { return set.RemovalWaits(r, n.cfg.Name, space, id) }
			s.Overdue = func(id string) (bool, error) { return overdue.of(set.Over(r), space, id) }
			s.Hiding = n.expiredKeys.listsIn(set.Over(r), space)
			for _, one := range set.All() {
				if one.Space == space {
					s.Ahead = append(s.Ahead, one.ID)
				}
			}
			// Only a cursor in the list needs the vector, which counts the writes to all sessions.
			if q.Session == "" && q.Order != search.ByRelevance && q.Readable == nil {
				s.Held, err = replica.Vector(r, space)
			}
			if err == nil {
				answer, err = s.Run(q)
			}
			return err
		})
		return answer, errors.Join(err, n.unlessDamage(answer.Damage))
	})
}

func (n *Node) searchSource(r session.Reader, space string) search.Source {
	return search.Source{Reader: r, Space: space, Now: n.Wall(), Value: func(id string, ref large.Ref) ([]byte, error) {
		value, err := n.files.ReadPart(protocol.File{Space: space, Session: id, ID: ref.File}, int64(ref.At), ref.Size)
		if errors.Is(err, refusal.ErrNoFile) || errors.Is(err, refusal.ErrFileDamaged) {
			return nil, large.ErrMissing
		}
		return value, err
	}}
}

func (n *Node) openSearcher() *searcher.Searcher {
	return searcher.New(searcher.Host{
		View: func(ctx context.Context, space string, read func(*search.Source) error) error {
			return n.View(func(r session.Reader) error {
				s := n.slotted(ctx, r)
				defer s.leave()
				return read(new(n.searchSource(s, space)))
			})
		},
		Update: func(ctx context.Context, frees bool, write func(session.Tx) error) error {
			if err := n.admission.RoomFor(store.Intake); err != nil && !frees {
				return err
			}
			return n.Update(ctx, write)
		},
		Log: n.cfg.Log,
	}, n.cfg.Search)
}
