package delivery

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// The states of an [Arrival].
const (
	Stored  = "stored"  // the edge has confirmed all ops
	NotYet  = "not_yet" // the edge is attached, or has left before the ops were sent
	Unknown = "unknown" // the edge has left while the ops were on their way, or no core node remembers
)

// Arrival is what one core node knows about some ops at one edge.
type Arrival struct {
	Edge   string        `json:"edge"`
	State  string        `json:"state"`
	Silent time.Duration `json:"silent,omitempty"` // since the edge last spoke to that core node; zero while it is attached
}

// Arrivals says for each edge that has taken a space from this node whether it has the ops of a version.
func (d *Delivery) Arrivals(space string, version vclock.Vector) (list []Arrival, _ error) {
	now := d.host.Now()
	err := d.host.View(func(r session.Reader) error {
		baselines := map[session.CheckpointID]vclock.Vector{{}: {}}
		for _, h := range d.machine.Holdings(space) {
			baseline, read := baselines[h.Baseline]
			if !read {
				var err error
				if baseline, err = (session.Version{Checkpoint: h.Baseline}).Vector(r, space); err != nil {
					return err
				}
				baselines[h.Baseline] = baseline
			}
			a := Arrival{Edge: h.Node, State: judgeHolding(&h, baseline, version)}
			if !h.Attached {
				a.Silent = max(time.Duration(now-h.Heard), 1)
			}
			list = append(list, a)
		}
		return nil
	})
	return list, err
}

func judgeHolding(h *protocol.Holding, baseline, version vclock.Vector) string {
	state := Stored
	for origin, seq := range version.All() {
		confirmed := h.Confirmed.At(origin)
		if confirmed == 0 {
			confirmed = baseline.At(origin)
		}
		switch {
		case origin == h.Origin:
		case confirmed == protocol.MaxSeq: // the edge has another branch of this feed
			state = Unknown
		case confirmed >= seq:
		case h.Attached || h.Sent.At(origin) < seq:
			return NotYet
		default:
			state = Unknown
		}
	}
	return state
}

// contactSlack is how much later than its last word an edge's last contact may be dated, because the core notices a silence late.
const contactSlack = 5 * time.Second

// IsCurrent reports whether an arrival is from the edge's last contact with the cluster. silent is the time since that contact,
// which may have been with a node that has restarted since.
func (a Arrival) IsCurrent(silent time.Duration) bool { return a.Silent <= silent+contactSlack }

// StateAt combines what the core nodes know about one edge. Only the node that has heard the edge last is up to date.
// silent is as for [Arrival.IsCurrent].
func StateAt(known []Arrival, silent time.Duration) string {
	if len(known) == 0 {
		return Unknown
	}
	latest := known[0]
	for _, a := range known {
		if a.Silent < latest.Silent {
			latest = a
		}
	}
	if latest.State == NotYet && !latest.IsCurrent(silent) {
		return Unknown
	}
	return latest.State
}
