package rollout

import (
	"slices"
	"time"
)

// maxJudged is how many refused versions a node remembers, and how many approved ones.
const maxJudged = 16

// Own is what a node remembers of a rollout that its applications use.
type Own struct {
	Version string `json:"version,omitempty"` // that they got last
	Good    bool   `json:"good,omitempty"`    // they said so of it
	// Waited is for how long the node has run since they got it. No clock that is set counts, nor the time while the node was off.
	Waited  time.Duration `json:"waited,omitempty"`
	Refused []string      `json:"refused,omitempty"` // versions, the last one at the end
	Why     string        `json:"why,omitempty"`     // it was refused
	// Approved lists the versions that an application called good, the latest at the end. The node can return to them
	// without a new approval. It is nil in what earlier releases stored: see [Own.Review].
	Approved []string `json:"approved,omitzero"`
	// Idle is for how long the node has run since an application asked for the version or judged it, up to [LongAbsence].
	Idle time.Duration `json:"idle,omitempty"`
	// Worked is only for the rollout [Models].
	Worked Worked `json:"worked,omitempty"`
}

// Review brings the approvals in line with the versions of the rollout. It is called before [Own.Give], and reports
// whether it changed anything.
//
// Earlier releases remembered only the approval of the version in use. For what they stored, the older versions that
// came to all edges count as approved unless the node refused them.
func (o *Own) Review(list []Version) bool {
	approved := append([]string{}, o.Approved...)
	if o.Approved == nil && o.Version != "" {
		inUse := slices.IndexFunc(list, func(v Version) bool { return v.ID == o.Version })
		for i := range min(inUse+1, len(list)-1) {
			if v := &list[i]; v.Everywhere() && !o.Has(v.ID) {
				approved = with(approved, v.ID)
			}
		}
		o.Good = o.Good || slices.Contains(approved, o.Version)
		if o.Good {
			approved = with(approved, o.Version)
		}
	}
	// No node returns to a version that did not come to all edges, so its approval must not crowd out the others.
	// The last step of the version before the newest may still be on its way here.
	for i := range len(list) - 2 {
		if !list[i].Everywhere() {
			approved = without(approved, list[i].ID)
		}
	}
	changed := o.Approved == nil || !slices.Equal(approved, o.Approved)
	o.Approved = approved
	return changed
}

// without gives a copy of ids that lacks id. Copies of an [Own] share their lists, so none is changed in place.
func without(ids []string, id string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(other string) bool { return other == id })
}

// with gives a copy of ids that ends in id, and has no more than the last maxJudged.
func with(ids []string, id string) []string {
	ids = append(without(ids, id), id)
	return ids[max(len(ids)-maxJudged, 0):]
}

// Give notes which version applications get. It reports whether that is another one than before.
func (o *Own) Give(v *Version) bool {
	id := ""
	if v != nil {
		id = v.ID
	}
	if id == o.Version {
		return false
	}
	o.Version, o.Good, o.Waited = id, slices.Contains(o.Approved, id), 0
	return true
}

// InUse reports whether the node counts as one that uses the rollout.
func (o *Own) InUse() bool { return o.Idle < LongAbsence }

// Has reports whether a version was refused.
func (o *Own) Has(id string) bool { return slices.Contains(o.Refused, id) }

// Judge notes what an application says of the version that it got; the last word counts. What is said of another version comes too
// late.
func (o *Own) Judge(id string, good bool, why string) bool {
	if id != o.Version {
		return false
	}
	o.Good = good
	if !good {
		o.Refused, o.Approved, o.Why = with(o.Refused, id), without(o.Approved, id), why
		return true
	}
	o.Refused = without(o.Refused, id)
	if o.Approved != nil { // else Review has yet to run, and takes it from Good
		o.Approved = with(o.Approved, id)
	}
	return true
}

// Overdue reports whether nothing was said of a version for as long as its step holds. It is then refused.
func (o *Own) Overdue(v *Version) bool {
	return v != nil && v.ID == o.Version && !o.Good && !o.Has(v.ID) && !v.Plan.Silent && o.Waited >= v.hold()
}
