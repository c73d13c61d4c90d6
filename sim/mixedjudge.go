package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/vclock"
)

// mixedLog is what a node's ops say of the mixed session.
type mixedLog struct {
	applied  map[*ledger.Write]bool // the writes of the ops
	keys     map[string]bool        // of those ops
	standIns map[vclock.Dot]bool    // the ops that were given up
	stored   []string               // the markers in the ops
}

func (n *node) mixedLog() *mixedLog {
	l := &mixedLog{applied: map[*ledger.Write]bool{}, keys: map[string]bool{}, standIns: map[vclock.Dot]bool{}}
	n.eachOp("default", func(op *session.Op, rec *session.Record) {
		if op.StandsIn() {
			l.standIns[op.Dot] = true
		} else if op.Session == mixedName && rec.Slot != 0 {
			l.applied[n.w.ledger.WriteOf(hashOf(rec))], l.keys[op.ClientKey()] = true, true
			l.stored = append(l.stored, mixedMarker.FindAllString(string(rec.Bytes), -1)...)
		}
	})
	return l
}

func (l *mixedLog) has(write *ledger.Write) bool { return write != nil && l.applied[write] }

// judgeMixed is an oracle: a marker that no request has removed is shown, and one that was removed is neither shown nor in an op.
// It goes by the requests whose ops a node has, since other checks judge which ops may be lost.
func (w *world) judgeMixed() {
	excused := map[string]*ledger.Excuse{} // by request and marker, so that each counts once however many nodes there are
	for _, n := range w.healthy() {
		if w.plan.Mixed == 0 || !n.configured("default") {
			continue
		}
		v, err := storeread.Value(n.shownWhole, readMixed)
		if err != nil && !errors.Is(err, session.ErrNoSession) {
			w.problem(removesWhatItSaw, n.lane, "%v", err)
		}
		if errors.Is(err, session.ErrNoSession) && w.erases["default/"+mixedName] {
			continue // retention has forgotten the session after its expiry
		}
		log, shown, touched := n.mixedLog(), markersIn(&v), map[string]bool{}
		for _, q := range w.mixing {
			for _, try := range q.tries {
				for _, marker := range try.discarded {
					touched[marker] = true
				}
				for _, marker := range try.removed {
					touched[marker] = true
					if !slices.ContainsFunc(w.ledger.AnsweredWith(try.ledger), log.has) {
						continue
					}
					w.judged[removesWhatItSaw]++
					if !slices.Contains(shown, marker) && (q.staysPut || !slices.Contains(log.stored, marker)) {
						continue
					}
					if why := w.mayOutlive(marker, try, log); why != nil {
						excused[q.key+marker] = why
						continue
					}
					w.problem(removesWhatItSaw, n.lane, "%s has removed %s, which %s still has (shown: %v)", q.key, marker, n.lane, slices.Contains(shown, marker))
				}
			}
		}
		for _, q := range w.mixing {
			if q.marker == "" || touched[q.marker] || !log.keys[fmt.Sprint(q.key, "/", len(q.cmds)-1)] {
				continue
			}
			w.judged[removesWhatItSaw]++
			switch {
			case slices.Contains(shown, q.marker):
			case log.standIns[q.carrier]: // a request has several ops with one key, and damage can take a single one
				excused[q.marker] = &ledger.GivenUp
			default:
				w.problem(removesWhatItSaw, n.lane, "nobody has removed %s, and %s does not show it", q.marker, n.lane)
			}
		}
	}
	for _, why := range excused {
		w.excusedInRun[why.Name]++
		w.excused[why.Name]++
	}
}

// requestOf returns the key of the request that has written a marker.
func requestOf(marker string) string { return "mix" + strings.Trim(marker, "markz") }

// mayOutlive returns the reason for which a node may still have a marker that a try has removed, or nil.
func (w *world) mayOutlive(marker string, removal mixedTry, log *mixedLog) *ledger.Excuse {
	for _, write := range w.ledger.AnsweredWith(removal.ledger) {
		if why := w.lossOf(write, log); why != nil { // a part of the removal is lost
			return why
		}
	}
	key := requestOf(marker)
	for _, try := range w.mixing[slices.IndexFunc(w.mixing, func(q *mixedRequest) bool { return q.key == key })].tries {
		if slices.ContainsFunc(try.ops, func(op session.Op) bool { return w.changesLost(&op, log) }) {
			return &ledger.FollowsGivenUp
		}
	}
	return nil
}

// lossOf returns the reason for which a node lacks a write to the mixed session. It returns nil if the node has the write, or
// if the plan does not explain the loss.
func (w *world) lossOf(write *ledger.Write, log *mixedLog) *ledger.Excuse {
	switch {
	case log.has(write) || write == nil:
		return nil
	case write.Excuse != nil:
		return write.Excuse
	case write.Latest(w.remaining(w.ledger.Disputed())) == nil:
		return &ledger.DiskLost
	}
	return nil
}

// changesLost reports whether op belongs to something that the removal cannot find any more: a message or a claim that is lost.
func (w *world) changesLost(op *session.Op, log *mixedLog) bool {
	edit, _ := op.Body.(session.Edit)
	complete, completes := op.Body.(session.Complete)
	message := edit.Message
	for _, claimed := range w.ledger.OpsAt(op.Space, complete.Claim) {
		if claim, ok := claimed.Body.(session.Claim); ok {
			message = session.CallerOf(claim.Key)
		}
	}
	return slices.ContainsFunc(w.lostIn(topic{op.Space, op.Session}), func(write *ledger.Write) bool {
		lost := &write.Ops[0].Op
		return !log.has(write) && (message != "" && session.MessageID(lost) == message || completes && lost.Dot == complete.Claim)
	})
}
