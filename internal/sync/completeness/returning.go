package completeness

import (
	"maps"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// How long a restored core node expects edges.
const (
	// EdgesWait is the longest pause of an edge between two tries to connect (10 s), and the time that a try may take
	// (5 s). An edge that has failed over asks its usual region more often than that.
	EdgesWait = 15 * time.Second
	// EdgesWaitMax ends the wait although further edges keep coming.
	EdgesWaitMax = 5 * time.Minute
)

// Returning decides how long a restored core node waits for its edges. If the whole core was restored, only the edges have
// the later erasures. A large fleet takes longer than EdgesWait to attach, so the wait lasts while further edges come.
// The zero value is ready.
type Returning struct {
	opened  bool
	from    protocol.Instant            // when edges could first attach
	last    protocol.Instant            // the same, or when an edge last came for the first time
	absent  map[string]bool             // known edges that have not listed all that they hold
	came    map[string]bool             // edges that have
	listing map[string]protocol.Instant // edges that have begun to, and until when their next part is expected
}

// Opened reports whether edges can attach.
func (r *Returning) Opened() bool { return r.opened }

// Look says whether edges can attach by now. known lists the edges. That is dear in a large fleet, so Look calls it only the
// first time, and when the node opens.
func (r *Returning) Look(at protocol.Instant, open bool, known func() []string) {
	opens := open && !r.opened
	if opens {
		r.opened, r.from, r.last = true, at, at
	}
	if !opens && r.absent != nil {
		return
	}
	r.absent = map[string]bool{}
	for _, name := range known() {
		if !r.came[name] {
			r.absent[name] = true
		}
	}
}

// Over reports whether the wait for further edges has ended.
func (r *Returning) Over(at protocol.Instant) bool {
	return r.opened && at >= min(r.last.Later(EdgesWait), r.from.Later(EdgesWaitMax))
}

// Hear takes a part of an edge's list. ready says that the node has read the part, and did not refuse it. Hear reports
// whether the node has to wait for the ops that the part shows. After the wait only a list that was begun counts, or a
// busy fleet would keep the node waiting.
func (r *Returning) Hear(at protocol.Instant, edge string, part protocol.Part, ready bool) (counts bool) {
	_, begun := r.listing[edge]
	if r.Over(at) && (!begun || part.N <= 1 && at >= r.from.Later(EdgesWaitMax)) {
		return false
	}
	if r.listing == nil {
		r.listing, r.came = map[string]protocol.Instant{}, map[string]bool{}
	}
	switch {
	case !ready: // the edge asks again, perhaps another core node
		r.listing[edge] = at.Later(EdgesWait)
	case !part.Last():
		r.listing[edge] = at.Later(protocol.PartPatience)
	default:
		r.arrive(at, edge)
	}
	return true
}

func (r *Returning) arrive(at protocol.Instant, edge string) {
	if !r.came[edge] && !r.Over(at) {
		r.last = at
	}
	r.came[edge] = true
	delete(r.absent, edge)
	delete(r.listing, edge)
}

// Expects reports whether a known edge may still come, or an edge is in the middle of its list.
func (r *Returning) Expects(at protocol.Instant) bool {
	maps.DeleteFunc(r.listing, func(_ string, until protocol.Instant) bool { return at >= until })
	return len(r.listing) > 0 || len(r.absent) > 0 && !r.Over(at)
}
