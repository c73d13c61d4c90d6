package service

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// Rollouts decides which versions applications use; see package rollout. Sessions are called by their ids.
type Rollouts interface {
	// UseVersion gives the version for an application at this node, nil if there is none, and notes that it uses the rollout.
	UseVersion(ctx context.Context, space, id string) (*session.Message, error)
	// JudgeVersion notes what an application says of a version. It is false if the node uses another one.
	JudgeVersion(ctx context.Context, space, id string, j Judgement) (bool, error)
	Rollout(ctx context.Context, space, id string) (Rollout, error)
	// Trains reports whether the node uses a version, so that applications may train it.
	Trains(ctx context.Context, space, id, base string) (bool, error)
	// Learn sends what an application has learned from a version to the core. It is false if the next one is there already.
	Learn(ctx context.Context, space, id, base string, examples uint64, model []byte) (bool, error)
	// Names lists the rollouts of a space, by session.
	Names(ctx context.Context, space string) ([]string, error)
}

// Judgement is what an application says of a version.
type Judgement struct {
	Version string `json:"version" doc:"id of the version that it uses"`
	OK      bool   `json:"ok" doc:"false: the node goes back to the version before"`
	Why     string `json:"why,omitempty" doc:"for people; 128 bytes are kept"`
}

// Rollout shows how far the versions of a rollout went, the newest first.
type Rollout struct {
	Name     string           `json:"name"`
	Versions []RolloutVersion `json:"versions" doc:"the newest first, back to the last complete one"`
	Edges    []RolloutEdge    `json:"edges,omitempty" doc:"that use the rollout; an edge tells only of itself"`
	Others   int              `json:"other_edges,omitempty" doc:"for settings.models at a core node: how many edges do not follow the rollout"`

	Groups  []RolloutGroup `json:"groups,omitempty" doc:"the edges by the version that they use, the largest group first"`
	Trouble string         `json:"trouble,omitempty" doc:"counts the edges that have trouble, in words"`
	Notes   []string       `json:"notes,omitempty" doc:"about edges that do not count, in words"`
}

// RolloutGroup describes the edges that use one version.
type RolloutGroup struct {
	Version string `json:"version,omitempty" doc:"absent: none"`
	Summary string `json:"summary" doc:"how many edges use it, have called it good, and are away, in words"`
}

// RolloutVersion is a version and how far it went.
type RolloutVersion struct {
	ID    string         `json:"id"`
	State string         `json:"state" enum:"waiting,running,paused,complete,back" doc:"back: it was taken back"`
	Share int            `json:"share" doc:"percent of the edges"`
	Since *time.Time     `json:"since,omitempty" doc:"of the share"`
	Why   string         `json:"why,omitempty" doc:"it was taken back"`
	Plan  rollout.Plan   `json:"plan"`
	Count *rollout.Tally `json:"count,omitempty" doc:"told by core nodes"`

	Summary string `json:"summary" doc:"the state, the count and what the step waits for, in words"`

	Behind []string `json:"behind,omitempty" doc:"of the newest complete version: edges that have refused it, or use neither it nor a newer one that is spreading"`

	Learned *rollout.Learned `json:"learned,omitempty" doc:"the version is the mean of what edges learned"`
}

// RolloutEdge is an edge that uses a rollout.
type RolloutEdge struct {
	Node    string `json:"node"`
	Here    bool   `json:"here" doc:"attached to a core node, or some minutes ago"`
	Version string `json:"version,omitempty" doc:"that it uses; absent: none"`
	OK      bool   `json:"ok" doc:"its application said so of that version"`
	Refused string `json:"refused,omitempty" doc:"version that it refused last"`
	Why     string `json:"why,omitempty" doc:"it refused that version; without refused: why a version is not in use yet"`

	Standing   rollout.Standing `json:"standing,omitempty" enum:"good,refused,pending,away,replaced" doc:"in the newest version's count; replaced: a substitute counts for it; absent: it is outside the share"`
	LongAbsent bool             `json:"long_absent,omitempty" doc:"it has been away for a week, and does not count"`
	Unheard    bool             `json:"unheard,omitempty" doc:"the core node has no current report of it, and presumes that it uses the rollout"`
	Trouble    string           `json:"trouble,omitempty" enum:"refused,waits,behind" doc:"it refused the newest version, cannot try a version yet, or lacks the complete one"`
	Summary    string           `json:"summary" doc:"all of this in words"`
}

// RolloutReport is what a core node knows of an edge's rollouts. [rollout.Edge] explains the flags.
type RolloutReport struct {
	Node       string
	Here, Gone bool
	Uses       []RolloutUse
	// MayUse is nil if Uses is current. Otherwise it reports whether the edge can use the rollouts of a space.
	MayUse func(space string) bool
}

// RolloutOf describes a rollout; count says that all edges are known. place is by which the rollout places nodes.
// others is [Rollout.Others].
func RolloutOf(place, name string, list []rollout.Version, edges []rollout.Edge, count bool, others int) Rollout {
	out := Rollout{Name: name, Versions: []RolloutVersion{}, Others: others}
	standings := make([]rollout.Standing, len(edges))
	complete, behind := rollout.Behind(list, edges)
	for i := range slices.Backward(list) {
		v := &list[i]
		shown := RolloutVersion{ID: v.ID, State: "running", Plan: v.Plan, Why: v.Back, Learned: v.Learned}
		switch {
		case v.Back != "":
			shown.State = "back"
		case v.Complete() || v.Everywhere() && i < len(list)-1:
			shown.State = "complete"
		case i < len(list)-1:
			shown.State, shown.Why = "back", "another version came"
		case v.Paused:
			shown.State = "paused"
		case v.Begun == 0:
			shown.State = "waiting"
		}
		if v.Begun > 0 {
			shown.Since = new(v.At.UTC())
			if shown.State != "back" {
				shown.Share = v.Share()
			}
		}
		if count && i == len(list)-1 {
			shown.Count = new(rollout.Tally)
			*shown.Count, standings = v.Count(place, edges)
		}
		if v == complete {
			shown.Behind = behind
		}
		shown.Summary = shown.summary(v)
		out.Versions = append(out.Versions, shown)
	}
	for i, e := range edges {
		out.Edges = append(out.Edges, RolloutEdge{Node: e.Node, Here: e.Here, Version: e.Version, OK: e.Good, Refused: e.Refused, Why: e.Why,
			Standing: standings[i], LongAbsent: e.Gone, Unheard: e.Unheard})
	}
	out.describeEdges(behind)
	return out
}

// RolloutUse is [protocol.RolloutUse] in the report of an edge.
type RolloutUse = protocol.RolloutUse

// VersionID names a version by its content.
func VersionID(content []byte) string {
	sum := sha256.Sum256(content)
	return "v" + hex.EncodeToString(sum[:6])
}

// FreeVersionID names a version by its content, and counts where earlier ones had the same: has tells which names there are.
func FreeVersionID(content []byte, has func(id string) (bool, error)) (string, error) {
	name := VersionID(content)
	for count := 2; ; count++ {
		taken, err := has(name)
		if err != nil || !taken {
			return name, err
		}
		name = fmt.Sprintf("%s-%d", VersionID(content), count)
	}
}
