package service

import (
	"context"

	"github.com/causeway-sync/causeway/vclock"
)

// SiteCopy says whether an edge has a write.
type SiteCopy struct {
	Node  string `json:"node"`
	Site  string `json:"site,omitempty"`
	State string `json:"state" enum:"stored,not_yet,unknown" doc:"stored: the edge has confirmed it; unknown: it was sent and not confirmed, or the core does not remember"`
}

// SiteLister is a [Service] that may know which edges have a write.
type SiteLister interface {
	// Sites says for each edge of a space whether it has the ops of a version. It returns nil at an edge, which cannot know that.
	Sites(ctx context.Context, space string, version vclock.Vector) ([]SiteCopy, error)
}

// Sites is [SiteLister.Sites] for a version of a session.
func (g *Guard) Sites(ctx context.Context, space, id string, version vclock.Vector) ([]SiteCopy, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return nil, err
	}
	if node, ok := g.node.(SiteLister); ok {
		return node.Sites(ctx, space, version)
	}
	return nil, nil
}
