package rollout

import (
	"errors"
	"fmt"
	"time"
)

// Bounds of a plan.
const (
	MaxSteps = 32
	MaxHold  = 30 * 24 * time.Hour
)

// Plan says how a version spreads over the edges.
type Plan struct {
	Steps []Step `json:"steps" doc:"to ever larger shares of the edges; the last one is to all"`
	Bad   int    `json:"bad" doc:"percent of the edges in the share that may refuse the version; with more it goes back everywhere"`
	Heard int    `json:"heard" doc:"percent of the edges in the share, attached or not, that must have said that it is good, before the next step"`
	// Silent is for applications that say nothing of their health: time alone counts then.
	Silent bool `json:"silent,omitempty" doc:"applications do not say whether the version is good: only time counts"`
	// Learn has what edges learn from a complete version become the next one.
	Learn *Learn `json:"learn,omitempty" doc:"edges train the version, and the mean of their updates is the next one; ends when that is taken back"`
}

// Learn says when enough edges have sent what they learned.
type Learn struct {
	Updates int    `json:"updates" doc:"edges whose updates are enough"`
	Within  string `json:"within" doc:"after this time fewer are enough, like 24h"`
}

// MaxUpdates bounds the updates of a round.
const MaxUpdates = 1000

// Due reports whether the round that began with a version is over.
func (l *Learn) Due(updates int, began, now time.Time) bool {
	within, _ := time.ParseDuration(l.Within) // Check has checked it
	return updates >= l.Updates || updates > 0 && !now.Before(began.Add(within))
}

// Step is a share of the edges, and how long it stays.
type Step struct {
	Share int    `json:"share" doc:"percent of the edges"`
	Hold  string `json:"hold" doc:"until the next step, and how long an application may take to say that the version is good; like 10m"`
}

// share returns the percentage of a step, counted from 1. The step behind the last has 100, and step 0 has none.
func (p Plan) share(step int) int {
	if step == 0 {
		return 0
	}
	return p.Steps[min(step, len(p.Steps))-1].Share
}

// DefaultPlan is for who says nothing: a tenth of the edges, half of them, all.
func DefaultPlan() Plan {
	return Plan{Steps: []Step{{10, "10m"}, {50, "30m"}, {100, "30m"}},
		Bad: 2, Heard: 80}
}

// ErrPlan is wrapped by every error of [Plan.Check].
var ErrPlan = errors.New("no plan of a rollout")

// Check says what is wrong with a plan.
func (p Plan) Check() error {
	switch {
	case len(p.Steps) == 0 || len(p.Steps) > MaxSteps:
		return fmt.Errorf("%w: want 1 to %d steps, got %d", ErrPlan, MaxSteps, len(p.Steps))
	case p.Bad < 0 || p.Bad > 100:
		return fmt.Errorf("%w: bad is %d, want 0 to 100 percent", ErrPlan, p.Bad)
	case p.Heard < 0 || p.Heard > 100:
		return fmt.Errorf("%w: heard is %d, want 0 to 100 percent", ErrPlan, p.Heard)
	}
	share := 0
	for i, s := range p.Steps {
		if s.Share <= share || s.Share > 100 {
			return fmt.Errorf("%w: step %d is to %d %%, want more than %d and at most 100", ErrPlan, i+1, s.Share, share)
		}
		if hold, err := time.ParseDuration(s.Hold); err != nil || hold <= 0 || hold > MaxHold {
			return fmt.Errorf("%w: step %d holds for %.40q, want a duration like 10m, at most %v", ErrPlan, i+1, s.Hold, MaxHold)
		}
		share = s.Share
	}
	if l := p.Learn; l != nil {
		within, err := time.ParseDuration(l.Within)
		if l.Updates < 1 || l.Updates > MaxUpdates || err != nil || within <= 0 || within > MaxHold {
			return fmt.Errorf("%w: learn is %+v, want 1 to %d updates within a duration like 24h", ErrPlan, *l, MaxUpdates)
		}
	}
	if share != 100 {
		return fmt.Errorf("%w: the last step is to %d %%, want 100", ErrPlan, share)
	}
	return nil
}
