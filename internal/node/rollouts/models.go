package rollouts

import (
	"context"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/protocol"
)

// This file has what the node needs to follow the rollout [rollout.Models] itself. Unlike an application, it tries a
// version before it uses it, and that can take as long as a model server is away.

// modelsOf names the first session of the rollout. What has worked is kept there, also after the name was used again.
func modelsOf(space string) topic { return topic{space, rollout.Prefix + rollout.Models} }

// entry returns what is remembered of a rollout. It needs r.mu.
func (r *Manager) entry(at topic) *rolloutUse {
	if r.used[at] == nil {
		r.used[at] = new(rolloutUse)
	}
	return r.used[at]
}

// Expect has the core told that this node uses a rollout that has no version yet. The core can then choose the first
// version's share among all edges.
func (r *Manager) Expect(space, id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ask(r.entry(topic{space, id}))
}

// FollowModels notes that the node follows the rollout in a space, and returns the versions that have worked.
func (r *Manager) FollowModels(space string) rollout.Worked {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.modelSpace = space
	return r.entry(modelsOf(space)).own.Worked
}

// KeepWorked writes down which versions have worked, and has the core told.
func (r *Manager) KeepWorked(ctx context.Context, space string, w rollout.Worked) error {
	r.mu.Lock()
	r.entry(modelsOf(space)).own.Worked = w
	r.mu.Unlock()
	return r.keep(ctx, modelsOf(space))
}

// Standing returns the versions that [Manager.UseVersion] read last, and whether the node has refused one of them.
func (r *Manager) Standing(space, id, version string) (list []rollout.Version, refused bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	use := r.entry(topic{space, id})
	return use.list, use.own.Has(version)
}

// TellWait has the core told why a version is not in force yet. why is empty if none waits.
func (r *Manager) TellWait(why string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	why = shorten(why)
	if why != r.modelWait {
		r.modelWait = why
		r.moved.Ring()
	}
}

// inForce corrects a report: it names the version that clients get, not one that waits for its trial. A report has
// room for one reason, and a refusal of the newest version comes first. It needs r.mu.
func (r *Manager) inForce(told protocol.RolloutUse, newestRefused bool) protocol.RolloutUse {
	told.Version = r.used[modelsOf(told.Space)].own.Worked.InForce().ID
	told.Good = told.Version != ""
	if r.modelWait != "" && !newestRefused {
		told.Why, told.Refused = r.modelWait, ""
	}
	return told
}
