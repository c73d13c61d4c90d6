package node

import (
	"context"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/vclock"
)

// KeyStore is the node as clients of Redis use it: they read and write several records in one transaction.
type KeyStore struct{ node *Node }

// KeyStore returns the node for clients of Redis.
func (n *Node) KeyStore() KeyStore { return KeyStore{n} }

// Origin is [Node.Origin].
func (s KeyStore) Origin() vclock.Origin { return s.node.Origin() }

// Ready is [Node.Ready].
func (s KeyStore) Ready(ctx context.Context) error { return s.node.Ready(ctx) }

// Behind is [Node.Behind].
func (s KeyStore) Behind(space string) bool { return s.node.Behind(space) }

// MayExpire is [sweep.Chores.MayExpire].
func (s KeyStore) MayExpire(space string, version vclock.Vector) bool {
	return s.node.chores.MayExpire(space, version)
}

// Meet visits a session and returns what the node may lack of it.
func (s KeyStore) Meet(ctx context.Context, space, id string) (completeness.Gaps, error) {
	seen, leave, err := s.node.Visit(ctx, space, id)
	if err != nil {
		return completeness.Gaps{}, err
	}
	defer leave()
	return completeness.Gaps{Filling: s.node.MayLack(space, id), Seen: seen}, nil
}

// Look calls read with a view of the store, perhaps more than once. The reader is a [large.Expander] too.
func (s KeyStore) Look(ctx context.Context, space string, read func(session.Reader) error) error {
	if err := s.node.carried(space); err != nil {
		return err
	}
	if err := s.node.gate.Await(ctx, space); err != nil {
		return err
	}
	return largevalue.Read(ctx, s.node.files, space, func(x *largevalue.Reader) error {
		if s.node.mayHide(space) {
			set := s.node.ahead.Load()
			return s.node.read(ctx, func(r session.Reader) error { return read(x.Over(set.Guarded(r, s.node.cfg.Name, space))) })
		}
		return s.node.showMessages(ctx, space, x, read)
	})
}

// Together admits a write of the named client and carries out do in one commit.
func (s KeyStore) Together(ctx context.Context, space, client string, do func(writes.Writing) error) error {
	if s.node.configured(space) { // a write in the first moments waits for the node's origin
		_, leave, err := s.node.Visit(ctx, space, "")
		if err != nil {
			return err
		}
		leave()
	}
	if err := s.node.gate.Await(ctx, space); err != nil {
		return err
	}
	leave, _, err := s.node.Admit(ctx, space, client, intake.Live)
	if err != nil {
		return err
	}
	defer leave()
	_, err = s.node.Together(service.Admitted(ctx, leave), space, "", do)
	return err
}
