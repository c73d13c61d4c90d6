package merge

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

// This file leaves a session's records as if the removed ops had never come; see [session.Remove].

func (a *applier) source() *session.Source {
	return &session.Source{Reader: a.Tx, Space: a.Op.Space, Session: a.Op.Session, Head: a.Head}
}

func (a *applier) key(kind byte, name string) []byte {
	return session.NamedKey(a.Op.Space, a.Op.Session, kind, name)
}

// logged returns the head as far as the log goes: the op that is being applied is not in the log yet.
func (a *applier) logged() *session.Head {
	m := *a.Head
	m.Slots = a.slot - 1
	return &m
}

func (a *applier) applyRemove(x *session.Remove) error {
	m := a.Head
	err := a.removeStubs(x)
	if err != nil {
		return err
	}
	if x.Settles {
		m.Removals.Note(a.slot, session.OnlySettled)
	} else {
		m.Removals.Note(a.slot, session.RemovedByClient)
	}
	note := session.Scrub{Space: a.Op.Space, Session: a.Op.Session, Cause: a.slot, From: a.slot, To: a.slot - 1}
	if m.Messages > 0 || m.HasTools {
		if err := session.DropSearch(a.Tx, a.Op.Space, a.Op.Session); err != nil {
			return err
		}
	}
	if err := a.removeFromTree(x, &note); err != nil {
		return err
	}
	if x.Scope != session.AllExpired {
		if err := a.includeExpired(&note); err != nil {
			return err
		}
	}
	if x.Scope == session.OnlyMessages {
		for i := 0; i < len(x.Messages) && err == nil; i++ {
			err = a.Tx.Put(a.key(session.RecTombstone, x.Messages[i]), session.PackDot(nil, a.Op.Dot))
		}
	} else {
		err = a.clear(x, &note)
	}
	if err == nil && (x.Scope == session.AllReplaced || x.Scope == session.AllCleared) {
		err = session.NoteClearedIDs(a.Tx, a.Op, x.Messages)
	}
	switch {
	case err != nil || note.From > note.To:
		return err
	case x.Scope == session.AllExpired:
		return errors.Join(a.Tx.Put(note.ExpiredKey(), note.Value()), a.noteReplacement())
	}
	return a.Tx.Put(note.Key(), note.Value())
}

// removeFromTree removes the messages that x takes away, and gives the others their places.
func (a *applier) removeFromTree(x *session.Remove, note *session.Scrub) error {
	if done, err := a.cutOut(x, note); done || err != nil {
		return err
	}
	m := a.Head
	stem, list, err := a.loadAffected(x)
	if err != nil {
		return err
	}
	if list, err = a.removeMessages(x, list, note); err != nil {
		return err
	}
	if len(list) == 0 {
		m.HasEdits, m.PutAgain = false, false
	}
	if len(x.Order) > 0 {
		m.Removals.Orders = append(without(m.Removals.Orders, a.Op.Deps.Covers), a.Op.Dot)
	}
	return a.arrange(&stem, list)
}

// includeExpired widens a note to what a concurrent reuse after an expiry has hidden first: that is still on the disk.
func (a *applier) includeExpired(note *session.Scrub) error {
	if !a.Head.WasCleared() || a.Op.Deps.Includes(a.before) {
		return nil
	}
	unseen := *note
	var err error
	if unseen.Cause, err = a.firstSlotOf(a.before, a.Op.Deps); err != nil {
		return err
	}
	expired, err := session.ScrubsFrom(a.Tx, a.key(session.RecExpired, ""), unseen.ExpiredKey(), session.ExpiriesTried)
	for _, n := range expired {
		note.From = min(note.From, n.From)
	}
	return err
}

// removeMessages deletes the records of the messages that x takes away, and returns the other messages.
func (a *applier) removeMessages(x *session.Remove, list []*placed, note *session.Scrub) (left []*placed, _ error) {
	takes := x.Takes()
	for _, p := range list {
		puts, err := p.puts, error(nil)
		if takes(p.id) {
			puts = without(p.puts, func(put *session.Op) bool {
				seen, unread := session.CoversWrite(a.Tx, a.Op.Deps, put)
				err = cmp.Or(err, unread)
				return seen
			})
		}
		if err != nil {
			return nil, err
		}
		if len(puts) > 0 {
			left = append(left, p)
		}
		if len(puts) == len(p.puts) {
			continue
		}
		note.From, p.puts = min(note.From, p.slot), puts
		err = a.unlistMessage(p)
		if err == nil && len(puts) > 0 {
			err = a.keepOtherPuts(p)
		} else if err == nil {
			err = a.vacate(p)
		}
		if err != nil {
			return nil, fmt.Errorf("remove message %s: %w", p.id, err)
		}
	}
	return left, nil
}

// unlistMessage deletes the records that a message has under its id.
func (a *applier) unlistMessage(p *placed) error {
	if a.Head.HasContested { // else the message has no mark to lose
		a.touch(session.RecEdits, p.id)
	}
	if p.entry.Edited {
		if err := a.keepRedactions(p.id); err != nil {
			return err
		}
	}
	return errors.Join(a.deleteIf(!a.Head.Unnamed, a.key(session.RecMessage, p.id)),
		a.deleteIf(p.pinned || p.entry.Edited, a.key(session.RecPin, p.id)),
		a.deleteIf(a.Head.PutAgain, a.key(session.RecPuts, p.id)), a.deleteIf(p.entry.Edited, a.key(session.RecEdits, p.id)))
}

// keepRedactions stores the redactions of a message apart from its edits; see [session.Source.Redactions].
func (a *applier) keepRedactions(id string, more ...vclock.Dot) error {
	by, err := a.source().Redactions(id)
	by = by.Merge(vclock.Of(more...))
	if err != nil || by.IsEmpty() {
		return err
	}
	return a.store(session.RecWithdrawn, id, by)
}

// vacate deletes the records that a message has under its slot.
func (a *applier) vacate(p *placed) error {
	space, id := a.Op.Space, a.Op.Session
	return errors.Join(a.deleteIf(p.system, session.SystemKey(space, id, p.slot)), a.deleteIf(p.chatKey != nil, p.chatKey),
		a.deleteIf(p.entry.Called, session.ResultsKey(space, id, p.slot)),
		putEntry(a.Tx, space, id, p.slot, session.LogEntry{Dot: p.entry.Dot, Shown: p.entry.Dot}))
}

func (a *applier) deleteIf(stored bool, key []byte) error {
	if !stored {
		return nil
	}
	return a.Tx.Delete(key)
}

// keepOtherPuts leaves a message to the puts of its id that the removal had not seen, and to the edits of those.
func (a *applier) keepOtherPuts(p *placed) error {
	at := session.Location{Slot: p.slot}
	for _, put := range p.puts {
		at.Puts = append(at.Puts, put.Dot)
	}
	slices.SortFunc(at.Puts[1:], vclock.Dot.Compare)
	if err := a.putLocated(p.id, at); err != nil || !p.entry.Edited {
		return err
	}
	p.entry.Edited = false
	_, err := session.ClearPrefix(a.Tx, a.key(session.RecSkip, ""), -1) // the message may no longer be redacted
	if err = errors.Join(err, putEntry(a.Tx, a.Op.Space, a.Op.Session, p.slot, p.entry)); err != nil {
		return err
	}
	err = a.replay(p.slot, func(op *session.Op) session.Body {
		edit, _ := op.Body.(session.Edit)
		if redact, _ := op.Body.(session.Redact); cmp.Or(edit.Message, redact.Message) == p.id {
			return op.Body
		}
		return nil
	})
	if err == nil {
		p.entry, err = session.LogEntryAt(a.Tx, a.Op.Space, a.Op.Session, p.slot)
	}
	return err
}

// replay applies intact ops of the log again, from a slot on. part returns what to apply of an op, or nil.
func (a *applier) replay(from uint64, part func(*session.Op) session.Body) error {
	var repeated []session.RetriedWrite
	for slot := from; slot < a.slot; slot++ {
		op, err := a.source().OpInSlot(slot)
		if err == nil && part(&op) != nil {
			op, err = a.source().Remains(op)
		}
		if err != nil {
			return err
		}
		again := op
		again.Body = part(&op)
		if again.Body == nil || op.Fate != session.Intact {
			continue
		}
		repeats, err := a.repeatsOf(&op)
		if err = errors.Join(err, a.applyAgain(&again, slot)); err != nil {
			return err
		}
		if len(repeats) > 0 && MergesByOrder(op.Body) {
			repeated = append(repeated, writeOf(&op, repeats))
		}
	}
	for _, w := range repeated {
		if err := a.mergeRepeat(w); err != nil {
			return err
		}
	}
	return nil
}

// clear removes the context, the tool calls and the texts that the op's author had seen.
func (a *applier) clear(x *session.Remove, note *session.Scrub) error {
	m, deps := a.Head, a.Op.Deps
	cleared, err := a.source().Cleared()
	if err != nil {
		return err
	}
	first, err := a.firstSlotOf(deps, cleared.Seen)
	if err != nil {
		return err
	}
	note.From = min(note.From, first)
	if x.Scope == session.AllExpired {
		note.Before = cleared.Seen
	}
	cleared.Seen = cleared.Seen.Merge(deps)
	if x.Scope != session.AllReplaced {
		cleared.Reset = cleared.Reset.Merge(deps)
	}
	if rank := session.RankOf(a.Op); rank.Compare(m.Removals.LastClear) > 0 {
		m.Removals.LastClear = rank
	}
	if err := a.store(session.RecCleared, "", cleared); err != nil {
		return err
	}
	if err := errors.Join(a.clearLedgers(x), texts.Clear(a.Tx, a.source(), cleared.Seen)); err != nil {
		return err
	}
	mergesAnew := m.HasRepeats
	if !mergesAnew {
		if mergesAnew, err = a.lacksCauses(); err != nil {
			return err
		}
	}
	// A concurrent retry of a removed write goes too. HasRepeats does not tell of the retries of text edits.
	if mergesAnew || m.HasTexts {
		if first, err = a.firstSlotOf(a.before, cleared.Seen); err != nil {
			return err
		}
		note.From = min(note.From, first)
	}
	if !mergesAnew {
		return a.clearSeenContext(cleared.Seen)
	}
	// A removed retry, or a write whose causes the author lacked, may have replaced a write that stays. That one counts again.
	if err := a.clearContext(func(vclock.Dot) bool { return true }); err != nil {
		return err
	}
	return a.replay(first, func(op *session.Op) session.Body {
		if leaves, sets := session.LeavesOf(op.Body); sets {
			return session.Set{Leaves: leaves}
		}
		if _, adjusts := op.Body.(session.Adjust); adjusts {
			return op.Body
		}
		return nil
	})
}

// lacksCauses reports whether the op's author had seen an op without an applied op that precedes it. That happens if
// the author's session had holes. It reads the last op that the author had seen of each origin.
func (a *applier) lacksCauses() (bool, error) {
	unseen := a.before.Beyond(a.Op.Deps)
	if unseen.IsEmpty() {
		return false, nil
	}
	for origin, seq := range a.Op.Deps.All() {
		last := vclock.Dot{Origin: origin, Seq: min(seq, a.before.At(origin))}
		if last.Seq == 0 {
			continue
		}
		seen, _, err := session.CoveredOp(a.Tx, a.Op.Space, a.Op.Session, last)
		if err == nil {
			err = session.Widen(a.Tx, &seen)
		}
		if errors.Is(err, session.ErrHistoryAway) { // its causes are unknown here
			return true, nil
		}
		if err != nil {
			return false, err
		}
		for other := range unseen.All() {
			if seen.Deps.At(other) > a.Op.Deps.At(other) {
				return true, nil
			}
		}
	}
	return false, nil
}

// firstSlotOf returns a slot before which the log has no op that v covers and since does not.
func (a *applier) firstSlotOf(v, since vclock.Vector) (uint64, error) {
	others := a.Head.Vector
	for origin := range v.Beyond(since).All() {
		others = others.Without(origin)
	}
	return firstMissing(a.Tx, a.Op.Space, a.Op.Session, a.logged(), since.Merge(others))
}

func (a *applier) clearContext(gone func(vclock.Dot) bool) error {
	m := a.Head
	m.BesideKeys = false
	return errors.Join(
		thin(a, session.RecRegister, &m.HasRegisters, conflict.DecodeRegister, func(_ string, reg conflict.Register) (conflict.Register, bool) {
			reg = registerWithout(reg, gone)
			return reg, len(reg.Values) > 0
		}),
		thin(a, session.RecCounter, &m.HasCounters, conflict.DecodeCounter, func(_ string, n conflict.Counter) (conflict.Counter, bool) {
			n = counterWithout(n, gone)
			return n, len(n.Additions) > 0
		}),
		thin(a, session.RecSet, &m.HasSets, conflict.DecodeSet, func(_ string, s conflict.Set) (conflict.Set, bool) {
			s = setWithout(s, "", gone)
			return s, len(s.Elements) > 0
		}))
}

func (a *applier) clearLedgers(x *session.Remove) error {
	takes := x.Takes()
	return thin(a, session.RecTool, &a.Head.HasTools, session.LedgerDecoder, func(key string, l session.Ledger) (session.Ledger, bool) {
		if takes(session.CallerOf(key)) {
			l = without(l, func(c session.StoredClaim) bool { return a.Op.Deps.Covers(c.Dot) })
		}
		return l, len(l) > 0
	})
}

// thin replaces each record of a kind by its rest, and deletes the record if nothing is left. has is the head's flag for the kind.
func thin[T binaryAppender](a *applier, kind byte, has *bool, decode session.RecordDecoder[T], rest func(name string, v T) (T, bool)) error {
	if !*has {
		return nil
	}
	all, err := session.ScanNamed(a.Tx, a.Op.Space, a.Op.Session, kind, decode)
	*has = false
	for _, name := range session.SortedKeys(all) {
		v, some := rest(name, all[name])
		if some && kind != session.RecTool {
			a.Head.NotePath(name)
		}
		*has = *has || some
		if !some {
			a.touch(kind, name)
			err = a.Tx.Delete(a.key(kind, name))
		} else if !bytes.Equal(v.AppendBinary(nil), all[name].AppendBinary(nil)) {
			err = a.store(kind, name, v)
		}
		if err != nil {
			break
		}
	}
	return err
}

// reduceOnArrival takes from the op what earlier removals and redactions have taken away, and notes that its content is to
// leave the disk. known are the commands under its key.
func (a *applier) reduceOnArrival(known []session.KeyedCommand) error {
	m, op := a.Head, a.Op
	if op.Fate == session.Removed { // its removal is on the way, and will take the other tries of the request
		m.Removals.Note(a.slot, session.RemovalOnItsWay)
	}
	if op.Fate != session.Intact && len(known) > 0 && MergesByOrder(op.Body) {
		m.HasRepeats = true
	}
	fate, err := a.fateOnArrival(known)
	if err != nil || fate <= op.Fate {
		return err
	}
	a.Op = new(session.Reduced(*op, fate))
	return a.noteScrub(a.slot, a.slot)
}

func (a *applier) fateOnArrival(known []session.KeyedCommand) (session.Fate, error) {
	_, puts := a.Op.Body.(session.Put)
	_, edits := a.Op.Body.(session.Edit)
	_, completes := a.Op.Body.(session.Complete)
	_, claims := a.Op.Body.(session.Claim)
	switch {
	case edits || completes || session.RemovesElements(a.Op.Body):
		return a.source().FateOf(a.Op)
	case claims || len(known) == 0 || !a.Head.HasRemovals(): // only a retry can have been removed already
		return session.Intact, nil
	case !puts:
		return a.source().FateOf(a.Op)
	}
	repeats, err := session.RepeatsAmong(a.Tx, a.Op, known)
	for i := range repeats {
		// Two tries may have stored different hearsay, so an index may be another message. A compaction takes only what it names.
		if id := session.MessageID(&repeats[i]); id != session.MessageID(a.Op) {
			if compacted, err := a.source().Compacted(id); err != nil {
				return session.Intact, err
			} else if compacted {
				continue
			}
		}
		if fate, err := a.source().FateOf(&repeats[i]); fate == session.Removed || err != nil {
			return fate, err
		}
	}
	return session.Intact, err
}

// mergeReduced applies an op that is not intact.
func (a *applier) mergeReduced() error {
	x, puts := a.Op.Body.(session.Put)
	switch edit, edits := a.Op.Body.(session.Edit); {
	case a.Op.Fate == session.Blanked && edits:
		return a.change(edit.Message, func(e *session.StoredEdits) { e.Blanked = !e.Redacted })
	case a.Op.Fate == session.Blanked:
		return a.applyBody()
	case puts:
		return a.own(&x)
	}
	return nil
}

// noteScrub notes that the op has removed content in a range of slots.
func (a *applier) noteScrub(from, to uint64) error {
	note := session.Scrub{Space: a.Op.Space, Session: a.Op.Session, Cause: a.slot, From: from, To: to}
	return a.Tx.Put(note.Key(), note.Value())
}

// noteRedacted notes where the content lies that the op is about to redact.
func (a *applier) noteRedacted(id string) error {
	slot, live, err := a.seen(id)
	if err != nil || !live && !a.Head.HasRemovals() {
		return err
	}
	claimed, err := a.firstClaimOf(id)
	if err != nil {
		return err
	}
	if !live { // its results stay after a compaction, and all of it is still on the disk after an expiry
		expired, err := session.ScrubsFrom(a.Tx, a.key(session.RecExpired, ""), nil, 1)
		for _, n := range expired {
			claimed = min(claimed, n.From)
		}
		return errors.Join(err, a.keepRedactions(id, a.Op.Dot), a.noteScrub(claimed, a.slot))
	}
	e, row, err := session.EntryOrRow(a.Tx, a.Op.Space, a.Op.Session, slot)
	if err == nil && e.Edited { // an edited message is in no stub
		err = a.keepRedactions(id, a.Op.Dot)
	}
	if err != nil {
		return err
	}
	if e.Edited || row != nil || claimed < a.slot || a.Head.PutAgain {
		return a.noteScrub(min(slot, claimed), a.slot)
	}
	return a.noteScrub(slot, slot)
}

// firstClaimOf returns the slot of the first claim of a message's calls, or the op's slot if there is none.
func (a *applier) firstClaimOf(id string) (slot uint64, _ error) {
	slot = a.slot
	if !a.Head.HasTools {
		return slot, nil
	}
	for e, err := range a.Tx.Scan(a.key(session.RecTool, id+":"), nil, false) {
		var claims session.Ledger
		if err == nil {
			claims, _, err = session.ReadNamed(a.Tx, e.Key, session.LedgerDecoder)
		}
		for i := 0; i < len(claims) && err == nil; i++ {
			var rec session.Record
			rec, _, err = session.RecordAt(a.Tx, a.Op.Space, claims[i].Dot)
			slot = min(slot, max(rec.Slot, 1))
		}
		if err != nil {
			return 0, err
		}
	}
	return slot, nil
}

// NoteRestored has an op emptied again if it was removed: a repair may have fetched it from a node that still had it whole.
func NoteRestored(tx session.Tx, op *session.Op, slot uint64) error {
	m, err := session.HeadAt(tx, op.Space, op.Session)
	if err != nil || m == nil || slot == 0 || !m.HasEdits && !m.HasRemovals() {
		return unlessDamage(err) // a rebuild writes all notes again
	}
	pending, err := session.ScrubsFrom(tx, session.ScrubPrefix(op.Space, op.Session), nil, -1)
	if err != nil || slices.ContainsFunc(pending, func(n session.Scrub) bool { return n.Cause == slot || n.From <= slot && slot <= n.To }) {
		return unlessDamage(err) // the core may lack the op that has removed this one
	}
	return (&applier{Tx: tx, Op: op, slot: slot}).noteScrub(slot, slot)
}
