package session

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// Applied tells what [Apply] did.
type Applied struct {
	Slot      uint64 // position in the session's log; goes into the op record
	Duplicate bool   // the op, or an erasure that covers it, was applied before: nothing changed, Slot is 0
	Created   bool   // nothing was known of the session before
	Opened    bool   // the op is what opened the session here
	Unknown   bool   // the body is of a later version: kept, not applied
	Gone      bool   // the session is erased; the op record must be stored, then Purge called, or folded if Forgotten
	Conflicts int    // values that the op wrote beside others that its author had not seen
}

// Forgotten reports whether an erasure that covers the op was applied before it, as
// [Ready] allows. Then nothing of the op is kept.
func (a *Applied) Forgotten() bool { return a.Duplicate && a.Gone }

// Ready reports whether all ops that op depends on are applied. An erasure on
// request is always ready, and so is every op after it. For any other erasure it
// is enough that the ops are held: some of them may depend on ops that were
// forgotten elsewhere, and would wait for ever. Nor does any op wait for one of
// another session, see elsewhere. An op that belongs in one of the [Holes] is not ready.
func Ready(r Reader, op Op) (bool, error) {
	m, err := metaAt(r, op.Space, op.Session)
	if err != nil {
		return false, err
	}
	if m == nil {
		m = &meta{}
	}
	return m.ready(r, &op)
}

func (m *meta) ready(r Reader, op *Op) (bool, error) {
	x, erase := op.Body.(Erase)
	if erase && !x.Forget || m.erasedOnRequest() {
		return true, nil
	}
	if fills, err := m.fillsHole(r, op); fills || err != nil {
		return false, err
	}
	if m.vector.Includes(op.Deps) {
		return true, nil
	}
	if !erase {
		return m.elsewhere(r, op)
	}
	for o, seq := range op.Deps.All() {
		if seq <= m.vector.At(o) {
			continue
		}
		rec, held, err := RecordAt(r, op.Space, vclock.Dot{Origin: o, Seq: seq})
		if errors.Is(err, ErrCorrupt) {
			continue
		}
		if !held || err != nil {
			return false, err
		}
		before, err := decodeOp(rec.Known())
		if _, erase := before.Body.(Erase); erase && err == nil && before.Session == op.Session {
			return false, nil // that one is applied first, and kept
		}
	}
	return true, nil
}

// elsewhere reports whether all that an op still waits for is of other sessions. Its author had seen ops of
// this session under these numbers: two copies of a node wrote different ones, and those of the other copy
// stayed. What it saw is here under other numbers, or gone.
func (m *meta) elsewhere(r Reader, op *Op) (bool, error) {
	for o, seq := range op.Deps.All() {
		if seq <= m.vector.At(o) {
			continue
		}
		rec, held, err := RecordAt(r, op.Space, vclock.Dot{Origin: o, Seq: seq})
		if rec.InGap() { // the ops of a gap are applied, so this one is of another session
			continue
		}
		if errors.Is(err, ErrCorrupt) || err == nil && (!held || rec.Fold != nil) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		if other, err := decodeOp(rec.Known()); err != nil || other.Session == op.Session {
			return false, nil // it is applied first, or repaired
		}
	}
	return true, nil
}

// Apply takes op into the session's records. It is the same for ops written
// here and elsewhere and refuses nothing: what op says counts as far as the
// merge rules let it. The resulting state, as views and digests show it, is a
// function of the set of applied ops alone.
//
// The caller applies an op once its deps are applied (see [Ready]; otherwise
// ErrNotReady and nothing is changed), and afterwards, in the same
// transaction, stores the op record with the returned Slot by [PutRecord]. An
// op that was applied before changes nothing.
func Apply(tx Tx, op Op) (Applied, error) { return apply(tx, op, false) }

// apply is [Apply]. With force it takes an op that is not ready, and notes the holes.
func apply(tx Tx, op Op, force bool) (Applied, error) {
	m, err := metaAt(tx, op.Space, op.Session)
	if err != nil {
		return Applied{}, err
	}
	var done Applied
	if m == nil {
		m, done.Created = &meta{unnamed: true, systems: true}, true
	}
	if known, err := m.applied(tx, &op); known || err != nil {
		return Applied{Duplicate: known, Gone: m.erased}, err
	}
	ready, err := m.ready(tx, &op)
	if err != nil || !ready && !force {
		return Applied{}, fmt.Errorf("apply %v to session %s: %w", op.Dot, op.Session, cmp.Or(err, ErrNotReady))
	}
	if _, erase := op.Body.(Erase); erase && !m.vector.Includes(op.Deps) {
		m.coverAll(op.Deps) // what it erases counts as applied
	}
	if err := m.findTop(tx, op.Space, op.Session); err != nil {
		return Applied{}, fmt.Errorf("apply %v to session %s: %w", op.Dot, op.Session, err)
	}
	wasOpened := m.opened()
	a := applier{tx: tx, m: m, op: &op, before: m.vector}
	a.slot = m.advance(&op)
	a.at = entry{dot: op.Dot, shown: op.Dot}
	if !ready {
		err = a.noteHoles()
	}
	if err == nil {
		err = a.apply()
	}
	if err != nil {
		return Applied{}, fmt.Errorf("apply %v to session %s: %w", op.Dot, op.Session, err)
	}
	_, unknown := op.Body.(Unknown)
	done.Slot, done.Unknown = a.slot, unknown
	done.Opened, done.Gone, done.Conflicts = !wasOpened && m.opened(), m.erased, a.conflicts
	return done, nil
}

// applied reports whether an op needs no place in the session's log. An erasure on request may cover ops that have not
// come yet. These do get a place, so that [Purge] empties them when the core has the erasure, like all other ops.
func (m *meta) applied(r Reader, op *Op) (bool, error) {
	if covered := m.vector.Covers(op.Dot); !covered || !m.erasedOnRequest() {
		return covered, nil
	}
	rec, _, err := RecordAt(r, op.Space, op.Dot)
	return rec.Slot != 0 || rec.Fold != nil, err
}

// applier carries one op into a session.
type applier struct {
	tx   Tx
	m    *meta
	op   *Op
	slot uint64
	at   entry // what goes into the log

	before vclock.Vector // the session's vector before op

	conflicts int    // see [Applied]
	redacted  uint64 // slot of the message that op is the first to redact
}

// write puts a value into a register of the session.
func (a *applier) write(reg conflict.Register, v conflict.Value) conflict.Register {
	reg = reg.Write(v, a.op.Deps)
	if len(reg.Values) > 1 && reg.Others() != nil {
		a.conflicts++
	}
	return reg
}

func (a *applier) apply() error {
	if x, erase := a.op.Body.(Erase); erase && a.m.forgotten {
		a.m.eraseAgain(x, a.op)
	}
	if !a.m.erased {
		a.age()
		known, err := a.commands()
		if err != nil {
			return err
		}
		if _, _, labels := labelsOf(a.op.Body); labels {
			err = a.mergeLabelling(known)
		} else {
			err = a.merge(known)
		}
		if err != nil {
			return err
		}
		if err := a.remember(known); err != nil {
			return err
		}
	}
	if x, erase := a.op.Body.(Erase); erase && x.Earlier && !x.Forget {
		a.m.earlier = true
	}
	if err := putEntry(a.tx, a.op.Space, a.op.Session, a.slot, a.at); err != nil {
		return err
	}
	if err := a.skipRedaction(); err != nil {
		return err
	}
	return a.saveHead()
}

// saveHead stores the session's head record, and its entries in the indexes of the space.
func (a *applier) saveHead() error {
	if err := reindex(a.tx, a.op.Space, a.op.Session, a.m); err != nil {
		return err
	}
	if err := listOver(a.tx, a.op.Space, a.op.Session, a.m); err != nil {
		return err
	}
	if err := putRuns(a.tx, a.op.Space, a.op.Session, a.m); err != nil {
		return err
	}
	if err := a.m.settle(a.tx, a.op); err != nil {
		return err
	}
	return putMeta(a.tx, a.op.Space, a.op.Session, a.m)
}

func putMeta(tx Tx, space, session string, m *meta) error {
	if err := putEncoded(tx, metaKey(space, session), m.append); err != nil {
		return fmt.Errorf("store head of session %s: %w", session, err)
	}
	return nil
}

// age records when the session was last active, and what expiries have seen.
func (a *applier) age() {
	m, op := a.m, a.op
	if _, expires := op.Body.(Expire); expires {
		if m.expiry == nil {
			m.expiry = &expiry{live: a.before}
		}
		m.expiry.seen = m.expiry.seen.Merge(op.Deps)
		return
	}
	m.updated = later(m.updated, op.Stamp)
	m.lastClock = max(m.lastClock, op.Clock.Wall)
	if m.expiry != nil {
		m.expiry.live = m.expiry.live.With(op.Dot)
	}
}

func (x Open) apply(a *applier) error { return a.open(&x) }

func (x Transition) apply(a *applier) error {
	a.m.life = a.m.life.Apply(conflict.Move{
		Dot: a.op.Dot, Stamp: a.op.Stamp, Actor: a.op.Actor, To: x.To, Epoch: x.Epoch,
	}, a.op.Deps)
	return nil
}

func (x Put) apply(a *applier) error      { return a.put(&x) }
func (x Edit) apply(a *applier) error     { return a.edit(&x) }
func (x Redact) apply(a *applier) error   { return a.redact(x.Message) }
func (x Set) apply(a *applier) error      { return a.set(x.Leaves) }
func (x Adjust) apply(a *applier) error   { return a.adjust(x.Changes) }
func (x TextEdit) apply(a *applier) error { return a.editText(&x) }
func (x Claim) apply(a *applier) error    { return a.claim(&x) }
func (x Complete) apply(a *applier) error { return a.complete(&x) }
func (x Erase) apply(a *applier) error    { return a.erase(x) }
func (x Unknown) apply(a *applier) error  { return a.unknown(x.Kind) }

func (Expire) apply(*applier) error { return nil } // see age

func (Erased) apply(a *applier) error {
	if a.op.Freed() {
		return nil
	}
	if a.op.StandsIn() {
		return a.tx.Put(standInKey(a.op.Space, a.op.Dot), nil)
	}
	a.m.emptied = true
	return nil
}

func (a *applier) open(x *Open) error {
	m := a.m
	before := m.order()
	o := opening{rank: rankOf(a.op), actor: a.op.Actor, order: x.Order, ttl: x.TTL, labels: x.Labels}
	at, _ := slices.BinarySearchFunc(m.opens, o.rank, func(o opening, r conflict.Rank) int { return o.rank.Compare(r) })
	m.opens = slices.Insert(m.opens, at, o)
	if after := m.order(); after != before {
		if err := reorder(a.tx, a.op.Space, a.op.Session, m); err != nil {
			return err
		}
	}
	if err := noteGeneration(a.tx, a.op.Space, a.op.Session); err != nil {
		return err
	}
	return a.set(x.Context)
}

// erase clears the state of the session, but for which ops were applied. Purge
// deletes the records themselves.
func (a *applier) erase(x Erase) error {
	m := a.m
	if err := unlistLabels(a.tx, a.op.Space, a.op.Session, m.labelHashes()); err != nil {
		return err
	}
	if m.replacing {
		if err := (Replacement{Space: a.op.Space, Session: a.op.Session}).Drop(a.tx); err != nil {
			return err
		}
	}
	m.coverAll(vclock.Vector{}) // Purge leaves only the head record
	bare := meta{vector: m.vector, firsts: m.firsts, slots: m.slots, latest: m.latest, erased: true}
	bare.bucket, bare.look, bare.over = m.bucket, m.look, m.over // reindex and listOver take them away
	if bare.forgotten = x.Forget; x.Forget {
		bare.known, bare.cleared, bare.erasing = a.op.Deps, x.Cleared, x.More
	}
	*m = bare
	return nil
}

// eraseAgain applies a further erasure to a session that was forgotten. With Forget
// it comes from another node that forgot the session, or from [ClearLate]: the ops
// that it covers did not come late. Without Forget nothing of the session is to be
// left.
//
// In a session that was cleared, an erasure without Cleared covers the writes of its
// own node only: other nodes carry theirs to the next session, see [CarryLate].
func (m *meta) eraseAgain(x Erase, op *Op) {
	m.erasing = x.Forget && x.More
	if m.forgotten = x.Forget; x.Forget {
		deps := op.Deps
		if m.cleared && !x.Cleared {
			deps = ofNode(deps, op.Dot.Origin.Node())
		}
		m.known, m.cleared = m.known.Merge(deps), m.cleared || x.Cleared
		return
	}
	m.known, m.cleared = vclock.Vector{}, false
}

// unknown marks the session for a rebuild by a later version.
func (a *applier) unknown(kind uint32) error {
	b := binary.AppendUvarint(nil, uint64(kind))
	if err := a.tx.Put(namedKey(a.op.Space, a.op.Session, recUnknown, ""), b); err != nil {
		return fmt.Errorf("mark session: %w", err)
	}
	return nil
}

// HasUnknown reports whether ops of kinds that were unknown when they came lie
// in the session. A version that knows them applies them by [Rebuild].
func HasUnknown(r Reader, space, session string) (bool, error) {
	b, err := r.Get(namedKey(space, session, recUnknown, ""))
	if err != nil {
		return false, fmt.Errorf("read mark of session %s: %w", session, err)
	}
	return b != nil, nil
}

// command is what was written under an idempotency key by one origin in one
// go: count ops from first on.
type command struct {
	request Digest
	first   vclock.Dot
	count   uint64
}

// commands lists what was written before under the op's idempotency key.
func (a *applier) commands() ([]command, error) {
	if _, erases := a.op.Body.(Erase); erases || a.op.Key == "" { // a damaged key must not hold up an erasure
		return nil, nil
	}
	return a.m.commandsAt(a.tx, a.op.Space, a.op.Session, a.op.Key)
}

// remember notes the op under its idempotency key, behind the commands that are known there.
func (a *applier) remember(known []command) error {
	op := a.op
	if op.Key == "" || a.m.erased {
		return nil
	}
	if i := slices.IndexFunc(known, func(c command) bool { return c.continuedBy(op) }); i >= 0 {
		known[i].count++
	} else {
		known = append(known, command{request: op.Request, first: op.Dot, count: 1})
	}
	if _, opens := op.Body.(Open); !opens && mergesByOrder(op.Body) { // an answer may be kept for its retries
		if err := a.noteReplacement(); err != nil {
			return err
		}
	}
	return putCommands(a.tx, op.Space, op.Session, op.Key, known)
}

func putCommands(tx Tx, space, session, key string, known []command) error {
	var b []byte
	for _, c := range known {
		b = packDot(append(b, c.request[:]...), c.first)
		b = binary.AppendUvarint(b, c.count)
	}
	if err := tx.Put(namedKey(space, session, recKey, key), b); err != nil {
		return fmt.Errorf("store idempotency key: %w", err)
	}
	return nil
}

func (c *command) continuedBy(op *Op) bool {
	return c.request == op.Request && c.first.Origin == op.Dot.Origin &&
		op.Dot.Seq == c.first.Seq+vclock.Seq(c.count) && uint64(op.KeyIndex) == c.count
}

// commandsAt lists what was written under a key, in the order of arrival here.
func commandsAt(r Reader, space, session, key string) ([]command, error) {
	at := namedKey(space, session, recKey, key)
	b, err := r.Get(at)
	if err != nil {
		return nil, fmt.Errorf("read idempotency key: %w", err)
	}
	return decodeCommands(at, b)
}

func decodeCommands(key, b []byte) ([]command, error) {
	p := packed{rest: b}
	var known []command
	for len(p.rest) > 0 {
		var c command
		copy(c.request[:], p.take(uint64(len(c.request))))
		c.first, c.count = p.dot(), p.uint()
		known = append(known, c)
	}
	return known, p.end(key)
}
