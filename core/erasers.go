package core

import (
	"maps"
	"sync"
)

// An edge can invent the names of authors, so only maxErasers nodes get a count of their own. Further nodes share the
// count of otherErasers.
const (
	maxErasers   = 4096
	otherErasers = "(others)"
)

// erasers counts the sessions that each other node has erased since this node started. The zero value is ready for use.
type erasers struct {
	mu     sync.Mutex
	byNode map[string]uint64
}

func (e *erasers) add(node string, sessions int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.byNode == nil {
		e.byNode = make(map[string]uint64)
	}
	if _, known := e.byNode[node]; !known && len(e.byNode) >= maxErasers {
		node = otherErasers
	}
	e.byNode[node] += uint64(sessions)
}

func (e *erasers) counts() map[string]uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	return maps.Clone(e.byNode)
}
