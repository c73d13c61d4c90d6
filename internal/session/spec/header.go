package spec

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// No removal takes openings, the state, labels, deadlines or the owner. A clearing changes them by further ops.

// openings returns the openings that count, the earliest first. The reuse of an expired name replaces the openings that
// its author had seen. If the opening is lost, the first op that is left opens the session.
func (h history) openings() history {
	reuses := where(h, func(_ *op, x session.Open) bool { return x.After == session.AfterExpiry })
	openings := where(h, func(o *op, x session.Open) bool { return x.After != session.AfterClear && !reuses.saw(o) })
	if len(openings) == 0 && !h.missing().IsEmpty() {
		return history{{Dot: h[0].Dot, Stamp: h[0].Stamp, Body: session.Open{}}}
	}
	slices.SortFunc(openings, byStamp)
	return openings
}

// setOpening lets the earliest opening decide, and returns it.
func (s *Session) setOpening(h history) *op {
	openings := h.openings()
	var distinct []session.Open
	for o, x := range each[session.Open](openings) {
		isKnown := slices.ContainsFunc(distinct, func(y session.Open) bool {
			return x.Order == y.Order && x.TTL == y.TTL && maps.Equal(x.Labels, y.Labels)
		})
		if !isKnown && o != openings[0] {
			s.addConflict("open", "", string(o.Dot.Origin))
		}
		distinct = append(distinct, x)
	}
	s.Order = distinct[0].Order.String()
	return openings[0]
}

// setState chooses among concurrent moves. Each reopening begins a new epoch, and the highest epoch wins. Within an
// epoch, ended wins against paused, and paused against active. The move of a clearing contests nothing.
func (s *Session) setState(h history) {
	var moves []session.Transition
	for _, x := range each[session.Transition](all[session.Transition](h).latest()) {
		moves = append(moves, x)
	}
	slices.SortFunc(moves, func(a, b session.Transition) int {
		return cmp.Or(cmp.Compare(b.Epoch, a.Epoch), cmp.Compare(b.To, a.To))
	})
	s.State = session.Initialized.String()
	for i, x := range slices.Compact(moves) {
		if i == 0 {
			s.State = x.To.String()
		} else if x.To != session.Initialized {
			s.addConflict("state", "", strconv.Quote(x.To.String()))
		}
	}
}

// setLabels gives each label the strongest value that was set and not replaced, or else the value of the opening.
// Setting wins against a concurrent removal, unless the value is only a default. If a change has set the label, each other
// value is a conflict, also that of any opening.
func (s *Session) setLabels(h history, opening *op) {
	s.Labels = map[string]string{}
	changes := func(key string) history {
		return where(h, func(_ *op, x session.Relabel) bool {
			_, sets := x.Set[key]
			return sets || slices.Contains(x.Remove, key)
		})
	}
	stands := func(o *op, key string) bool { return !changes(key).saw(h.tries(o)...) && !h.removesDefault(o, key) }
	for key, value := range opening.Body.(session.Open).Labels {
		if stands(opening, key) {
			s.Labels[key] = value
		}
	}
	for _, x := range each[session.Relabel](h) {
		for key := range x.Set {
			var values []string
			for o, change := range each[session.Relabel](changes(key).latest()) {
				if value, sets := change.Set[key]; sets && !(change.Defaults && h.removesDefault(o, key)) {
					values = append(values, value)
				}
			}
			if len(values) == 0 {
				continue
			}
			for o, open := range each[session.Open](h.openings()) {
				if value, has := open.Labels[key]; has && stands(o, key) {
					values = append(values, value)
				}
			}
			s.Labels[key] = s.choose("label", key, values)
		}
	}
}

// removesDefault reports whether a label was removed without the knowledge of an op that gives it a default. A node
// that removes the name of a person by itself means only the names that it has seen.
func (h history) removesDefault(o *op, key string) bool {
	return len(where(h, func(removal *op, x session.Relabel) bool {
		namesSomebody := session.NamesPerson(key) || session.NamesAsker(key)
		return slices.Contains(x.Remove, key) && (x.Requested || !namesSomebody) && !o.saw(removal)
	})) > 0
}

// setTimes sets when the session was opened, when it was last written, and when it expires. Of concurrent deadlines the
// latest wins. Without a deadline, the idle time of the opening counts from the last write.
func (s *Session) setTimes(h history, opening *op) {
	s.CreatedAt = opening.Stamp.Wall
	for _, o := range h {
		if _, expires := o.Body.(session.Expire); !expires {
			s.UpdatedAt = max(s.UpdatedAt, o.Stamp.Wall, o.Made().Wall)
		}
	}
	for o, x := range each[session.Deadline](all[session.Deadline](h).latest()) {
		wasUsed := slices.ContainsFunc(h, func(other *op) bool { return other != o && !o.saw(other) })
		switch {
		case x.Lifts, x.Unused > 0 && wasUsed, x.OfKeys && s.outlivesKeys(h, o):
		case x.Unused > 0:
			s.ExpiresAt = o.Made().Wall + uint64(x.Unused.Milliseconds())
		case x.Never:
			s.ExpiresAt = 0
			return
		default:
			s.ExpiresAt = max(s.ExpiresAt, o.Made().Wall+uint64(x.After.Milliseconds()))
		}
	}
	if idle := opening.Body.(session.Open).TTL; s.ExpiresAt == 0 && idle > 0 {
		s.ExpiresAt = s.UpdatedAt + uint64(idle.Milliseconds())
	}
}

// outlivesKeys reports whether the session has more than the Redis keys that a deadline is meant for: anything else
// that a client has stored and no clearing has taken, or a key that was set later and without a deadline.
func (s *Session) outlivesKeys(h history, deadline *op) bool {
	isBesideKeys := func(path string) bool { return !strings.HasPrefix(path+"/", "/"+session.KeysMember+"/") }
	isLaterKey := func(o *op) bool { return o.Lasting && o.Made().Wall > deadline.Made().Wall }
	return len(s.Tree) > 0 || len(h.claims()) > 0 || len(all[session.TextEdit](h)) > 0 ||
		slices.ContainsFunc(h.contextWrites().filledPaths(), isBesideKeys) || slices.ContainsFunc(h, isLaterKey)
}

// Owner is the node at which the user wrote last. Epoch counts the moves between nodes. Both are empty in a
// session without messages.
type Owner struct {
	Node  string
	Epoch uint64
}

// setOwner finds the owner, and marks the answers that were given at a node which the user had left.
func (s *Session) setOwner(h history, tree messages, order session.Order) {
	if len(tree) == 0 {
		return
	}
	questions := where(h, func(_ *op, x session.Put) bool { return x.Role == session.RoleUser && x.Epoch > 0 })
	slices.SortFunc(questions, byStamp)
	firstOfEpoch := map[uint64]*op{}
	for o, x := range each[session.Put](questions) {
		s.Owner = Owner{Node: o.Dot.Origin.Node(), Epoch: max(s.Owner.Epoch, x.Epoch)}
		firstOfEpoch[x.Epoch] = cmp.Or(firstOfEpoch[x.Epoch], o)
	}
	for _, m := range tree {
		move := firstOfEpoch[m.put().Epoch+1]
		if order == session.Chat || m.Role == session.RoleUser || m.placed || m.put().Epoch == 0 || move == nil {
			continue
		}
		moved := tree.find(session.MessageID(&move.Op))
		if moved == nil || moved.placed || !slices.Contains(moved.puts, move) {
			continue // a compaction has dealt with the move
		}
		question := m
		for question != nil && question.Role != session.RoleUser {
			question = tree.find(question.Parent)
		}
		askedBefore := question == nil || question.shown().Stamp.Compare(move.Stamp) < 0
		m.Overtaken = askedBefore && move.Stamp.Compare(m.shown().Stamp) < 0
	}
}
