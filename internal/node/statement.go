package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Commits counts the commits of the store.
func (n *Node) Commits() uint64 { return n.store.Commit() }

// FinishedErasures returns the marks of the spaces that have some. A space with a damaged record has none until its repair.
func (n *Node) FinishedErasures(ctx context.Context) (map[string]erasure.Marks, error) {
	all := map[string]erasure.Marks{}
	err := n.ViewAround(func(r session.Reader) (damage, err error) {
		if indexed, err := migrate.ErasuresIndexed(r); err != nil || !indexed {
			return nil, err
		}
		s := n.slotted(ctx, r)
		defer s.leave()
		spaces, err := replica.Spaces(s)
		for _, space := range spaces {
			switch marks, err := marksOf(s, space); {
			case errors.Is(err, session.ErrCorrupt):
				damage = err
			case err != nil:
				return damage, err
			case len(marks) > 0:
				all[space] = marks
			}
		}
		return damage, err
	})
	return all, err
}

func marksOf(r session.Reader, space string) (erasure.Marks, error) {
	log, err := erasure.Read(r, space)
	if err != nil {
		return nil, err
	}
	return log.Marks()
}

// Statement returns the encoded [erasure.Statement] of an edge, given what [Node.FinishedErasures] has returned.
func (n *Node) Statement(finished map[string]erasure.Marks) ([]byte, error) {
	s := erasure.Statement{Spaces: map[string]erasure.Marks{}, All: slices.Contains(n.cfg.Spaces, AllSpaces)}
	spaces := slices.DeleteFunc(slices.Clone(n.cfg.Spaces), func(space string) bool { return !session.ValidName(space) })
	if n.hasDefault && n.role.Regions().Serves("default") == nil {
		spaces = append(spaces, "default")
	}
	n.uplink.call(func(u *uplink.Uplink) { spaces = append(spaces, u.Guests.Spaces()...) }) // first: a guest that leaves is in the store
	spaces = slices.DeleteFunc(spaces, func(space string) bool { return !n.mayRead(space) })
	err := n.View(func(r session.Reader) error {
		held, err := replica.Spaces(r)
		spaces = append(spaces, held...)
		return err
	})
	if err != nil {
		return nil, err
	}
	deleted, err := n.store.StillOnDisk() // last: a space is stored, then marked, and then leaves a note
	if err != nil {
		return nil, err
	}
	for _, space := range append(spaces, deleted...) {
		if !n.role.Regions().Reaches(space) {
			s.Unnamed = true
		} else if !s.All || finished[space] != nil {
			s.Spaces[space] = finished[space]
		}
	}
	data, err := json.Marshal(s)
	if len(data) > erasure.MaxStatementBytes {
		return nil, fmt.Errorf("the statement has %d bytes, at most %d are sent", len(data), erasure.MaxStatementBytes)
	}
	return data, err
}
