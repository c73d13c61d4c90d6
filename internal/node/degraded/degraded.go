package degraded

import (
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
)

// problems are the named degraded modes in force. The zero value has none.
type problems struct {
	mu   sync.Mutex
	list []service.Degradation
}

// set puts a mode in force or updates its detail; it keeps the first time. It
// reports whether the mode is new.
func (p *problems) set(name, detail string, at time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range p.list {
		if p.list[i].Name == name {
			p.list[i].Detail = detail
			return false
		}
	}
	p.list = append(p.list, service.Degradation{Name: name, Since: at.UTC(), Detail: detail})
	return true
}

// clear takes a mode out of force. It reports whether it was.
func (p *problems) clear(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := len(p.list)
	p.list = slices.DeleteFunc(p.list, func(d service.Degradation) bool { return d.Name == name })
	return len(p.list) < before
}

// all returns the modes in force, oldest first.
func (p *problems) all() []service.Degradation {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]service.Degradation{}, p.list...)
}

// Degrade puts a degraded mode in force; name is stable, detail is for people.
func (n *Node) Degrade(name, detail string) { n.problems.set(name, detail, n.wall()) }

// Recover takes a degraded mode out of force.
func (n *Node) Recover(name string) { n.problems.clear(name) }
