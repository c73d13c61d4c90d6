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
}

// RolloutOf describes a rollout; count says that all edges are known. place is by which the rollout places nodes.
func RolloutOf(place, name string, list []rollout.Version, edges []rollout.Edge, count bool) Rollout {
	out := Rollout{Name: name, Versions: []RolloutVersion{}}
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
				shown.Share = v.Plan.Steps[min(v.Begun, len(v.Plan.Steps))-1].Share
			}
		}
		if count && i == len(list)-1 {
			shown.Count = new(v.Count(place, edges))
		}
		if v == complete {
			shown.Behind = behind
		}
		out.Versions = append(out.Versions, shown)
	}
	for _, e := range edges {
		out.Edges = append(out.Edges, RolloutEdge{e.Node, e.Here, e.Version, e.Good, e.Refused, e.Why})
	}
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
