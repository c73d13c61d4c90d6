package edge

import (
	"slices"
	"strings"
	"sync"
)

// awayList is the core's latest [protocol.NodeReport.Away].
type awayList struct {
	mu    sync.Mutex // guards what follows
	names []string
	hash  uint64
}

func (a *awayList) set(list string, hash uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.names, a.hash = strings.Split(list, ","), hash
}

func (a *awayList) get() (names []string, hash uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.names, a.hash
}

// IsAway implements [node.Role]. An edge that is cut off itself does not know.
func (l *coreLink) IsAway(edge string) bool {
	names, _ := l.away.get()
	return edge != l.cfg.Node && slices.Contains(names, edge) && l.attachedTo() != ""
}
