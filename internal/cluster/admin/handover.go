package admin

import (
	"context"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/session"
)

// handOver changes who decides in a space.
func (s *Service) handOver(ctx context.Context, h trust.HandingOver) (told trust.AdminTold, err error) {
	if err := s.checkHandOver(h); err != nil {
		return told, err
	}
	told.Waits, err = s.cfg.HandOver(ctx, h.Space, h.From, h.To)
	told.HandedOver = err == nil
	return told, err
}

func (s *Service) checkHandOver(h trust.HandingOver) (err error) {
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		unstated := b.Stated(h.Space) == nil // then the name may be mistyped
		switch {
		case !session.ValidName(h.Space):
			err = fmt.Errorf("space %.80q: %w", h.Space, trust.ErrInvalid)
		case h.From != "" && !b.Certified(h.From):
			err = fmt.Errorf("%.80q: %w", h.From, trust.ErrUnknownNode)
		case h.To != "" && !b.Certified(h.To):
			err = fmt.Errorf("%.80q: %w", h.To, trust.ErrUnknownNode)
		case unstated && h.From != "" && b.Barred(h.From, h.Space):
			err = fmt.Errorf("%s may not write a space %s, so it decides nothing there: %w", h.From, h.Space, trust.ErrInvalid)
		case unstated && h.From == "" && h.To == "" && len(b.Writers(h.Space)) == 0:
			err = fmt.Errorf("no edge may write a space %s by name: %w", h.Space, trust.ErrInvalid)
		case h.To != "" && !b.WritesByName(h.To, h.Space):
			err = fmt.Errorf("%.80q may not write %s by name; grant it that space first: %w", h.To, h.Space, trust.ErrInvalid)
		case h.From != "" && h.From == h.To:
			err = fmt.Errorf("a hand-over from %s to itself: %w", h.From, trust.ErrInvalid)
		}
	})
	return err
}

// previewHandOver names the risk of a hand-over.
func (s *Service) previewHandOver(h trust.HandingOver) (e trust.Effect, _ error) {
	if h.From != "" {
		e.Edges, e.Losses = []string{h.From}, []string{h.Risk()}
	}
	return e, s.checkHandOver(h)
}

// keepSpaces has an edge keep those of its spaces that an invitation is for.
func (s *Service) keepSpaces(ctx context.Context, edge string, grants []trust.Grant) error {
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		grants = slices.DeleteFunc(slices.Clone(grants), func(g trust.Grant) bool { return !g.Write || !b.WritesByName(edge, g.Space) })
	})
	if len(grants) == 0 {
		return fmt.Errorf("%.80q may write none of the invitation's spaces by name: %w", edge, trust.ErrInvalid)
	}
	for _, g := range grants {
		if _, err := s.cfg.HandOver(ctx, g.Space, "", edge); err != nil {
			return err
		}
	}
	return nil
}

// sharedSpaces lists those of some grants that give a space its second edge. newcomer is the name of that edge.
// keeper is the edge that was just told to keep its spaces; it may be empty.
func (s *Service) sharedSpaces(newcomer string, grants []trust.Grant, keeper string) (shared []trust.SharedSpace, _ error) {
	for _, g := range grants {
		var writers []string
		keeps := false
		s.cfg.Ledger.Read(func(b *trust.Ledger) { writers, keeps = b.Writers(g.Space), b.WritesByName(keeper, g.Space) })
		if !g.Write || !g.IsName() || slices.Contains(writers, newcomer) {
			continue
		}
		stated, err := s.cfg.Statement(g.Space)
		switch {
		case err != nil:
			return nil, err
		case keeps:
			shared = append(shared, trust.SharedSpace{Space: g.Space, Edge: keeper, Kept: true})
		case stated.Keeper != "":
			shared = append(shared, trust.SharedSpace{Space: g.Space, Edge: stated.Keeper, Kept: true})
		case len(writers) == 1:
			shared = append(shared, trust.SharedSpace{Space: g.Space, Edge: writers[0]})
		}
	}
	return shared, nil
}
