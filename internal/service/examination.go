package service

import (
	"context"
	"errors"
	"time"
)

// EdgeFreshFor is how long after the last contact a report counts as the present state. By default an idle edge speaks every 30 s.
const EdgeFreshFor = 45 * time.Second

// The values of [EdgeStatus.State].
const (
	EdgeConnected = "connected"
	EdgeTooOld    = "too_old"
	EdgeStalled   = "stalled"
	EdgeAway      = "away"
	EdgeUnknown   = "unknown"
)

// The values of [EdgeStatus.Sync].
const (
	SyncLevel   = "in_sync"
	SyncBehind  = "behind"
	SyncUnknown = "unknown"
)

// Absence is a time that an edge spent without the core, by the edge's clock.
type Absence struct {
	Since time.Time `json:"since" doc:"when the edge noticed the loss, or was started"`
	Until time.Time `json:"until"`
	Why   string    `json:"why"`
}

// Examine asks an edge for its status and its recent log. An edge that does not answer is no error; see [Examination.Unanswered].
type Examine func(ctx context.Context, edge string) (Examination, error)

// ErrNoReport is the error of [Examine] for a name that the core node has no report of.
var ErrNoReport = errors.New("no edge of this name reports here: it never attached, was revoked, or uses another region")

// Examination is what a core node can find out about an edge.
type Examination struct {
	Edge         EdgeStatus `json:"edge" doc:"what the core knows without asking"`
	Findings     *Findings  `json:"findings,omitempty" doc:"the edge's answer"`
	Unanswered   string     `json:"unanswered,omitempty" doc:"why there are no findings"`
	ClockAheadMS int64      `json:"clock_ahead_ms,omitempty" doc:"by how much the edge's system clock is at least ahead of this node's time; negative: behind"`
}

// Findings is what an edge says about itself when it is examined.
type Findings struct {
	Status     Status    `json:"status"`
	Members    []Member  `json:"members,omitempty" doc:"the nodes that the edge knows by gossip"`
	SystemTime time.Time `json:"system_time" doc:"of the edge's machine, not corrected"`
	Log        []string  `json:"log" doc:"the last lines of level info and above since the edge's start, oldest first"`
	Omitted    []string  `json:"omitted,omitempty" doc:"what was left out, and why"`
}
