package node

import (
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/node/rollouts"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
)

// Files returns the keeper of the files of sessions.
func (n *Node) Files() *filekeeper.Keeper { return n.files }

// Rollouts returns the node's rollouts.
func (n *Node) Rollouts() *rollouts.Manager { return n.rollouts }

// UpgradeMark returns the mark that says whether the cluster has run a release before 0.8.0.
func (n *Node) UpgradeMark() sweep.UpgradeMark { return &n.upgrade }

// Admission returns what admits the node's writes and shares out its memory.
func (n *Node) Admission() *admission.Controller { return n.admission }

// Clock returns the node's clock.
func (n *Node) Clock() *clock.Clock { return n.clock }

// Traces returns the node's tracer, which may be nil.
func (n *Node) Traces() *telemetry.Tracer { return n.traces }

// Log returns the node's logger.
func (n *Node) Log() *slog.Logger { return n.cfg.Log }

// Cluster returns the name of the node's cluster.
func (n *Node) Cluster() string { return n.cfg.Cluster }

// Wall returns the corrected time.
func (n *Node) Wall() time.Time { return n.clock.Wall() }

// SetDegraded puts a degraded mode in force or out of it, and logs the change.
func (n *Node) SetDegraded(name string, on bool, detail string, args ...any) {
	n.modes.Note(name, on, detail, args...)
}

// Degrade puts a degraded mode in force; name is stable, detail is for people.
func (n *Node) Degrade(name, detail string) { n.modes.Set(name, detail) }

// Recover takes a degraded mode out of force.
func (n *Node) Recover(name string) { n.modes.Clear(name) }

// ClockDispute is [timesync.Dispute] for the present moment.
func (n *Node) ClockDispute() time.Duration { return timesync.Dispute(n.clock.Moment()) }
