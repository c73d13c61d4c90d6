package sweep

import (
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

// This file decides when a node may free expired sessions, replaced values, pruned checkpoints, and the files that nothing names any more:
//
//  1. The replacement is whole at the core: its ops, and the files that the session shows.
//  2. No edge can make the old value count again. An edge that was cut off may bring the first try of the request that has
//     replaced the value, or the message for an upload. The core waits for its edges. An edge relies on the core's copy,
//     and asks the core before it frees what the core never got.
// 3. No running backup needs it. The snapshot of the store ensures that for small values, and package filekeeper for
// files.
//
// Only erasing, clearing and redacting override the rule. Nodes and the simulator gather the facts, and the functions
// here decide.

// FreeingSession has the facts about a session in which something was replaced. The functions are called only if they matter.
type FreeingSession struct {
	Known   bool                            // the result of [KnowsEnoughToFree] for the time of the replacement
	Owes    func() bool                     // reports whether the node has yet to bring a file of the session to the core
	Lacking func() ([]protocol.File, error) // lists the files that the session shows and that are still to come
}

// MayFree reports whether the node may free what was replaced. It returns false with the error of Lacking. The caller checks
// that the core holds the replacing ops.
func (s FreeingSession) MayFree() (bool, error) {
	if !s.Known || s.Owes() {
		return false, nil
	}
	lacking, err := s.Lacking()
	return err == nil && len(lacking) == 0, err
}

// KnowsEnoughToFree reports whether a node has all that was written to a space until some time ago. Only a core node calls edgesHeard,
// which must report that no edge of the space lags behind that time; see [EdgeLags].
func KnowsEnoughToFree(whole completeness.Wholeness, ago time.Duration, core bool, edgesHeard func() bool) bool {
	return whole.Knows(ago, false) && (!core || edgesHeard())
}

// EdgeLags reports whether an edge may still have unsent writes from a moment or earlier. h is the edge's last report.
func EdgeLags(h health.Heard, moment time.Time) bool {
	return sentThrough(h) <= uint64(max(moment.UnixMilli(), 0))
}

// FreeingWait says for how long a node has known that an edge has an op to send.
type FreeingWait struct {
	Seen   time.Duration // in this process, by the monotonic clock
	Stored time.Duration // also before the last start, by the wall clock
}

// MaySend reports whether the edge may still send the op. It will not if a later report says that the edge has nothing
// left to send. An edge without a report is given up after [health.ReportKept], which is also when a report is dropped.
func (w FreeingWait) MaySend(h health.Heard, reported bool, now time.Time) bool {
	if !reported {
		return w.Stored <= health.ReportKept
	}
	return h.Backlog > 0 || EdgeLags(h, now.Add(-w.Seen))
}

// EdgeWritesTo reports whether an edge can write to a space while it is cut off.
func EdgeWritesTo(h health.Heard, space string) bool {
	return h.Spaces == "" || strings.Contains(","+h.Spaces+",", ","+space+",")
}

// sentThrough returns the time before which the core has all writes of an edge, in milliseconds since 1970; 0: not known.
func sentThrough(h health.Heard) uint64 {
	switch {
	case h.Behind:
		return 0
	case h.Core == "": // At is when the core noticed that the edge had gone
		h.At -= min(h.At, uint64(2*protocol.MaxQuiet.Milliseconds()))
	}
	if h.Backlog > 0 {
		return min(h.BacklogSince, h.At)
	}
	return h.At
}
