package rollouts

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
)

// fleetNode carries only the space fleet.
type fleetNode struct{ Node }

func (fleetNode) Carried(space string) error {
	if space != "fleet" {
		return refusal.ErrNoSpace
	}
	return nil
}

// A node reports the rollouts of its last run until nobody has asked for a week, or it has given the space up.
func TestInUse(t *testing.T) {
	t.Parallel()
	r := &Manager{node: fleetNode{}, moved: lifecycle.NewBell(), used: map[topic]*rolloutUse{
		{"fleet", "rollout:prompt"}: {own: rollout.Own{Version: "v1", Good: true}},
		{"left", "rollout:prompt"}:  {own: rollout.Own{Version: "v1", Good: true}},
	}}
	want := []service.RolloutUse{{Space: "fleet", Session: "rollout:prompt", Version: "v1", Good: true}}
	r.overdue(rollout.LongAbsence - time.Second)
	if got := r.InUse(); !slices.Equal(got, want) {
		t.Errorf("within a week: %v, want %v", got, want)
	}
	r.overdue(time.Second)
	if got := r.InUse(); len(got) > 0 {
		t.Errorf("after a week: %v, want none", got)
	}
	r.Expect("fleet", "rollout:prompt")
	if got := r.InUse(); !slices.Equal(got, want) {
		t.Errorf("after a new request: %v, want %v", got, want)
	}
}

func TestEdgesOfARollout(t *testing.T) {
	t.Parallel()
	at := topic{"fleet", "rollout:prompt"}
	use := service.RolloutUse{Space: at.space, Session: at.session, Version: "v1", Good: true}
	reads := func(space string) bool { return space == "fleet" }
	all := []service.RolloutReport{
		{Node: "d-unheard", MayUse: reads}, {Node: "a-asleep", Uses: []service.RolloutUse{use}},
		{Node: "b-restored", Uses: []service.RolloutUse{use}, MayUse: reads}, {Node: "other", Here: true},
		{Node: "gone", Gone: true, MayUse: reads}, {Node: "stranger", MayUse: func(string) bool { return false }},
	}
	want := []rollout.Edge{{Node: "a-asleep", Version: "v1", Good: true}, {Node: "b-restored", Version: "v1", Good: true}, {Node: "d-unheard", Unheard: true}}
	got := fleetOf(all).edges(at)
	if others := countOthers(all, got); !slices.Equal(got, want) || others != 1 {
		t.Errorf("%+v and %d others, want %+v and one", got, others, want)
	}
}
