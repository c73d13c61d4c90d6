package node

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
)

// labelSearch searches all spaces of this node: for a label, or for the requests to erase labels.
type labelSearch struct {
	role  Role
	reads *storeReads
	node  interface {
		Spaces(context.Context) ([]string, error)
		Behind(space string) bool
	}
}

// FindLabel implements [service.Eraser]. It reads only this node's store, and names what that store cannot tell.
func (s *labelSearch) FindLabel(ctx context.Context, q service.LabelQuery) (service.LabelSpaces, error) {
	found := service.LabelSpaces{Spaces: []string{}}
	visible, notCovered, err := s.spacesToSearch(ctx, q.Visible)
	if err != nil {
		return found, err
	}
	found.NotCovered = notCovered
	if !isLinkedEdge(s.role) && s.node.Behind("") {
		found.NotCovered = append(found.NotCovered, service.OnItsWay)
	}
	label := session.LabelHash(q.Label)
	for _, space := range visible {
		var has bool
		err := s.reads.read(ctx, func(r session.Reader) (err error) {
			has, err = spaceHasLabel(r, space, label, q.Erased)
			return err
		})
		switch {
		case errors.Is(err, session.ErrCorrupt): // damage in one space must not stop the work in another
			found.NotCovered = append(found.NotCovered, fmt.Sprintf("the space %s, which has a damaged record", space))
		case err != nil:
			return found, err
		case has:
			found.Spaces = append(found.Spaces, space)
		}
	}
	return found, nil
}

// spacesToSearch returns the spaces of this node that a client may see, and names the other spaces that may exist.
func (s *labelSearch) spacesToSearch(ctx context.Context, isVisible func(space string) bool) (visible, notCovered []string, _ error) {
	all, err := s.node.Spaces(ctx)
	if err != nil {
		return nil, nil, err
	}
	visible = slices.DeleteFunc(slices.Clone(all), func(space string) bool { return !isVisible(space) })
	if len(visible) < len(all) {
		notCovered = append(notCovered, "the spaces that the token may not read")
	}
	if len(s.role.Regions().Unserved()) > 0 {
		notCovered = append(notCovered, "the spaces that only other regions have")
	}
	if isLinkedEdge(s.role) {
		notCovered = append(notCovered, service.NotAtAnEdge)
	}
	return visible, notCovered, nil
}

// spaceHasLabel reports whether an erasure of the label would take anything from the space or, with erased, has done so.
func spaceHasLabel(r session.Reader, space string, label session.Digest, erased bool) (bool, error) {
	ids, _, err := erase.Labelled(r, space, label)
	if err != nil || len(ids) > 0 || !erased {
		return len(ids) > 0, err
	}
	log, err := readErasuresFor(r, space, label)
	if err != nil {
		return false, err
	}
	_, count := log.OfLabel(label)
	return count.Sessions > 0, nil
}
