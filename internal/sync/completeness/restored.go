package completeness

import (
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// How long a node that was restored from a backup keeps clients waiting while nothing arrives.
const (
	RestoreWait  = 5 * time.Second  // if it reaches nobody
	RestoreStall = 30 * time.Second // if it is connected
)

// CatchUp says how far a node is from having what the cluster has.
type CatchUp struct {
	Level   bool   // the node has all that the cluster has shown
	Reached bool   // it is connected to the nodes that it waits for
	Busy    bool   // it is at a step that ends by itself, and of which Lacks says nothing
	Lacks   uint64 // ops that are still to come; zero: not known
}

// RestoreHold decides whether a restored node that is not level keeps clients waiting. It does so as long as ops arrive,
// since any of them may be an erasure. The zero value begins to wait at its first call.
type RestoreHold struct {
	begun bool
	moved protocol.Instant
	lacks uint64
}

// Holds takes note of how far the node is, and reports whether clients wait.
func (h *RestoreHold) Holds(at protocol.Instant, c CatchUp) bool {
	if !h.begun || c.Busy || c.Lacks != 0 && c.Lacks != h.lacks {
		h.begun, h.moved, h.lacks = true, at, c.Lacks
	}
	if c.Reached {
		return at < h.moved.Later(RestoreStall)
	}
	return at < h.moved.Later(RestoreWait)
}
