package node

import (
	"context"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Each start of a node that writes adds an origin. Only checkpoints keep the origins out of versions and attaches, and a
// cluster that was upgraded from the first release writes none until somebody says so. The status asks for them long
// before a limit is reached.
const (
	// crowdedSpace is the number of origins in one space at which its version has about 4 KB, half of what
	// many proxies take in a header.
	crowdedSpace = 256
	// crowdedNode is the number in all spaces together that fills a quarter of one message of an attach.
	crowdedNode = protocol.MaxFeedsPerAttach / 4
	// mostOrigins is about how many origins the checkpoints of a space can cover: 256 parts, which are at least half full.
	mostOrigins = 600_000
)

// lookAtAllSpaces has the sweep look for checkpoints also in spaces that do not change: checkpoints may just have been
// switched on.
func (n *Node) lookAtAllSpaces(ctx context.Context) {
	spaces, err := n.storedSpaces()
	if err != nil {
		sweepHost{n, ctx}.PutOff(err)
	}
	n.idle.mu.Lock()
	defer n.idle.mu.Unlock()
	for _, space := range spaces {
		n.idle.decide.Changed(n.running(), space, session.CheckpointSession)
	}
}

// spaceVersion gives the version of a space as the status shows it, and counts the origins that a checkpoint is due for.
// The version is short only if it names more origins than a long one of a client may.
func (n *Node) spaceVersion(space string, held vclock.Vector) (version string, due int) {
	if held.Len() < session.WideVersion {
		return held.String(), 0
	}
	short := n.Shorten(space, "", []vclock.Vector{held})[0]
	if due = short.Beyond.Len(); due < session.WideVersion || n.Behind(space) { // checkpoints may be on their way
		due = 0
	}
	if held.Len() > vclock.MaxWidth {
		return short.String(), due
	}
	return held.String(), due
}

// noteWidest keeps the degraded mode of a node that has a space with nearly too many origins for a checkpoint.
func (n *Node) noteWidest(space string, origins int) {
	n.modes.Note("origins_near_limit", health.Near(origins, mostOrigins),
		"the space %s has %d origins, and checkpoints may cover no more than %d", space, origins, mostOrigins)
}

// noteOrigins keeps the degraded mode of a node whose spaces need checkpoints. due has the counts of spaceVersion.
func (n *Node) noteOrigins(spaces []service.SpaceStatus, due []int) error {
	wide, err := n.wide()
	if err != nil {
		return err
	}
	all, most, name := 0, 0, ""
	for i, count := range due {
		if all += count; count > most {
			most, name = count, spaces[i].Space
		}
	}
	where := "the core nodes"
	if n.role.Alone() {
		where = "this node"
	}
	n.modes.Note("checkpoints_needed", wide == 0 && (most >= crowdedSpace || all >= crowdedNode),
		"no checkpoint covers %d origins, %d of them in the space %s, so versions and attaches grow with each start of a node; "+
			"when all nodes are upgraded, set `versions: short` at %s", all, most, name, where)
	return nil
}
