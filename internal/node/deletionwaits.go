package node

import (
	"fmt"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
)

// The status names so many waits, and so many edges in each.
const (
	maxShownWaits = 20
	maxShownEdges = 5
)

// noteDeletionWaits is [sweep.Sweep.Waits]. It keeps the waits for the status.
func (h sweepHost) noteDeletionWaits(waits []sweep.DeletionWait) {
	var shown []service.DeletionWait
	for _, w := range waits[:min(len(waits), maxShownWaits)] {
		shown = append(shown, service.DeletionWait{Space: w.Space, Sessions: w.Sessions, For: h.describeObstacle(w), At: h.Wall().UTC()})
	}
	h.retention.waits.Store(&shown)
}

func (h sweepHost) describeObstacle(w sweep.DeletionWait) string {
	switch w.For {
	case sweep.FeedBehind:
		return "a change feed of the space, which has not delivered them"
	case sweep.RegionAwaited:
		return "another region, which has not agreed to their deletion"
	case sweep.StreamsUnread:
		return "this node, which has not read all of its streams"
	case sweep.LabelAwaited:
		return "a change of their labels, which an edge has announced and not sent"
	case sweep.WritesAwaited, sweep.NoObstacle:
	}
	return h.describeAwaitedWrites(w.Space, w.Ago)
}

// describeAwaitedWrites says why [filekeeper.Keeper.MayFree] refuses.
func (h sweepHost) describeAwaitedWrites(space string, ago time.Duration) string {
	if whole := h.wholeness(space); !whole.Knows(ago, false) {
		return "writes that this node may lack, because " + whole.Why
	}
	var edges []string
	if core, ok := h.role.(CoreRole); ok {
		var err error
		if edges, err = core.EdgesAwaited(space, time.Now().Add(-ago)); err != nil {
			return fmt.Sprintf("the list of the space's edges, which cannot be read: %v", err)
		}
	}
	if len(edges) == 0 {
		return "files of these sessions, which have not arrived"
	}
	names := strings.Join(edges[:min(len(edges), maxShownEdges)], ", ")
	if more := len(edges) - maxShownEdges; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return "edges that are away or have a backlog: " + names
}
