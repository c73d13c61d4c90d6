package sim

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/regionlink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// checkResidency is an oracle: no message names a pinned space to a node of a region in which the plan never places it.
func (w *world) checkResidency(from, to *node, data []byte) {
	if slices.ContainsFunc(w.plan.Place, func(p plan.Placement) bool { return p.Pin }) {
		w.judged["a pinned space stays in its regions"]++
	}
	for _, p := range w.plan.Place {
		name := strings.TrimSuffix(p.Pattern, "*")
		if !p.Pin || p.At > 0 || name == "" || !bytes.Contains(data, []byte(name)) {
			continue
		}
		if !slices.ContainsFunc(w.plan.Place, func(q plan.Placement) bool {
			return strings.HasPrefix(q.Pattern, name) && (!q.Pin || slices.Contains(q.Regions, to.who.Region))
		}) {
			w.problem("a pinned space stays in its regions", from.lane, "a message to %s of %s names %s", to.lane, to.who.Region, name)
		}
	}
}

// checkRemote is an oracle: two regions have stored an op that is acknowledged at level remote, with all that it depends on.
func (w *world) checkRemote(n *node, id int, op *session.Op) {
	w.facts["write_at_remote"]++
	w.ledger.NoteRemote(id)
	regions := 0
	for _, a := range w.areas {
		if a.has(op.Space, op.Deps.With(op.Dot)) {
			regions++
		}
	}
	w.judged["level remote means that two regions have it"]++
	if regions < 2 {
		w.problem("level remote means that two regions have it", n.lane, "%v of %s was acknowledged, and %d regions have it", op.Dot, op.Space, regions)
	}
}

// checkCausesAtCore is an oracle: one region has an op that an edge acknowledges at level core, with all that it depends on.
func (w *world) checkCausesAtCore(n *node, op *session.Op) {
	version := op.Deps.With(op.Dot)
	if w.placed == nil || n.core != nil || !own(n.name, op.Dot.Origin) ||
		slices.ContainsFunc(w.areas, func(a *area) bool { return a.has(op.Space, version) }) {
		return
	}
	for origin := range version.All() {
		if w.thawed[origin] && w.except(feedResumed, op.Space, op.Dot) {
			return
		}
	}
	w.problem("level core means that the quorum has it (I1)", n.lane, "no region has %v of %s with its causes", op.Dot, op.Space)
}

// has reports whether the stores of a region have all ops of a version between them, or may have had them before a fault.
func (a *area) has(space string, version vclock.Vector) bool {
	for origin, seq := range version.All() {
		if f := (protocol.Feed{Space: space, Origin: origin}); a.furthest(f) < seq && !a.exceptHarmedFeed(f) {
			return false
		}
	}
	return true
}

func (a *area) furthest(f protocol.Feed) (most vclock.Seq) {
	for _, c := range a.cores {
		most = max(most, a.w.headSeq(c, f))
	}
	return most
}

// handedOver reports whether a core node has deleted ops of a space that has moved, and all regions that serve the space
// have them. A receipt that the node sent before the deletion may still be on its way.
func (n *node) handedOver(r protocol.FeedSeq) bool {
	return n.deleted[r.Feed] && !slices.ContainsFunc(n.placed.Rule(r.Space).Regions, func(name string) bool {
		return n.w.areaOf(name).furthest(r.Feed) < r.Seq
	})
}

// exceptHarmedFeed reports whether the plan has destroyed or damaged ops of a feed in a store of the region, and counts that.
func (a *area) exceptHarmedFeed(f protocol.Feed) bool {
	return slices.ContainsFunc(a.cores, func(c *node) bool { return c.harmedFeed(f) }) && a.w.except(coreLostFeed, a.name, f)
}

// checkLag is an oracle: the lag that a node reports has at least the ops that no store of the other region has.
func (n *node) checkLag(shared []byte) {
	var m struct{ Report regionlink.Report }
	if err := json.Unmarshal(shared, &m); err != nil {
		n.w.problem("encoding", n.lane, "lag: %v", err)
	}
	for _, a := range n.w.areas {
		lag, told := m.Report.Lags[a.name]
		if !told || n.placed.Number != n.w.placed.Number || n.w.doomed(n.area) && len(n.w.signed) > len(n.w.maps.has) {
			continue
		}
		var lacks uint64
		for _, space := range n.w.spaces() {
			for _, h := range n.headsIn(space) {
				switch there := a.furthest(h.Feed); {
				case there >= h.Seq || !n.placed.Holds(a.name, space):
				case a.exceptHarmedFeed(h.Feed):
				case n.w.thawed[h.Origin]:
					n.w.except(feedResumed, a.name, h.Feed)
				default:
					lacks += uint64(h.Seq - there)
				}
			}
		}
		n.w.judged["the lag is never too small"]++
		if lacks > lag.Ops {
			n.w.problem("the lag is never too small", n.lane, "%s lacks %d ops, and %d are reported", a.name, lacks, lag.Ops)
		}
	}
}

func (n *node) headsIn(space string) (heads []protocol.FeedHead) {
	n.look(func(r session.Reader) (err error) {
		heads, err = replica.Heads(r, space)
		return err
	})
	return heads
}

// versionsElsewhere lists the sessions of which every store of another region that serves them has more than n.
func (w *world) versionsElsewhere(n *node, due []session.Over) (alive []topic) {
	for _, o := range due {
		for _, name := range n.placed.Partners(n.area.name, o.Space) {
			if !slices.ContainsFunc(w.areaOf(name).cores, func(c *node) (same bool) {
				same = true // if it cannot be read
				c.look(func(r session.Reader) error {
					v, err := session.Vector(r, o.Space, o.Session)
					same = o.Version.Includes(v)
					return err
				})
				return same
			}) {
				alive = append(alive, topic{o.Space, o.Session})
			}
		}
	}
	return alive
}

// checkForgettable is an oracle: no session is forgotten that had gone on in another region.
func (n *node) checkForgettable(picked []session.Over, alive []topic) {
	for _, o := range picked {
		n.w.judged["no live session is forgotten"]++
		if slices.Contains(alive, topic{o.Space, o.Session}) {
			n.w.problem("no live session is forgotten", n.lane, "%s of %s has gone on in another region", o.Session, o.Space)
		}
	}
}

// unsettled says what is still to happen between the regions: a placement, the return of an edge, or the deletion of every
// record that names a space which has moved.
func (w *world) unsettled() (why string) {
	if len(w.placing) > 0 {
		return "a placement is not finished"
	}
	for _, n := range w.healthy() {
		if n.placed != nil && !slices.Equal(n.maps.Latest(), w.maps.Latest()) {
			return n.lane + " lacks the newest placement"
		}
		if n.placed != nil && n.core == nil {
			if usual, _ := n.placed.Usual(n.who.Region, namedSpaces(&n.plan)); usual != n.area.name {
				return n.lane + " has not returned to " + usual
			}
			continue
		}
		for _, space := range w.spaces() {
			if n.placed.Holds(n.area.name, space) {
				continue
			}
			n.eachRecord("", func(key, _ []byte) {
				if string(key) == "q/\x00\x01"+space { // the note for the compaction, which is not simulated
					return
				}
				if bytes.Contains(append(slices.Clip(key), 0), append([]byte(space), 0)) {
					why = fmt.Sprintf("%s has %q, of a space that is not placed there", n.lane, key)
				}
			})
		}
	}
	return why
}
