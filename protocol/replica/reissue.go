package replica

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Reissue takes the ops behind number after out of a feed of our own that
// forked, and makes them again as the feed of the present origin, with their
// content, actors and keys; sessions that they touched are rebuilt. The feed then
// ends at after, or before the fold that after is in, and takes what the core holds in
// their place. Messages keep their ids; one that had only its dot for an id gets one
// with a check of what it says ([session.OwnID]). A copy of this node's storage that
// makes the same ops again does so under the same ids and keys: they count once.
//
// What was written since under other origins of this node, is known to be nowhere
// else, and depends on what is taken out, is taken out and made again with it: its
// dependencies would come with other content, or never. Known gives how far other
// nodes, or the stream, may hold a feed. Reissue returns the
// heads of all feeds that were cut, f first; none if there was nothing to do.
// There is no limit on the number of ops, so the transaction must be able to take them all.
//
// Such a feed is not cut if a neighbour may hold its first dependent op ([Replica.Given]):
// what was taken out would come back beside what was made of it. It stays whole, and
// only its ops that depend on what moves are made again, since these may wait for ever.
//
// The present origin must be one that has written nothing in the space yet: of
// one origin a session takes no earlier op after a later one.
//
// Nobody else can depend on the ops that are taken out: had they left this node,
// the core would hold them and the feed would not have forked there, and what
// depends on them goes up only when a core store has them.
func (r *Replica) Reissue(tx session.Tx, _ Now, f protocol.Feed, after vclock.Seq, known func(protocol.Feed) vclock.Seq) (
	[]protocol.FeedHead, error,
) {
	if f.Origin == r.origin {
		return nil, fmt.Errorf("reissue %s: the replica still writes under it", f.Origin)
	}
	c := newCutting(tx, f.Space)
	c.r, c.known = r, known
	if err := c.cut(f.Origin, after); err != nil || len(c.origins) == 0 {
		return nil, err
	}
	if err := c.cutDependents(); err != nil {
		return nil, err
	}
	if err := c.whole(); err != nil {
		return nil, err
	}
	heads, err := c.takeOut()
	if err != nil {
		return nil, err
	}
	if err := r.again(tx, c); err != nil {
		return nil, err
	}
	return heads, r.saveBound(tx)
}

// cutting is which ops of feeds of our own are taken out of a space.
//
// Invariant: ops[o] are all ops of o's feed behind after[o], but for those that were
// folded: these are not made again. Feeds in stay keep their records.
type cutting struct {
	r       *Replica
	tx      session.Tx
	space   string
	known   func(protocol.Feed) vclock.Seq
	origins []vclock.Origin // in the order in which they were cut
	after   map[vclock.Origin]vclock.Seq
	ops     map[vclock.Origin][]session.Op
	count   int
	stay    []vclock.Origin
	gaps    []vclock.Dot // first ops of the gaps that are taken out

	branchEnd vclock.Seq // the head of the feed that forked
}

func newCutting(tx session.Tx, space string) *cutting {
	return &cutting{tx: tx, space: space, after: make(map[vclock.Origin]vclock.Seq), ops: make(map[vclock.Origin][]session.Op)}
}

// cut has the ops of a feed behind a number taken out. A fold or gap that reaches beyond it
// is taken out whole.
func (c *cutting) cut(o vclock.Origin, after vclock.Seq) error {
	f := protocol.Feed{Space: c.space, Origin: o}
	head, err := HeadOf(c.tx, f)
	if err != nil || head.Seq <= after {
		return err
	}
	fold, folded, err := session.FoldAt(c.tx, c.space, vclock.Dot{Origin: o, Seq: after + 1})
	if err != nil {
		return err
	}
	if folded {
		after = min(after, fold.First-1)
	}
	gaps, err := gapsBehind(c.tx, f, after)
	if err != nil {
		return err
	}
	if c.gaps = append(c.gaps, gaps...); len(gaps) > 0 {
		after = min(after, gaps[0].Seq-1)
	}
	var list []session.Op
	err = eachOp(c.tx, f, after+1, head.Seq, func(op session.Op) error {
		list = append(list, op)
		return session.Widen(c.tx, &list[len(list)-1]) // its base may get another number
	})
	if err != nil {
		return err
	}
	if len(c.origins) == 0 {
		c.branchEnd = head.Seq
	}
	c.count += len(list) - len(c.ops[o])
	if _, known := c.after[o]; !known {
		c.origins = append(c.origins, o)
	}
	c.after[o], c.ops[o] = after, list
	return nil
}

// whole returns an error if an op that is taken out is only an outline or in a gap: it cannot be made again.
func (c *cutting) whole() error {
	dots := slices.Clone(c.gaps)
	for _, o := range c.origins {
		for i := range c.ops[o] {
			dots = append(dots, c.ops[o][i].Dot)
		}
	}
	for _, dot := range dots {
		rec, err := record(c.tx, protocol.Feed{Space: c.space, Origin: dot.Origin}, dot.Seq)
		if err := cmp.Or(err, rec.Away(c.space, dot)); err != nil {
			return err
		}
	}
	return nil
}

// takes reports whether an op is taken out.
func (c *cutting) takes(d vclock.Dot) bool {
	after, cut := c.after[d.Origin]
	return cut && d.Seq > after
}

// cutDependents cuts the other feeds of our own in the space where they begin to
// depend on what is taken out, until nothing does.
func (c *cutting) cutDependents() error {
	heads, err := Heads(c.tx, c.space)
	if err != nil {
		return err
	}
	for found := true; found; {
		found = false
		for _, h := range heads {
			if h.Origin.Node() != c.r.origin.Node() || h.Origin == c.r.origin {
				continue
			}
			at, err := c.firstDependent(h)
			if err != nil {
				return err
			}
			if at == 0 {
				continue
			}
			if err := c.cut(h.Origin, at-1); err != nil {
				return err
			}
			if at <= c.r.Given[h.Feed] && h.Origin != c.origins[0] {
				c.stay = append(c.stay, h.Origin)
			}
			found = true
		}
	}
	return nil
}

// firstDependent gives the number of the first op of a feed that is nowhere else
// and depends on what is taken out, of those that are not taken out; 0 for none.
func (c *cutting) firstDependent(h protocol.FeedHead) (vclock.Seq, error) {
	released, err := ReleasedOf(c.tx, h.Feed)
	if err != nil {
		return 0, err
	}
	for seq := max(released, c.known(h.Feed)) + 1; seq <= h.Seq; seq++ {
		if c.takes(vclock.Dot{Origin: h.Origin, Seq: seq}) {
			return 0, nil
		}
		op, _, err := opAt(c.tx, h.Feed, seq) // one that was forgotten depends on nothing
		if err == nil {
			err = session.Widen(c.tx, &op)
		}
		if err != nil {
			return 0, err
		}
		if op.Deps.At(c.origins[0]) > c.branchEnd { // it follows the other branch, and came back from another node
			return 0, nil
		}
		for _, o := range c.origins {
			if c.takes(vclock.Dot{Origin: o, Seq: op.Deps.At(o)}) {
				return seq, nil
			}
		}
	}
	return 0, nil
}

// takeOut deletes the records of the ops and cuts the feeds. The op before the
// first that is taken out must stay readable: its record has the chain to go on
// from.
func (c *cutting) takeOut() ([]protocol.FeedHead, error) {
	for _, first := range c.gaps {
		if err := session.DropRecord(c.tx, c.space, first); err != nil {
			return nil, err
		}
	}
	var heads []protocol.FeedHead
	for _, o := range c.origins {
		if slices.Contains(c.stay, o) {
			continue
		}
		f := protocol.Feed{Space: c.space, Origin: o}
		for _, op := range c.ops[o] {
			if err := session.DropRecord(c.tx, c.space, op.Dot); err != nil {
				return nil, err
			}
		}
		cut := protocol.Head{Seq: c.after[o]}
		if err := session.DropFolds(c.tx, c.space, o, cut.Seq); err != nil {
			return nil, err
		}
		var err error
		if cut.Chain, err = chainBefore(c.tx, f, cut.Seq+1); err != nil {
			return nil, err
		}
		if err := saveHead(c.tx, f, cut); err != nil {
			return nil, err
		}
		if released, err := releasedHead(c.tx, f); err == nil && released.Seq > cut.Seq { // the chain there was ours
			if err := KeepReleased(c.tx, f, cut.Seq); err != nil {
				return nil, err
			}
		}
		heads = append(heads, protocol.FeedHead{Feed: f, Head: cut})
	}
	return heads, nil
}

// inOrder gives the ops that are taken out, each behind what it depends on, and
// as far as that allows in the order of their stamps: these rise along a feed, but for
// those that were taken over from ops of others.
func (c *cutting) inOrder() ([]session.Op, error) {
	list := make([]session.Op, 0, c.count)
	left := maps.Clone(c.ops)
	due := make(map[vclock.Origin][]clocksync.Stamp, len(left))
	for o, ops := range left {
		due[o] = dueOf(ops)
	}
	for len(list) < c.count {
		o, ok := c.next(left, due)
		if !ok {
			return nil, fmt.Errorf("reissue %s: ops of %s depend on each other in a circle", c.origins[0], c.space)
		}
		list, left[o] = append(list, left[o][0]), left[o][1:]
	}
	return list, nil
}

// dueOf gives for each op of a feed the earliest stamp from there on: a late one before it keeps
// no other op waiting.
func dueOf(ops []session.Op) []clocksync.Stamp {
	due := make([]clocksync.Stamp, len(ops))
	for i := len(ops) - 1; i >= 0; i-- {
		if due[i] = ops[i].Made(); i+1 < len(ops) && due[i+1].Compare(due[i]) < 0 {
			due[i] = due[i+1]
		}
	}
	return due
}

// next gives whose first op that is left is due first, of those that depend on no others.
func (c *cutting) next(left map[vclock.Origin][]session.Op, due map[vclock.Origin][]clocksync.Stamp) (first vclock.Origin, ok bool) {
	at := func(o vclock.Origin) clocksync.Stamp { return due[o][len(due[o])-len(left[o])] }
	for _, o := range c.origins {
		if len(left[o]) == 0 || c.dependsOn(&left[o][0], left) {
			continue
		}
		if !ok || at(o).Compare(at(first)) < 0 {
			first, ok = o, true
		}
	}
	return first, ok
}

// dependsOn reports whether an op depends on any that are left, but for itself.
func (c *cutting) dependsOn(op *session.Op, left map[vclock.Origin][]session.Op) bool {
	return slices.ContainsFunc(c.origins, func(o vclock.Origin) bool {
		return o != op.Dot.Origin && len(left[o]) > 0 && op.Deps.At(o) >= left[o][0].Dot.Seq
	})
}

// opAt reads the op of a record that must exist. Of one that was forgotten it gives
// the record alone. The op may be an outline.
func opAt(r session.Reader, f protocol.Feed, seq vclock.Seq) (session.Op, session.Record, error) {
	rec, err := record(r, f, seq)
	if err != nil || rec.Fold != nil {
		return session.Op{}, rec, err
	}
	op, err := session.DecodeOp(rec.Known())
	if err != nil {
		return op, rec, damaged(session.OpKey(f.Space, f.Origin, seq), err)
	}
	return op, rec, nil
}

// eachOp visits the ops of a feed from one number to another that were not forgotten.
func eachOp(r session.Reader, f protocol.Feed, from, to vclock.Seq, visit func(session.Op) error) error {
	for seq := from; seq <= to; seq++ {
		op, rec, err := opAt(r, f, seq)
		if err != nil {
			return err
		}
		if rec.Fold != nil {
			seq = rec.Fold.Last
			continue
		}
		if err := visit(op); err != nil {
			return err
		}
	}
	return nil
}

// again stores the ops under new dots, unapplied, and rebuilds the sessions.
func (r *Replica) again(tx session.Tx, c *cutting) error {
	a, err := r.newAppender(tx, protocol.Feed{Space: c.space, Origin: r.origin})
	if err != nil {
		return err
	}
	if a.head.Seq > 0 {
		return fmt.Errorf("reissue %s: %s has written in %s already", c.origins[0], r.origin, c.space)
	}
	m := mapping{cutting: c, to: r.origin, seqs: make(map[vclock.Dot]vclock.Seq), ids: make(map[string]string),
		base: make(map[origins]vclock.Seq), left: make(map[vclock.Dot]bool)}
	ops, err := c.inOrder()
	if err != nil || len(ops) == 0 {
		return err
	}
	ops = slices.DeleteFunc(ops, m.leaves)
	for _, op := range ops {
		moved, err := m.move(op, a.head.Seq+1)
		if err != nil {
			return err
		}
		b, err := moved.Append(nil)
		if err != nil {
			return fmt.Errorf("encode op %v again as %v: %w", op.Dot, moved.Dot, err)
		}
		if err := session.NoteErasure(a.tx, &moved); err != nil {
			return err
		}
		if err := a.store(protocol.Entry{Bytes: b, Hash: protocol.HashOp(b), Hollow: session.IsHollow(&op)}, 0); err != nil {
			return err
		}
	}
	if err := a.save(); err != nil {
		return err
	}
	touched, err := c.touched()
	if err != nil {
		return err
	}
	return rebuildAll(tx, c.space, touched)
}

// touched gives the sessions of the ops that were taken out, and those in which others depend on such numbers.
func (c *cutting) touched() (map[string]bool, error) {
	sessions := make(map[string]bool)
	for _, ops := range c.ops {
		for i := range ops {
			sessions[ops[i].Session] = true
		}
	}
	heads, err := Heads(c.tx, c.space)
	for i := 0; i < len(heads) && err == nil; i++ {
		err = eachOp(c.tx, heads[i].Feed, 1, heads[i].Seq, func(op session.Op) error {
			for o, after := range c.after {
				if op.Deps.At(o) > after {
					sessions[op.Session] = true
				}
			}
			return nil
		})
	}
	return sessions, err
}

// mapping carries references from feeds that were cut over to their new place.
type mapping struct {
	*cutting
	to   vclock.Origin
	seqs map[vclock.Dot]vclock.Seq // new number by old dot
	ids  map[string]string         // new id by old one, of messages that had only their dot
	base map[origins]vclock.Seq    // the last op before the cut that a session depends on
	left map[vclock.Dot]bool       // ops behind a cut that are not made again
}

// origins names what a session depends on in a feed.
type origins struct {
	session string
	feed    vclock.Origin
}

// moves reports whether an op loses its place.
func (m *mapping) moves(d vclock.Dot) bool { return m.takes(d) && !m.left[d] }

// leaves reports whether an op is of a feed that stays and depends on nothing that moves,
// and notes it. It is called for each op behind what that depends on.
func (m *mapping) leaves(op session.Op) bool {
	if !slices.Contains(m.stay, op.Dot.Origin) {
		return false
	}
	for _, o := range m.origins {
		if m.moves(vclock.Dot{Origin: o, Seq: op.Deps.At(o)}) {
			return false
		}
	}
	m.left[op.Dot], m.base[origins{op.Session, op.Dot.Origin}] = true, op.Dot.Seq
	return true
}

func (m *mapping) move(op session.Op, seq vclock.Seq) (session.Op, error) {
	before := op
	deps := op.Deps
	for _, o := range m.origins {
		seen, after := op.Deps.At(o), m.after[o]
		at := origins{op.Session, o}
		if _, ok := m.base[at]; !ok {
			m.base[at] = min(seen, after)
		}
		if m.moves(vclock.Dot{Origin: o, Seq: seen}) {
			deps = deps.Without(o).With(vclock.Dot{Origin: o, Seq: m.base[at]})
			deps = deps.With(vclock.Dot{Origin: m.to, Seq: m.seqs[vclock.Dot{Origin: o, Seq: seen}]}) // 0 if it was folded
		}
	}
	m.seqs[op.Dot] = seq
	op.Dot = vclock.Dot{Origin: m.to, Seq: seq}
	op.Deps = deps
	op.Body = session.Renaming{Message: m.id, Op: m.dot}.Body(op.Body)
	if put, ok := op.Body.(session.Put); ok {
		op.Body = m.name(&before, &op, put)
		return op, nil
	}
	if op.Key != "" {
		return op, nil
	}
	var err error
	op.Key, err = session.KeyAgain(&before)
	return op, err
}

// name gives a message an id that does not follow from its dot, and notes it.
func (m *mapping) name(before, moved *session.Op, put session.Put) session.Put {
	if put.ID == "" && before.Key == "" {
		put.ID = session.OwnID(before)
	}
	moved.Body = put
	m.ids[session.MessageID(before)] = session.MessageID(moved)
	return put
}

// id maps the id of a message that moved.
func (m *mapping) id(id string) string { return cmp.Or(m.ids[id], id) }

// dot maps the dot of an op that moved.
func (m *mapping) dot(d vclock.Dot) vclock.Dot {
	if m.seqs[d] == 0 {
		return d
	}
	return vclock.Dot{Origin: m.to, Seq: m.seqs[d]}
}

// rebuildAll rebuilds the named sessions from all op records of the space.
func rebuildAll(tx session.Tx, space string, touched map[string]bool) error {
	heads, err := Heads(tx, space)
	if err != nil {
		return err
	}
	dots := make(map[string][]vclock.Dot, len(touched))
	for _, h := range heads {
		err := eachOp(tx, h.Feed, 1, h.Seq, func(op session.Op) error {
			if touched[op.Session] {
				dots[op.Session] = append(dots[op.Session], op.Dot)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	ids := slices.Sorted(maps.Keys(touched))
	for _, id := range ids {
		of := func(yield func(vclock.Dot, error) bool) {
			for _, d := range dots[id] {
				if !yield(d, nil) {
					return
				}
			}
		}
		if err := merge.RebuildFrom(tx, space, id, of); err != nil {
			return fmt.Errorf("rebuild session %s: %w", id, err)
		}
		if err := rewait(tx, space, id, dots[id]); err != nil {
			return fmt.Errorf("rebuild session %s: %w", id, err)
		}
	}
	return nil
}

// Waits reports whether any op of a feed waits for its dependencies.
func Waits(r session.Reader, f protocol.Feed) (bool, error) {
	head, err := HeadOf(r, f)
	for seq := vclock.Seq(1); err == nil && seq <= head.Seq; seq++ {
		var rec session.Record
		if rec, err = record(r, f, seq); err == nil && rec.Slot == 0 && rec.Fold == nil {
			return true, nil
		}
	}
	return false, err
}

// rewait notes anew which ops of a session that was rebuilt wait.
func rewait(tx session.Tx, space, id string, dots []vclock.Dot) error {
	var before [][]byte
	for e, err := range tx.Scan(session.WaitPrefix(space, id), nil, false) {
		if err != nil {
			return err
		}
		before = append(before, e.Key)
	}
	for _, key := range before {
		if err := tx.Delete(key); err != nil {
			return err
		}
	}
	s, err := loadSpace(tx, space)
	if err != nil {
		return err
	}
	s.waiting -= uint64(len(before))
	for _, dot := range dots {
		op, rec, err := opAt(tx, protocol.Feed{Space: space, Origin: dot.Origin}, dot.Seq)
		if err != nil {
			return err
		}
		if rec.Slot != 0 || rec.Fold != nil {
			continue
		}
		s.waiting++
		if err := tx.Put(session.WaitKey(&op), nil); err != nil {
			return err
		}
	}
	return s.save(tx, space)
}

// Rebuild makes a session's records anew from all op records of the space: for
// damage that [merge.Rebuild] cannot get over, because the session's log does
// not tell its ops any more.
func Rebuild(tx session.Tx, space, id string) error {
	if err := rebuildAll(tx, space, map[string]bool{id: true}); err != nil {
		return err
	}
	return purgeIfErased(tx, space, id)
}
