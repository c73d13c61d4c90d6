package node

import (
	"context"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/session"
)

// finishErasures erases the sessions for which the commit of a request to erase by label had no room. If it fails, the
// sweep goes on.
func (n *Node) finishErasures(ctx context.Context, space string) error {
	cmd := session.Command{Space: space, Session: session.ErasureSession, Do: session.EraseDue{}}
	for {
		var due []session.DueErasure
		err := n.View(func(r session.Reader) (err error) {
			due, err = session.DueErasures(r)
			return err
		})
		if err == nil {
			if !slices.Contains(due, session.DueErasure{Space: space, Asked: true}) {
				return nil
			}
			sweepHost{n, ctx}.write(store.Erase, cmd, func(failed error) { err = failed })
		}
		if err != nil {
			return fmt.Errorf("the request is stored, and the node goes on erasing: %w", err)
		}
	}
}

// holdsWhole is [loop.Sweep.Whole].
func (n *Node) holdsWhole(space string) bool {
	return !n.coreFills() && n.regions.Serves(space) == nil && !n.gate.Closed(space)
}

// BacklogsBy sets [loop.Backlogs.Since] at a core node. Call it before Run.
func (n *Node) BacklogsBy(since func(node string) uint64) { n.backlogSince = since }
