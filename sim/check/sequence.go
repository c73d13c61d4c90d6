package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// sequence checks the order of messages: what an author had seen stands before
// what it wrote, in every view, and a reply behind what it replies to.
// The author is the node, and also the client if it sent what it had seen. Of a
// message that several nodes put, only what all of them had seen counts.
type sequence struct {
	s        *session
	authored [][]int32 // by process: messages written there and nowhere else, by how much was known then
	retried  []int32   // messages that several nodes may have put
	clients  [][]step  // by client: what it saw and wrote, in order
	pos      []int32   // by write: place in the view from 1; 0 if it is not there
	place    []int32   // by number of the id: the same
	verified [][]int32 // places in views that were found in order
}

// maxVerified bounds the views that others are compared with.
const maxVerified = 4

// judgeOrders looks at every view with messages, the longest first: most others
// are parts of them.
func (s *session) judgeOrders(j *judge) {
	var list []*view
	for _, v := range s.views {
		if len(v.messages) > 1 {
			list = append(list, v)
		}
	}
	if len(list) == 0 {
		return
	}
	slices.SortStableFunc(list, func(a, b *view) int {
		if a.isFinal() != b.isFinal() { // more is demanded of a final view, so no other view may vouch for one
			return cmp.Compare(b.end, a.end)
		}
		return cmp.Compare(len(b.messages), len(a.messages))
	})
	q := &sequence{s: s, authored: s.authored(), retried: s.retriedElsewhere(), clients: s.clientSteps(),
		pos: make([]int32, len(s.writes)), place: make([]int32, len(s.numbers))}
	for _, v := range list {
		q.judge(j, v)
	}
}

// authored gives, by process, the appends that were made there and nowhere else,
// by how much the process knew then.
func (s *session) authored() [][]int32 {
	lists := make([][]int32, len(s.processes))
	for w := range s.writes {
		r := s.writes[w].req
		if r.do == Append && r.possible && len(r.places) == 1 && r.places[0].process >= 0 {
			p := r.places[0].process
			lists[p] = append(lists[p], int32(w))
		}
	}
	for _, list := range lists {
		slices.SortStableFunc(list, func(a, b int32) int {
			return cmp.Compare(s.writes[a].req.places[0].upto, s.writes[b].req.places[0].upto)
		})
	}
	return lists
}

func (q *sequence) judge(j *judge, v *view) {
	j.Examined += len(v.messages)
	for _, known := range q.verified {
		if within(v.messages, known) {
			return
		}
	}
	clear(q.pos)
	clear(q.place)
	for i, number := range v.messages {
		q.place[number] = int32(i + 1)
		if w := v.puts[i]; w >= 0 {
			q.pos[w] = int32(i + 1)
		}
	}
	before := len(j.Violations)
	q.judgeParents(j, v)
	for p := range q.authored {
		q.judgeProcess(j, v, int32(p))
	}
	q.judgeRetried(j, v)
	for _, steps := range q.clients {
		q.judgeClient(j, v, steps)
	}
	for _, w := range v.puts {
		if w > 0 && w > q.s.writes[w].req.first && q.pos[w-1] > q.pos[w] {
			q.misplaced(j, v, w-1, w)
		}
	}
	if len(j.Violations) == before {
		if len(q.verified) == maxVerified {
			q.verified = q.verified[1:]
		}
		q.verified = append(q.verified, slices.Clone(q.place))
	}
}

// within reports whether messages stand in a known order, as far as they all
// stand in it.
func within(messages, known []int32) bool {
	last := int32(0)
	for _, number := range messages {
		if known[number] <= last {
			return false
		}
		last = known[number]
	}
	return true
}

// judgeParents looks for replies that stand before what they reply to.
func (q *sequence) judgeParents(j *judge, v *view) {
	for i, parent := range v.parents {
		if parent < 0 || int(q.place[parent]) <= i {
			continue
		}
		m := &v.seen.Messages[i]
		j.violate(fmt.Sprint("parent ", m.ID, q.s.name), q.s.at(v), "%s shows message %s before %s, to which it replies",
			v.where(), m.ID, m.Parent)
	}
}

// writtenAnew reports whether a retry may have made a new message after the first one was cleared or lost. Whoever had
// seen the first message has not seen that one.
func (s *session) writtenAnew(w int32) bool {
	r := s.writes[w].req
	return r.again > 0 || !r.sole && (r.keyLost || s.excused(w))
}

// later returns the one of two seen messages that stands later in the view. last may be -1 for none.
func (q *sequence) later(last, w int32) int32 {
	if !q.s.writtenAnew(w) && (last < 0 || q.pos[w] > q.pos[last]) {
		return w
	}
	return last
}

// standsAfter reports whether the view has both messages, and x after w. x may be -1 for none.
func (q *sequence) standsAfter(x, w int32) bool { return x >= 0 && q.pos[w] > 0 && q.pos[x] > q.pos[w] }

// judgeProcess goes through what a node came to know, and holds every message
// that was written there against the messages known by then.
func (q *sequence) judgeProcess(j *judge, v *view, p int32) {
	if len(q.authored[p]) == 0 {
		return
	}
	s := q.s
	last := int32(-1)
	learn := func(w int32) { last = q.later(last, w) }
	line := s.processes[p].line
	done := int32(0)
	for _, w := range q.authored[p] {
		for ; done < s.writes[w].req.places[0].upto; done++ {
			s.eachLearned(line[done], learn)
		}
		if q.standsAfter(last, w) && s.precedes(last, w) {
			q.misplaced(j, v, last, w)
		}
	}
}

// retriedElsewhere returns the appends that several nodes may have made.
func (s *session) retriedElsewhere() (list []int32) {
	for w := range s.writes {
		if r := s.writes[w].req; r.do == Append && len(r.places) > 1 {
			list = append(list, int32(w))
		}
	}
	return list
}

// judgeRetried holds each message that several nodes put against the messages that all of those nodes knew.
func (q *sequence) judgeRetried(j *judge, v *view) {
	for _, w := range q.retried {
		if q.pos[w] == 0 {
			continue
		}
		for _, x := range v.puts[q.pos[w]:] {
			if x >= 0 && x != w && !q.s.writtenAnew(x) && q.s.precedes(x, w) {
				q.misplaced(j, v, x, w)
				break
			}
		}
	}
}

// step is a moment at which a client learned of messages, or began to append them with [Call.After].
type step struct {
	at       time.Duration
	appends  bool
	messages []int32 // -1 where it is not known which
}

// clientSteps returns the steps of each client, in order. An answer counts for the calls that begin after it.
// There are none in a session of the order chat, where the clocks decide between nodes that have not synced.
func (s *session) clientSteps() (lists [][]step) {
	if s.asked(-1, forever, func(c *Call) bool { return c.Order == "chat" }) {
		return nil
	}
	calls, byClient := s.ix.h.Calls, map[string][]step{}
	for _, r := range s.requests {
		if r.do != Append {
			continue
		}
		var messages []int32
		for w := r.first; w < r.first+r.many; w++ {
			messages = append(messages, w)
		}
		first := &calls[r.calls[0]]
		if first.After != "" {
			byClient[first.Client] = append(byClient[first.Client], step{first.Begin, true, messages})
		}
		for _, i := range r.calls {
			if c := &calls[i]; c.Outcome == OK {
				byClient[c.Client] = append(byClient[c.Client], step{c.End + 1, false, messages})
			}
		}
	}
	for _, v := range s.views {
		if !v.isFinal() {
			client := calls[v.call].Client
			byClient[client] = append(byClient[client], step{v.end + 1, false, v.puts})
		}
	}
	for _, client := range sortedKeys(byClient) {
		if steps := byClient[client]; slices.ContainsFunc(steps, func(st step) bool { return st.appends }) {
			slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
			lists = append(lists, steps)
		}
	}
	return lists
}

// judgeClient holds the messages of a client against all that the client had read or written before, at any node.
func (q *sequence) judgeClient(j *judge, v *view, steps []step) {
	last, seen := int32(-1), []int32(nil)
	for _, st := range steps {
		for _, w := range st.messages {
			switch {
			case w < 0:
			case !st.appends && !v.isFinal() && !q.s.writes[w].req.sole: // the node may lack the put that the client saw
			case !st.appends && q.s.renumbered(w):
			case !st.appends:
				last, seen = q.later(last, w), append(seen, w)
			case q.standsAfter(last, w):
				moved := q.firstMovedBehind(v, w, st.at)
				misplaced := func(x int32) bool { return q.standsAfter(x, w) && q.pos[x] < moved && !q.s.writtenAnew(x) }
				if i := slices.IndexFunc(seen, misplaced); i >= 0 {
					q.misplaced(j, v, seen[i], w)
				}
			}
		}
	}
}

// renumbered reports whether a client's version may fail to name a write; see [History].Renumbered.
func (s *session) renumbered(w int32) bool {
	return slices.ContainsFunc(s.writes[w].values, func(v Value) bool { return s.ix.h.Renumbered[v.Value] })
}

// firstMovedBehind returns the place of the first message behind w that was tried before w began, and is shown as an attempt that
// came afterwards. Wrong clocks bring that about. That attempt may have seen w, and takes the replies to the message along.
// The result is beyond the view if there is no such message.
func (q *sequence) firstMovedBehind(v *view, w int32, began time.Duration) int32 {
	for i := int(q.pos[w]); i < len(v.puts); i++ {
		if v.puts[i] >= 0 && q.s.ix.shownAsLaterTry(q.s.writes[v.puts[i]].req.calls, v.seen.Messages[i].Try, began) {
			return int32(i + 1)
		}
	}
	return int32(len(v.puts) + 1)
}

// shownAsLaterTry reports whether one of the calls made a message before a moment, while the attempt that is shown was made by
// a try that ran afterwards. In a live run shown is 0, and any retry that may have run afterwards counts.
func (ix *index) shownAsLaterTry(calls []int32, shown int, moment time.Duration) bool {
	before, after := false, false
	for i, id := range calls {
		c := &ix.h.Calls[id]
		if shown == 0 {
			before = before || c.Begin < moment
			after = after || i > 0 && (c.Outcome == NoAnswer || c.Outcome == OK && c.End > moment)
			continue
		}
		before = before || c.Try != 0 && c.Try != shown && c.Tried <= moment
		after = after || c.Try == shown && c.Tried >= moment
	}
	return before && after
}

func (q *sequence) misplaced(j *judge, v *view, x, w int32) {
	s := q.s
	j.violate(fmt.Sprintf("order %d %d %s", x, w, s.name), s.at(v, s.writes[x].req.calls[0], s.writes[w].req.calls[0]),
		"%s shows %s before %s, which its author had seen", v.where(), s.describe(w), s.describe(x))
}
