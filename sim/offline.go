package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/observe"
	"github.com/causeway-sync/causeway/sim/plan"
)

// answersOffline is the promise that is judged here.
const answersOffline = "an edge that was in sync answers every read"

// statusEvery is how often an edge is asked whether it is in sync.
const statusEvery = time.Second

// syncPoint changes whenever an edge may have learned something from other nodes, or lost something. A report that the
// edge is in sync binds it until then, however long it is cut off and whatever its own clients write.
// A new placement is such news: it may have the edge serve a space again of which it has an old copy. So is
// fetched history, whose messages may have large values.
type syncPoint struct{ starts, received, resets, maps, fetches int }

func (n *node) syncPoint() syncPoint {
	return syncPoint{n.starts, len(n.disk.holds.Received), len(n.w.history.Resets), len(n.maps.has), n.files.histories}
}

// wasInSync reports whether the edge is bound by a report that it is in sync.
func (n *node) wasInSync() bool { return n.files.inSync == n.syncPoint() && n.half.ahead == nil }

// reportsInSync reports whether the edge's status says that it is in sync, and has left no file at the core.
func (n *node) reportsInSync() bool {
	behind, waiting := n.half.loop.Availability.StoreLacksOps(), uint64(0)
	err := n.inspect(func(r session.Reader) error {
		for _, space := range n.w.spaces() {
			totals, err := replica.Count(r, space)
			if err != nil {
				return err
			}
			waiting += totals.Waiting
		}
		return nil
	})
	files := n.files.prefetch.Report()
	return err == nil && filesync.InSync(n.half.loop.AttachedTo() != "", behind, waiting, files) && files.LeftAtCore == 0
}

// watchStatus is an oracle. The link may be cut right after any report, so an edge that says that it is in sync must
// be able to read its sessions from its own disk. Only sessions of which the edge lacks some file can fail that.
func (n *node) watchStatus() {
	n.later(n.w.scale(statusEvery), n.watchStatus)
	if n.wasInSync() || !n.reportsInSync() {
		return
	}
	n.files.inSync = n.syncPoint()
	for _, t := range n.sessionsLackingFiles() {
		_, err := n.readValues(t)
		n.mustAnswer(t, err)
	}
}

// checkOfflineRead is an oracle for a client's read, which has ended with err: a cut-off edge that was in sync answers
// it, with all large values.
func (n *node) checkOfflineRead(c *plan.Call, err error) {
	if !n.wasInSync() || n.half.loop.AttachedTo() != "" || !n.configured(c.Space) {
		return
	}
	t, values := topic{c.Space, c.Session}, 0
	if err == nil {
		values, err = n.readValues(t)
	}
	n.mustAnswer(t, err)
	if values > 0 {
		n.w.facts["value_read_offline"]++
	}
}

// mustAnswer reports a failed read, unless the plan has damaged the edge's disk or has it leave history at the core.
func (n *node) mustAnswer(t topic, err error) {
	n.w.judged[answersOffline]++
	switch {
	case err == nil, observe.Gone(err) != "":
	case n.w.plan.History > 0 && errors.Is(err, session.ErrHistoryAway):
	case n.exceptDamage(err):
	default:
		n.w.problem(answersOffline, n.lane, "it has reported that it is in sync, and cannot read %s/%s without the core: %v", t.space, t.id, err)
	}
}

// sessionsLackingFiles lists the sessions in the edge's spaces that ever had a large value whose file the edge lacks.
func (n *node) sessionsLackingFiles() (list []topic) {
	for _, f := range n.w.values.files {
		if t := (topic{f.Space, f.Session}); n.carries(f.Space) && !n.holdsFile(f) && !slices.Contains(list, t) {
			list = append(list, t)
		}
	}
	return list
}

// readValues reads a session's context, conflicts and messages with their large values, from the node's disk alone. It
// returns how many large values it has read.
func (n *node) readValues(t topic) (count int, err error) {
	var shown []byte
	err = n.disk.mem.View(func(r session.Reader) error {
		r = n.half.ahead.Over(r)
		doc, err := views.View(r, t.space, t.id)
		if err != nil {
			return err
		}
		messages, _, err := views.Messages(r, t.space, t.id, session.Query{})
		if err == nil {
			shown, err = json.Marshal([]any{doc, messages})
		}
		return err
	})
	if err != nil {
		return 0, err
	}
	_, err = large.Expand(shown, func(ref large.Ref) ([]byte, error) {
		f := protocol.File{Space: t.space, Session: t.id, ID: ref.File}
		if !n.holdsFile(f) {
			return nil, fmt.Errorf("large value %.16s: %w", f.ID, refusal.ErrFileAway)
		}
		count++
		return n.readFile(f, int64(ref.At), ref.Size)
	})
	return count, err
}

// prefetching names an edge that is still fetching a large value which the core has. The run does not end before there
// is none, so an edge cannot keep the promise by never being in sync.
func (w *world) prefetching() string {
	for _, n := range w.healthy() {
		if n.files.prefetch == nil {
			continue
		}
		report := n.files.prefetch.Report()
		if report.Checking {
			return n.lane + " is checking which files it lacks"
		}
		for _, s := range report.Sessions {
			for _, id := range s.Files {
				f := protocol.File{Space: s.Space, Session: s.Session, ID: id}
				if n.link.up && n.link.server.holdsFile(f) {
					return fmt.Sprintf("%s has not fetched the large value %.16s of %s/%s", n.lane, id, s.Space, s.Session)
				}
			}
		}
	}
	return ""
}
