package sweep

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Obstacle is what keeps an expired session although its grace is over.
type Obstacle uint8

// The obstacles, in the order in which the sweep looks for them.
const (
	NoObstacle    Obstacle = iota
	FeedBehind             // a change feed has not delivered the session
	WritesAwaited          // see [FreeingRule.MayFree]
	RegionAwaited          // another region has not agreed, or is to forget the session
	StreamsUnread          // see [Host.Level]
	LabelAwaited           // see [session.AwaitedRelabel]
)

// DeletionWait counts the expired sessions of a space that one obstacle keeps.
type DeletionWait struct {
	Space    string
	For      Obstacle
	Sessions int
	// Ago is the least argument of [FreeingRule.MayFree] among those sessions, so it shows all edges that hold one of them up.
	Ago time.Duration
}

// deletionWaits collects the waits of one round of [Sweep.forgetUnneeded].
type deletionWaits map[spaceObstacle]DeletionWait

type spaceObstacle struct {
	space    string
	obstacle Obstacle
}

func (w deletionWaits) note(space string, obstacle Obstacle, ago time.Duration) {
	at := spaceObstacle{space, obstacle}
	wait, known := w[at]
	if !known {
		wait = DeletionWait{Space: space, For: obstacle, Ago: ago}
	}
	wait.Sessions++
	wait.Ago = min(wait.Ago, ago)
	w[at] = wait
}

// sorted lists the waits, those with the most sessions first.
func (w deletionWaits) sorted() []DeletionWait {
	return slices.SortedFunc(maps.Values(w), func(a, b DeletionWait) int {
		return cmp.Or(cmp.Compare(b.Sessions, a.Sessions), cmp.Compare(a.Space, b.Space), cmp.Compare(a.For, b.For))
	})
}
