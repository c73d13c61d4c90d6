package merge

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

// Applied tells what [Apply] did.
type Applied struct {
	Slot      uint64 // position in the session's log; goes into the op record
	Duplicate bool   // the op, or an erasure that covers it, was applied before: nothing changed, Slot is 0
	Created   bool   // nothing was known of the session before
	Opened    bool   // the op is what opened the session here
	Unknown   bool   // the body is of a later release: kept, not applied
	Gone      bool   // the session is erased; the op record must be stored, then Purge called, or folded if Forgotten
	Conflicts int    // values that the op wrote beside others that its author had not seen

	Remembered bool // the op has changed a session from which memories come; see package memories
}

// Forgotten reports whether an erasure that covers the op was applied before it, as
// [Ready] allows. Then nothing of the op is kept.
func (a *Applied) Forgotten() bool { return a.Duplicate && a.Gone }

// Ready reports whether all ops that op depends on are applied. An erasure on request is always ready, and so is every op after it.
// For any other erasure it is enough that the ops are held: some of them may depend on ops that were forgotten elsewhere, and would
// wait for ever. Nor does any op wait for one of another session, see [heldElsewhere]. An op that belongs in one of the [Holes] is not
// ready.
func Ready(r session.Reader, op session.Op) (bool, error) {
	m, err := session.HeadAt(r, op.Space, op.Session)
	if err != nil {
		return false, err
	}
	if m == nil {
		m = &session.Head{}
	}
	return isReady(m, r, &op)
}

func isReady(m *session.Head, r session.Reader, op *session.Op) (bool, error) {
	x, erase := op.Body.(session.Erase)
	if erase && !x.Forget || m.ErasedOnRequest() {
		return true, nil
	}
	if fills, err := fillsHole(m, r, op); fills || err != nil {
		return false, err
	}
	if m.Vector.Includes(op.Deps) {
		return true, nil
	}
	if !erase {
		return heldElsewhere(m, r, op)
	}
	for o, seq := range op.Deps.All() {
		if seq <= m.Vector.At(o) {
			continue
		}
		rec, held, err := session.RecordAt(r, op.Space, vclock.Dot{Origin: o, Seq: seq})
		if errors.Is(err, session.ErrCorrupt) {
			continue
		}
		if !held || err != nil {
			return false, err
		}
		before, err := session.DecodeStoredOp(rec.Known())
		if _, erase := before.Body.(session.Erase); erase && err == nil && before.Session == op.Session {
			return false, nil // that one is applied first, and kept
		}
	}
	return true, nil
}

// heldElsewhere reports whether all missing dependencies of an op belong to other sessions. That happens after a fork: two copies of a
// node used the same numbers, and the ops of the other copy were kept. The ops that the author saw have new numbers, or are gone.
func heldElsewhere(m *session.Head, r session.Reader, op *session.Op) (bool, error) {
	var absent []vclock.Dot // these are checked last, because it takes two scans to look for a fold and a gap
	for o, seq := range op.Deps.All() {
		if seq <= m.Vector.At(o) {
			continue
		}
		dot := vclock.Dot{Origin: o, Seq: seq}
		if b, err := r.Get(session.OpKey(op.Space, o, seq)); b == nil && err == nil {
			absent = append(absent, dot)
		} else if other, err := inOtherSession(r, op, dot); !other {
			return false, err
		}
	}
	for _, dot := range absent {
		if other, err := inOtherSession(r, op, dot); !other {
			return false, err
		}
	}
	return true, nil
}

// inOtherSession reports whether a missing dependency of an op is stored, and belongs to another session.
func inOtherSession(r session.Reader, op *session.Op, dep vclock.Dot) (bool, error) {
	rec, held, err := session.RecordAt(r, op.Space, dep)
	switch {
	case rec.InGap(): // the ops of a gap are applied, so this one is of another session
		return true, nil
	case errors.Is(err, session.ErrCorrupt):
		return false, nil
	case err != nil || !held || rec.Fold != nil:
		return false, err
	}
	other, err := session.DecodeStoredOp(rec.Known())
	return err == nil && other.Session != op.Session, nil // otherwise it is applied first, or repaired
}

// Apply merges op into the session's records. It is the same for ops written here and elsewhere and refuses nothing: what op says
// counts as far as the merge rules let it. The resulting state, as views and digests show it, is a function of the set of applied ops
// alone.
//
// The caller applies an op once its deps are applied (see [Ready]; otherwise ErrNotReady and nothing is changed), and afterwards, in
// the same transaction, stores the op record with the returned Slot by [session.PutRecord]. An op that was applied before changes
// nothing.
func Apply(tx session.Tx, op session.Op) (Applied, error) { return apply(tx, op, false) }

// apply is [Apply]. With force it takes an op that is not ready, and notes the holes.
func apply(tx session.Tx, op session.Op, force bool) (Applied, error) {
	m, err := session.HeadAt(tx, op.Space, op.Session)
	if err != nil {
		return Applied{}, err
	}
	var done Applied
	if m == nil {
		m, done.Created = &session.Head{Unnamed: true}, true
	}
	if known, err := isDuplicate(m, tx, &op); known || err != nil {
		return Applied{Duplicate: known, Gone: m.Erased}, err
	}
	ready, err := isReady(m, tx, &op)
	if err != nil || !ready && !force {
		return Applied{}, fmt.Errorf("apply %v to session %s: %w", op.Dot, op.Session, cmp.Or(err, session.ErrNotReady))
	}
	if _, erase := op.Body.(session.Erase); erase && !m.Vector.Includes(op.Deps) {
		m.CoverAll(op.Deps) // what it erases counts as applied
	}
	wasOpened := m.Opened()
	a := applier{Tx: tx, Head: m, Op: &op, before: m.Vector}
	a.slot = m.Advance(&op)
	a.at = session.LogEntry{Dot: op.Dot, Shown: op.Dot}
	if !ready {
		err = a.noteHoles()
	}
	if err == nil {
		err = a.apply()
	}
	if err != nil {
		return Applied{}, fmt.Errorf("apply %v to session %s: %w", op.Dot, op.Session, err)
	}
	_, unknown := op.Body.(session.Unknown)
	done.Slot, done.Unknown, done.Remembered = a.slot, unknown, a.remembered
	done.Opened, done.Gone, done.Conflicts = !wasOpened && m.Opened(), m.Erased, a.conflicts
	return done, nil
}

// isDuplicate reports whether an op needs no place in the session's log. An erasure on request may cover ops that have not
// come yet. These do get a place, so that [Purge] empties them when the core has the erasure, like all other ops.
func isDuplicate(m *session.Head, r session.Reader, op *session.Op) (bool, error) {
	if covered := m.Vector.Covers(op.Dot); !covered || !m.ErasedOnRequest() {
		return covered, nil
	}
	rec, _, err := session.RecordAt(r, op.Space, op.Dot)
	return rec.Slot != 0 || rec.Fold != nil, err
}

// applier applies one op to a session.
type applier struct {
	Tx   session.Tx
	Head *session.Head
	Op   *session.Op
	slot uint64
	at   session.LogEntry // what goes into the log

	before vclock.Vector // the session's vector before op

	conflicts int    // see [Applied]
	unsorted  bool   // the tree of messages must be built again
	redacted  uint64 // slot of the message that op is the first to redact
	touched   []Cell // see [applier.touch]

	remembered bool // see [Applied]

	list func() error // keeps the listing; nil if the op does not touch it. See [applier.setListingStep]
}

// write puts a value into a register of the session.
func (a *applier) write(reg conflict.Register, v conflict.Value) conflict.Register {
	reg = reg.Write(v, a.Op.Deps)
	if len(reg.Values) > 1 && reg.Others() != nil {
		a.conflicts++
	}
	return reg
}

func (a *applier) apply() error {
	if x, erase := a.Op.Body.(session.Erase); erase {
		if err := a.noteOtherTurns(x); err != nil {
			return err
		}
		if a.Head.Forgotten {
			eraseAgain(a.Head, x, a.Op)
		}
	}
	if !a.Head.Erased {
		a.age()
		known, err := a.commands()
		if err == nil {
			err = a.reduceOnArrival(known)
		}
		if err == nil {
			err = a.noteLostTries()
		}
		if err != nil {
			return err
		}
		if _, _, labels := session.LabelsOf(a.Op.Body); labels {
			err = a.mergeLabelling(known)
		} else {
			err = a.merge(known)
		}
		if err != nil {
			return err
		}
		if err := errors.Join(a.Remember(known), a.noteHearsay()); err != nil {
			return err
		}
	}
	if x, erase := a.Op.Body.(session.Erase); erase && x.Earlier && !x.Forget {
		a.Head.Earlier = true
	}
	if err := putEntry(a.Tx, a.Op.Space, a.Op.Session, a.slot, a.at); err != nil {
		return err
	}
	if a.unsorted {
		if err := a.rearrange(); err != nil {
			return err
		}
	}
	if a.list != nil {
		if err := a.list(); err != nil {
			return fmt.Errorf("list messages: %w", err)
		}
	}
	if err := errors.Join(a.skipRedaction(), a.noteMemories()); err != nil {
		return err
	}
	return a.saveHead()
}

// saveHead stores the session's head record, and its entries in the indexes of the space.
func (a *applier) saveHead() error {
	if err := a.updateConflictMarks(); err != nil {
		return err
	}
	if err := session.Reindex(a.Tx, a.Op.Space, a.Op.Session, a.Head); err != nil {
		return err
	}
	if err := listOver(a.Tx, a.Op.Space, a.Op.Session, a.Head); err != nil {
		return err
	}
	if err := putRuns(a.Tx, a.Op.Space, a.Op.Session, a.Head); err != nil {
		return err
	}
	if err := a.Head.Settle(a.Tx, a.Op); err != nil {
		return err
	}
	return session.PutHead(a.Tx, a.Op.Space, a.Op.Session, a.Head)
}

// listOver updates the index of sessions that are over after an op: the session is listed as not yet noticed, or not at all.
func listOver(tx session.Tx, space, sessionID string, m *session.Head) error {
	return session.MoveOver(tx, space, sessionID, m, session.BoolNumber(m.IsOver()))
}

// age records when the session was last active, and what expiries have seen.
func (a *applier) age() {
	m, op := a.Head, a.Op
	if _, expires := op.Body.(session.Expire); expires {
		if m.Expiry == nil {
			m.Expiry = &session.ExpiryState{Live: a.before}
		}
		m.Expiry.Seen = m.Expiry.Seen.Merge(op.Deps)
		return
	}
	m.Updated = session.LaterStamp(m.Updated, op.Stamp)
	if op.Lasting {
		m.Lasting = max(m.Lasting, op.Made().Wall)
	}
	m.LastClock = max(m.LastClock, op.Clock.Wall)
	if m.Expiry != nil {
		m.Expiry.Live = m.Expiry.Live.With(op.Dot)
	}
}

// applyBody changes the session's records as the body of the op says.
func (a *applier) applyBody() error {
	switch x := a.Op.Body.(type) {
	case session.Open:
		return a.open(&x)
	case session.Transition:
		move := conflict.Move{Dot: a.Op.Dot, Stamp: a.Op.Stamp, Actor: a.Op.Actor, To: x.To, Epoch: x.Epoch}
		a.Head.Life = a.Head.Life.Apply(move, a.Op.Deps)
		return nil
	case session.Put:
		return a.put(&x)
	case session.Edit:
		return a.edit(&x)
	case session.Redact:
		return a.redact(x.Message)
	case session.Remove:
		return a.applyRemove(&x)
	case session.Set:
		return a.set(x.Leaves)
	case session.Adjust:
		return a.adjust(x.Changes)
	case session.TextEdit:
		return texts.Apply(a.Tx, a.Head, a.Op, &x)
	case session.Claim:
		return a.claim(&x)
	case session.Complete:
		return a.complete(&x)
	case session.Expire:
		return nil // [applier.age] has recorded it
	case session.Deadline:
		return a.setDeadline(x)
	case session.Erase:
		return a.erase(x)
	case session.Erased:
		return a.noteEmptied()
	case session.Checkpoint:
		return a.storeCheckpoint(x)
	case session.Relabel:
		return a.relabel(x)
	case session.LabelErasure:
		return a.storeErasure(x)
	case session.Saw:
		return a.noteSaw(x)
	case session.Unknown:
		return a.unknown(x.Kind)
	}
	return fmt.Errorf("op %v has a body of type %T: %w", a.Op.Dot, a.Op.Body, session.ErrInvalid)
}

// applyAgain applies the body of an op that is in the log, as a part of the present op.
func (a *applier) applyAgain(op *session.Op, slot uint64) error {
	again := applier{Tx: a.Tx, Head: a.Head, Op: op, slot: slot, before: a.Head.Vector}
	err := again.applyBody()
	a.touched = append(a.touched, again.touched...)
	return err
}

func (a *applier) open(x *session.Open) error {
	m := a.Head
	before := m.Order()
	switch x.After {
	case session.AfterClear:
		return nil
	case session.AfterExpiry:
		m.Opens = without(m.Opens, func(o session.Opening) bool { return a.Op.Deps.Covers(o.Rank.Dot) })
	case session.AfterNothing:
	}
	o := session.Opening{Rank: session.RankOf(a.Op), Actor: a.Op.Actor, Order: x.Order, TTL: x.TTL, Labels: x.Labels, Knew: x.Knew}
	at, _ := slices.BinarySearchFunc(m.Opens, o.Rank, func(o session.Opening, r conflict.Rank) int { return o.Rank.Compare(r) })
	m.Opens = slices.Insert(m.Opens, at, o)
	if after := m.Order(); after != before {
		a.unsorted = len(m.Removals.Orders) > 0
		a.setListingStep(a.sortAll)
		if err := reorder(a.Tx, a.Op.Space, a.Op.Session, m); err != nil {
			return err
		}
	}
	if err := session.NoteGeneration(a.Tx, a.Op.Space, a.Op.Session); err != nil {
		return err
	}
	return a.set(x.Context)
}

// unknown marks the session for a rebuild by a later release.
func (a *applier) unknown(kind uint32) error {
	b := binary.AppendUvarint(nil, uint64(kind))
	if err := a.Tx.Put(session.NamedKey(a.Op.Space, a.Op.Session, session.RecUnknown, ""), b); err != nil {
		return fmt.Errorf("mark session: %w", err)
	}
	return nil
}

// HasUnknown reports whether the session has ops whose kind was unknown when they arrived. A release that knows the kind applies them by [Rebuild].
func HasUnknown(r session.Reader, space, sessionID string) (bool, error) {
	b, err := r.Get(session.NamedKey(space, sessionID, session.RecUnknown, ""))
	if err != nil {
		return false, fmt.Errorf("read mark of session %s: %w", sessionID, err)
	}
	return b != nil, nil
}

// commands lists what was written before under the op's idempotency key.
func (a *applier) commands() ([]session.KeyedCommand, error) {
	if _, erases := a.Op.Body.(session.Erase); erases || a.Op.Key == "" { // a damaged key must not hold up an erasure
		return nil, nil
	}
	return a.Head.CommandsAt(a.Tx, a.Op.Space, a.Op.Session, a.Op.Key)
}

// Remember adds the op to known, the commands under its idempotency key, and stores them.
func (a *applier) Remember(known []session.KeyedCommand) error {
	op := a.Op
	if op.Key == "" || a.Head.Erased {
		return nil
	}
	if i := slices.IndexFunc(known, func(c session.KeyedCommand) bool { return c.ContinuedBy(op) }); i >= 0 {
		known[i].Count++
	} else {
		known = append(known, session.KeyedCommand{Request: op.Request, First: op.Dot, Count: 1})
	}
	if _, opens := op.Body.(session.Open); !opens && MergesByOrder(op.Body) { // an answer may be kept for its retries
		if err := a.noteReplacement(); err != nil {
			return err
		}
	}
	return putCommands(a.Tx, op.Space, op.Session, op.Key, known)
}

func putCommands(tx session.Tx, space, sessionID, key string, known []session.KeyedCommand) error {
	var b []byte
	for _, c := range known {
		b = session.PackDot(append(b, c.Request[:]...), c.First)
		b = binary.AppendUvarint(b, c.Count)
	}
	if err := tx.Put(session.NamedKey(space, sessionID, session.RecKey, key), b); err != nil {
		return fmt.Errorf("store idempotency key: %w", err)
	}
	return nil
}

func (a *applier) storeCheckpoint(x session.Checkpoint) error {
	if a.Op.Session != session.CheckpointSession {
		return nil
	}
	id := x.ID()
	if err := a.Tx.Put(session.CheckpointKey(a.Op.Space, id), session.PackDot(nil, a.Op.Dot)); err != nil {
		return fmt.Errorf("store checkpoint: %w", err)
	}
	if err := a.Tx.Put(append(session.CheckpointListKey(a.Op.Space, x.Of, session.CheckpointTotal(x)), id[:]...), []byte{1}); err != nil {
		return fmt.Errorf("list checkpoint: %w", err)
	}
	return a.Tx.Put(session.CheckpointsPrefix(a.Op.Space, x.Of), []byte{1})
}

func (a *applier) setDeadline(x session.Deadline) error {
	if len(a.Head.Deadlines) > 0 {
		if err := a.noteReplacement(); err != nil {
			return err
		}
	}
	rest := without(a.Head.Deadlines, func(d session.StoredDeadline) bool { return a.Op.Deps.Covers(d.Dot) })
	made := a.Op.Made()
	d := session.StoredDeadline{Dot: a.Op.Dot, Made: made.Wall, After: uint64(x.After / time.Millisecond), Never: x.Never, Trusted: made.Trust == clocksync.Synced}
	d.OfKeys = x.OfKeys
	if x.Lifts || x.Unused > 0 && !a.Op.Deps.Includes(a.before) { // a concurrent write cancels the latter
		a.Head.Deadlines = rest
		return nil
	}
	if x.Unused > 0 {
		d.After, d.Never, d.IfUnused = uint64(x.Unused/time.Millisecond), false, true
	}
	at := len(rest)
	for at > 0 && rest[at-1].Dot.Compare(d.Dot) > 0 {
		at--
	}
	a.Head.Deadlines = slices.Insert(rest, at, d)
	return nil
}
