package merge

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// stubsOf lists the stubs of a session. With an error it returns those before the damaged one.
func stubsOf(r session.Reader, space, sessionID string) (list []*session.Stub, _ error) {
	for e, err := range r.Scan(session.NamedKey(space, sessionID, session.RecStub, ""), nil, false) {
		var s *session.Stub
		if err == nil {
			s, err = session.ParseStub(session.Entry{Key: e.Key, Value: bytes.Clone(e.Value)})
		}
		if err != nil {
			return list, err
		}
		list = append(list, s)
	}
	return list, nil
}

// unlessDamage drops an error about a damaged record.
func unlessDamage(err error) error {
	if errors.Is(err, session.ErrCorrupt) {
		return nil
	}
	return err
}

// ApplyStubBefore applies the messages of a delivered stub whose numbers are below seq, and reports whether all are applied
// now. The caller has applied the earlier ops of the feed. It stores the gaps and applies the message that follows the
// stub in the same transaction, which it must not keep after an error such as [session.ErrStubMisfit].
func ApplyStubBefore(s *session.Stub, tx session.Tx, space string, seq vclock.Seq) (done bool, err error) {
	if s.Rows[s.Applied].Seq >= seq {
		return false, nil
	}
	m, err := session.HeadAt(tx, space, s.Session)
	if err == nil {
		err = stubFits(s, tx, space, m)
	}
	if err == nil && s.Applied == 0 {
		err = takeNames(s, tx, space, m)
	}
	if err != nil {
		return false, err
	}
	a := applier{Tx: tx, Head: m, Op: &session.Op{Space: space, Session: s.Session}}
	first := m.Slots + 1
	for ; s.Applied < len(s.Rows) && s.Rows[s.Applied].Seq < seq; s.Applied++ {
		row, rank := &s.Rows[s.Applied], conflict.Rank{Stamp: s.Rows[s.Applied].Stamp, Dot: s.Dot(s.Applied)}
		if m.Line.Tip.Compare(rank) >= 0 {
			return false, session.ErrStubMisfit
		}
		m.Slots++
		m.Cover(rank.Dot)
		row.Slot, a.slot = m.Slots, m.Slots
		parent := m.Tail.Slot
		if s.Roots {
			parent = 0
		}
		if err := a.addToLine(parent, rank); err != nil {
			return false, err
		}
		m.Messages++
		m.Tail, s.After = session.Tail{Slot: row.Slot}, row.Seq
	}
	part := session.Stub{Origin: s.Origin, Rows: s.Rows[:s.Applied], Names: s.Names}
	if err := part.Store(tx, space, s.Session); err != nil {
		return false, err
	}
	m.HasStubs = true
	if err := a.listRows(first, s.Roots); err != nil {
		return false, err
	}
	if err := putRuns(tx, space, s.Session, m); err != nil {
		return false, err
	}
	return s.Applied == len(s.Rows), session.PutHead(tx, space, s.Session, m)
}

// stubFits checks that the next row follows the session's latest message, and that no op of the session waits.
func stubFits(s *session.Stub, r session.Reader, space string, m *session.Head) error {
	if !m.TakesStubs() || m.Line.Tip.Dot != (vclock.Dot{Origin: s.Origin, Seq: s.After}) || m.Vector.Covers(s.Dot(s.Applied)) {
		return session.ErrStubMisfit
	}
	for _, err := range r.Scan(session.WaitPrefix(space, s.Session), nil, false) {
		return cmp.Or(err, session.ErrStubMisfit)
	}
	return nil
}

// takeNames checks that no other origin has used an id or a key of the stub, and counts the rows that continue a batch.
func takeNames(s *session.Stub, tx session.Tx, space string, m *session.Head) error {
	if m.Vector.Len() > 1 { // this node may have ops that the core node lacks
		if err := namesFree(s, tx, space); err != nil {
			return err
		}
	}
	if s.Continued == 0 {
		return nil
	}
	known, err := session.KeyRecordAt(tx, space, s.Session, s.Key)
	if err != nil || len(known) != 1 || known[0].DotAt(known[0].Count) != s.Dot(0) {
		return cmp.Or(err, session.ErrStubMisfit)
	}
	known[0].Count += uint64(s.Continued)
	return putCommands(tx, space, s.Session, s.Key, known)
}

func namesFree(s *session.Stub, r session.Reader, space string) error {
	ours := map[string]bool{}
	for hash := range slices.Chunk(s.Names, session.NameHashBytes) {
		ours[string(hash)] = true
	}
	for _, kind := range []byte{session.RecMessage, session.RecKey, session.RecStub} {
		prefix := session.NamedKey(space, s.Session, kind, "")
		for e, err := range r.Scan(prefix, nil, false) {
			if err != nil {
				return err
			}
			var hashes []byte
			switch name := string(e.Key[len(prefix):]); kind {
			case session.RecMessage:
				hashes = session.NameHash(name)
			case session.RecKey:
				hashes = session.KeyHash(s.Session, name)
			default:
				hashes = (&session.Unpacker{Rest: e.Value}).Bytes()
			}
			for hash := range slices.Chunk(hashes, session.NameHashBytes) {
				if ours[string(hash)] {
					return session.ErrStubMisfit
				}
			}
		}
	}
	return nil
}

// removeStubs marks the session's stubs as removed if x takes all their messages. Any other removal needs the ops of those
// messages, and gets an error that wraps [session.ErrHistoryAway].
func (a *applier) removeStubs(x *session.Remove) error {
	if !a.Head.HasLiveStubs() {
		return nil
	}
	space, id := a.Op.Space, a.Op.Session
	stubs, err := stubsOf(a.Tx, space, id)
	if err != nil || len(stubs) == 0 {
		return err
	}
	seenAll, names := true, map[string]bool{}
	for _, s := range stubs {
		seenAll = seenAll && a.Op.Deps.Covers(s.Dot(len(s.Rows)-1))
		for hash := range slices.Chunk(s.Names[:len(s.Rows)*session.NameHashBytes], session.NameHashBytes) {
			names[string(hash)] = true
		}
	}
	inStub := func(message string) bool { return names[string(session.NameHash(message))] }
	if x.Scope == session.OnlyMessages || !seenAll || slices.ContainsFunc(x.Keep, inStub) {
		_, lack := session.LogEntryAt(a.Tx, space, id, stubs[0].Rows[0].Slot)
		return cmp.Or(nothingLeftOut(a.Tx, space, id, nil), lack) // the first error names all that must be fetched
	}
	edits, err := session.ScanNamed(a.Tx, space, id, session.RecEdits, session.EditsDecoder)
	for _, message := range session.SortedKeys(edits) {
		if err == nil && inStub(message) {
			err = a.unlistMessage(&placed{id: message, entry: session.LogEntry{Edited: true}})
		}
	}
	for i := 0; i < len(stubs) && err == nil; i++ {
		stubs[i].Removed = true
		err = stubs[i].Store(a.Tx, space, id)
	}
	return err
}
