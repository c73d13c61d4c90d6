package sim

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/clients"
	"github.com/causeway-sync/causeway/sim/plan"
)

// rolloutName is the rollout of which people start new versions, see [Plan.Rollouts]. The checkers know nothing of it.
const rolloutName = rollout.Prefix + "prompt"

// rolloutEvery is how often nodes look at it.
const rolloutEvery = 2 * time.Second

// rollingOut is what is known of the rollout.
type rollingOut struct {
	most map[string]rollout.Version // all shares that were decided, joined, by version
	told map[string]rollout.Edge    // what edges reported last, by lane
}

// rollouts has people start versions at drawn nodes, applications at all edges use them, and the core spread them.
func (w *world) rollouts() {
	if w.plan.Rollouts == 0 {
		return
	}
	w.rolling = rollingOut{most: map[string]rollout.Version{}, told: map[string]rollout.Edge{}}
	rng := plan.Rand(w.seed, "rollouts")
	for i := range w.plan.Rollouts {
		n, at := w.nodes[rng.IntN(len(w.nodes))], time.Duration(rng.Int64N(int64(max(w.plan.Length, 1))))
		plan := rollout.Plan{Steps: []rollout.Step{{Share: 1 + rng.IntN(99), Hold: "4s"}, {Share: 100, Hold: "4s"}},
			Bad: rng.IntN(60), Heard: rng.IntN(100), Silent: rng.IntN(4) == 0}
		w.after(at, func() {
			if n.up && !n.gone {
				n.run(func() { n.startVersion(fmt.Sprint("prompt-", i), &plan) })
			}
		})
	}
	w.after(rolloutEvery, w.lookAtRollout)
}

func (n *node) startVersion(id string, plan *rollout.Plan) {
	metadata, err := json.Marshal(plan)
	if err != nil {
		n.w.problem("encoding", n.lane, "plan of a rollout: %v", err)
		return
	}
	open := session.Command{Space: "default", Session: rolloutName, Do: session.OpenSession{Order: session.Chat}}
	n.write(open, func(writes.Answer, error) { // it may be there already
		do := session.Append{Messages: []session.Draft{{ID: id, Role: "system", Content: clients.Quoted(id), Metadata: metadata}}}
		n.write(session.Command{Space: "default", Session: rolloutName, Do: do}, func(_ writes.Answer, err error) {
			if err == nil {
				n.w.facts["version_started"]++
			}
		})
	})
}

// lookAtRollout has each node do its part, until the faults are healed.
func (w *world) lookAtRollout() {
	if w.now >= w.plan.Length {
		return
	}
	for _, n := range w.nodes {
		if !n.up || n.gone || n.paused {
			continue
		}
		if n.core == nil {
			n.run(n.useVersion)
		} else if s := w.bus.streams[protocol.Partition("default", len(w.bus.streams))]; s.leaderFor(n) == n {
			n.run(n.spreadVersion)
		}
	}
	w.after(rolloutEvery, w.lookAtRollout)
}

// rolloutNow reads the versions as the node has them, and what it remembers.
func (n *node) rolloutNow() (list []rollout.Version, own rollout.Own, err error) {
	err = n.view(func(r session.Reader) error {
		if list, _, err = rollout.Load(r, "default", rolloutName); err != nil {
			return err
		}
		return rollout.Kept(r, func(_, _ string, kept rollout.Own) { own = kept })
	})
	return list, own, err
}

const placing = "default/" + rolloutName

// useVersion has the application of an edge use a version, and say what it thinks of it. An edge outside of its share
// never uses the newest one.
func (n *node) useVersion() {
	list, own, err := n.rolloutNow()
	if err != nil {
		return // nothing was started, as far as is known here, or a record is damaged
	}
	own.Review(list)
	v := rollout.Using(placing, n.name, list, own.Has)
	moved := own.Give(v)
	if v != nil {
		n.w.judged["only the share of a rollout has its newest version"]++
		most, place := n.w.rolling.most[v.ID], rollout.Place(placing, n.name)
		if v.ID == list[len(list)-1].ID && place >= most.Below && !slices.Contains(most.Also, place) {
			n.w.problem("only the share of a rollout has its newest version", n.lane, "%s uses %s", n.lane, v.ID)
		}
		if !own.Good && !own.Has(v.ID) {
			moved = own.Judge(v.ID, n.likes(v.ID), "worse") || moved
		}
		n.w.facts["version_used"]++
	}
	if moved {
		n.update(intake, func(tx session.Tx) error { return own.Keep(tx, "default", rolloutName) }, func(error) {})
	}
	if n.link.up {
		told := rollout.Edge{Node: n.name, Version: own.Version, Good: own.Good, Why: own.Why}
		if count := len(own.Refused); count > 0 {
			told.Refused = own.Refused[count-1]
		}
		n.w.rolling.told[n.lane] = told
	}
}

// likes draws what the application of an edge thinks of a version.
func (n *node) likes(id string) bool {
	h := fnv.New32a()
	fmt.Fprint(h, n.w.seed, n.name, id) // a hash never fails
	return h.Sum32()%5 > 0
}

// spreadVersion has the core decide.
func (n *node) spreadVersion() {
	list, _, err := n.rolloutNow()
	if err != nil {
		return
	}
	var edges []rollout.Edge
	for _, e := range n.w.nodes {
		if told, ok := n.w.rolling.told[e.lane]; ok {
			told.Here = e.up && e.link.up
			edges = append(edges, told)
		}
	}
	c := rollout.Next(placing, list, edges, time.Unix(0, 0).Add(n.w.now))
	if c == nil {
		return
	}
	most := n.w.rolling.most[c.ID]
	n.w.rolling.most[c.ID] = rollout.Version{Below: max(most.Below, c.Below), Also: append(most.Also, c.Also...)}
	if c.Back != "" {
		n.w.facts["version_back"]++
	}
	n.write(session.Command{Space: "default", Session: rolloutName, Do: session.PatchContext{Patch: c.Patch()}}, func(writes.Answer, error) {})
}

// judgeRollout is an oracle: when all agree, no edge uses a version that was taken back.
func (w *world) judgeRollout() {
	if w.plan.Rollouts == 0 {
		return
	}
	for _, n := range w.healthy() {
		if n.core != nil || n.member.revoked {
			continue
		}
		list, own, err := n.rolloutNow()
		if err != nil {
			continue
		}
		w.judged["nobody uses what was taken back"]++
		if v := rollout.Using(placing, n.name, list, own.Has); v != nil && v.Back != "" {
			w.problem("nobody uses what was taken back", n.lane, "%s uses %s", n.lane, v.ID)
		}
	}
}

// beside reports whether a session is none that the checkers know of.
func (w *world) beside(id string) bool {
	name, _ := session.NameOf(id)
	return id == session.CheckpointSession || name == mixedName && w.plan.Mixed > 0 ||
		name == clearedName && w.plan.Clears > 0 || name == rolloutName && w.plan.Rollouts > 0 ||
		name == toolsName && w.plan.ToolCalls > 0 || w.labelled(id)
}
