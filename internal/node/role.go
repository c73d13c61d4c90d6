package node

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Role is a node's place in its cluster. The packages edge and core implement it. A core node has a [CoreRole].
//
// The parts behind a role need the node, so they are made after [Open]. They must be there before the node runs or
// serves its API. Alone, Regions and Cores must work from the start.
type Role interface {
	// Alone reports whether the node has no core, so that nobody else gets its ops. The answer never changes.
	Alone() bool
	// Regions returns [OneRegion] in a cluster without certificates.
	Regions() Regions
	// Request sends a request to other nodes and returns the first answer.
	Request(ctx context.Context, subject string, data []byte) ([]byte, error)
	// Signals returns the wire to other nodes, or nil if the node is alone.
	Signals() service.Wire
	// FileLinks returns the connections over which files are fetched.
	FileLinks() filekeeper.Links
	// IsAway reports whether another edge is known to be cut off from the core.
	IsAway(edge string) bool
	// Report adds the role's part to the node's status.
	Report(*service.Status)
}

// CoreRole adds what only a core node knows and does.
type CoreRole interface {
	Role

	// Cores is the number of core nodes in the region.
	Cores() int
	// Remove takes a core node out of the cluster.
	Remove(ctx context.Context, name string) error
	// Syncing returns an error if edges cannot attach, or if their ops cannot reach level core.
	Syncing() error

	// CaughtUp reports whether each stream was read to where it ended at the start.
	CaughtUp() bool
	// Level reports whether the node has read all that the streams hold now.
	Level(context.Context) bool
	// RestoreProgress says how far a restored node is from having what the cluster has.
	RestoreProgress() completeness.CatchUp
	// CompactStreams is [compaction.Options.Streams].
	CompactStreams(context.Context) error

	// Edges returns the latest report of each edge, in all regions, by name.
	Edges() []service.EdgeStatus
	// RolloutReports describes the edges of all regions, except those that are retired or revoked.
	RolloutReports() []service.RolloutReport
	// EdgesUsing returns those of some edges that may write to one of the spaces.
	EdgesUsing(edges []service.EdgeStatus, spaces []string) []service.EdgeStatus
	// EdgesHeard reports whether the edges of a space have sent their writes up to a time.
	EdgesHeard(space string, since time.Time) bool
	// EdgesAwaited lists the edges for which EdgesHeard reports false.
	EdgesAwaited(space string, since time.Time) ([]string, error)
	// EdgesSettled reports whether the edges of a space have applied an op, and have sent what they had written by then.
	EdgesSettled(space string, op vclock.Dot) bool
	// Sites says for each edge of a space whether it has the ops of a version.
	Sites(ctx context.Context, space string, version vclock.Vector) ([]service.SiteCopy, error)
	// DeciderOf returns the edge without which the core cannot decide a claim, by the last statement about its space, or "".
	DeciderOf(protocol.ClaimAsk) string
	// PeerHeard reports whether another core node of the region has said if the cluster is upgraded, or there is none.
	PeerHeard() bool
	// MaySend is [sweep.Backlogs.MaySend].
	MaySend(node string, wait sweep.FreeingWait) bool

	// Concerned lists the regions that have or had a space.
	Concerned(space string) []string
	// Survey asks those regions which nodes have finished some erasures. They must be the same for all spaces of the question.
	Survey(context.Context, erasure.Ask) ([]erasure.Region, error)
	// Announce stores a request to erase in all spaces, at the core and at this node; see [Node.StoreEverywhere].
	Announce(context.Context, erase.Everywhere) error
	// Written says that this node has written that request into all its spaces. Until the core holds those ops no report is
	// finished, and another core node takes the request up after a while.
	Written(context.Context, erase.Everywhere) error
	// Tallies returns a report of each other region on the spaces that this region does not serve.
	Tallies(context.Context, service.TallyAsk) []service.LabelReport
}

// Standalone is the [Role] of an edge without a core.
type Standalone struct{}

func (Standalone) Alone() bool { return true }

func (Standalone) Regions() Regions { return OneRegion{} }

func (Standalone) Request(context.Context, string, []byte) ([]byte, error) {
	return nil, refusal.ErrUnavailable
}

func (Standalone) Signals() service.Wire { return nil }

func (Standalone) FileLinks() filekeeper.Links { return filekeeper.Links{} }

func (Standalone) IsAway(string) bool { return false }

func (Standalone) Report(*service.Status) {}

func isCore(r Role) bool {
	_, yes := r.(CoreRole)
	return yes
}

// isLinkedEdge reports whether r is the role of an edge with a core.
func isLinkedEdge(r Role) bool { return !isCore(r) && !r.Alone() }

// roleName names a role in the status and in backups.
func roleName(r Role) string {
	if isCore(r) {
		return "core"
	}
	return "edge"
}

// coreCount is [CoreRole.Cores], and zero at an edge.
func coreCount(r Role) int {
	if core, ok := r.(CoreRole); ok {
		return core.Cores()
	}
	return 0
}
