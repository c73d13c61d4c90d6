package arbiter

import (
	"slices"
	"time"
)

// The node that releases a lock is the first to find it free, so it would win every race for it. Nodes whose clients keep
// trying for a lock therefore say so, and get the lock in that order. Turns only refuse a reservation, and never grant one.

const (
	// turnTime is how long a node keeps its place without a word, and how long it has to take a lock that is free. It is
	// shorter than the wait of a command whose reservation is refused.
	turnTime = uint64(1500 * time.Millisecond / time.Millisecond)
	// maxWaiting keeps the slot small. Further nodes get a place when one becomes free.
	maxWaiting = 16
)

// lockTurns is the queue in a lock's slot. Times are in milliseconds since 1970, by the core's clock.
type lockTurns struct {
	Waiting [maxWaiting]waitingNode `json:"waiting,omitzero"` // the first has the turn; zero values fill the rest
	// Ends is when the first node loses its turn; 0 until another node has found the lock free. Without it, a node that
	// never hears of the release would keep all others out.
	Ends uint64 `json:"ends,omitempty"`
}

type waitingNode struct {
	Node  string `json:"node,omitempty"`
	Until uint64 `json:"until,omitempty"`
}

// at returns the queue without the nodes whose time is over.
func (t lockTurns) at(now uint64) lockTurns {
	first := t.Waiting[0]
	missed := t.Ends != 0 && now >= t.Ends
	t = t.without(func(w waitingNode) bool { return now >= w.Until || missed && w == first })
	if t.Waiting[0] != first {
		t.Ends = 0
	}
	return t
}

func (t lockTurns) without(leaves func(waitingNode) bool) lockTurns {
	_ = slices.DeleteFunc(t.Waiting[:], leaves) // moves the others to the front, and zeroes the rest
	return t
}

// allows reports whether a node has the turn, or no node waits.
func (t lockTurns) allows(node string) bool {
	return t.Waiting[0].Node == "" || t.Waiting[0].Node == node
}

// afterGrant returns the queue once a node has had its turn.
func (t lockTurns) afterGrant(node string) lockTurns {
	t.Ends = 0
	return t.without(func(w waitingNode) bool { return w.Node == node })
}

// with gives a node the last place, or lets it keep its place. free says that only the turns keep the lock from that node.
func (t lockTurns) with(node string, free bool, now uint64) lockTurns {
	place := slices.IndexFunc(t.Waiting[:], func(w waitingNode) bool { return w.Node == node || w.Node == "" })
	if place >= 0 && t.Waiting[place].Until < now+turnTime*2/3 { // most words change nothing, and so cost no write
		t.Waiting[place] = waitingNode{node, now + turnTime}
	}
	if free && t.Ends == 0 && !t.allows(node) {
		t.Ends = now + turnTime
	}
	return t
}
