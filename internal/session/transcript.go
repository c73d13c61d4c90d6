package session

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Transcript reads what was said in a session, by the slots of this node's log. It serves the node's search.
type Transcript struct {
	rd reading
	at place
}

// TranscriptOf opens the transcript of a session. It returns nil if clients do not see the session.
func TranscriptOf(r Reader, space, session string) (*Transcript, error) {
	m, err := metaAt(r, space, session)
	if err != nil || m == nil || !m.visible() {
		return nil, err
	}
	return transcriptAt(r, space, place{session: session, m: m}), nil
}

func transcriptAt(r Reader, space string, at place) *Transcript {
	return &Transcript{reading{r: r, space: space, session: at.session, m: at.m, hidesOvertaken: true}, at}
}

// Transcripts visits the sessions that [List] reads, in its order, until visit returns false. The transcript is nil for a
// session that does not match. Limit and Skips must be zero.
func Transcripts(r Reader, space string, q ListQuery, visit func(*Transcript) (more bool, err error)) error {
	page := listPage{r: r, space: space, q: q}
	page.visit = func(p place, wanted bool) (bool, error) {
		if !wanted {
			return visit(nil)
		}
		p.held, p.short = page.last.held, page.last.short
		return visit(transcriptAt(r, space, p))
	}
	return page.fill()
}

// Session is the stored name of the session.
func (t *Transcript) Session() string { return t.rd.session }

// Next is the [ListQuery].After with which [Transcripts] goes on behind this session.
func (t *Transcript) Next() string { return t.at.token() }

// Matches reports whether the session passes the filters of a list, other than its name.
func (t *Transcript) Matches(q ListQuery) bool { return q.matches(t.rd.m) }

// Slots is the last slot of the log, or 0 if the session has neither messages nor results of tools.
func (t *Transcript) Slots() uint64 {
	if m := t.rd.m; m.messages > 0 || m.tools {
		return m.slots
	}
	return 0
}

// At reads a slot. said is the message there as it is shown now, or a result in the ledger; that has the id of the calling
// message, if known, and is [SyntheticRecorded]. changed is the slot of an earlier message that the op has changed, or 0.
func (t *Transcript) At(slot uint64) (said *Message, changed uint64, err error) {
	rd := &t.rd
	e, row, err := entryOrRow(rd.r, rd.space, rd.session, slot)
	switch {
	case err != nil:
		return nil, 0, err
	case row != nil:
		return nil, 0, away(rd.space, e.dot)
	case e.message:
		msg, err := rd.readMessage(stop{slot: slot, entry: &e})
		return &msg, 0, err
	case !rd.m.edits && !rd.m.tools && !e.again:
		return nil, 0, nil
	}
	op, _, err := outlineAt(rd.r, rd.space, e.dot)
	if err != nil {
		return nil, 0, err
	}
	var id string
	if x, ok := op.Body.(Complete); ok {
		claim, _, err := claimAt(rd.r, rd.space, rd.session, op.Deps, x.Claim)
		said = &Message{Role: roleTool, Content: x.Result, At: op.Stamp.Time(), Synthetic: SyntheticRecorded}
		if message, _, ok := ParseCallName(claim.Key); ok {
			said.ID, said.ToolCallID = message, claim.Key
		}
		return said, 0, err
	} else if x, ok := op.Body.(Edit); ok {
		id = x.Message
	} else if x, ok := op.Body.(Redact); ok {
		id = x.Message
	} else if e.again {
		id = MessageID(&op)
	} else {
		return nil, 0, nil
	}
	at, _, err := rd.find(id)
	return nil, at.slot, err
}

// Withdrawn reports whether said is a result in the ledger that must not be shown, because the message with the call was
// redacted, or a message with the result was redacted or edited.
func (t *Transcript) Withdrawn(said *Message) (bool, error) {
	id, index, called := ParseCallName(said.ToolCallID)
	if said.Synthetic != SyntheticRecorded || !called || !t.rd.m.edits {
		return false, nil
	}
	at, ok, err := t.rd.find(id)
	if !ok {
		return false, err
	}
	if caller, _, err := t.rd.message(stop{slot: at.slot}, false); caller.Redacted || err != nil {
		return true, err
	}
	results, err := t.rd.results(at.slot)
	return slices.ContainsFunc(results, func(s stop) bool { return s.call == index && s.entry.edited }), err
}

// SearchKey is where a search record of a session lies. These records are among the session's own, so each purge and each
// rebuild deletes them, also in the releases that do not know them.
func SearchKey(space, session string, slot uint64) []byte {
	return binary.BigEndian.AppendUint64(SearchPrefix(space, session), slot)
}

// SearchPrefix begins each [SearchKey] of a session.
func SearchPrefix(space, session string) []byte { return namedKey(space, session, recSearch, "") }

// IsSearchKey reports whether a key is a [SearchKey].
func IsSearchKey(key []byte) bool {
	rest, ok := bytes.CutPrefix(key, []byte("s/"))
	_, rest, _ = bytes.Cut(rest, []byte{0}) // the space
	_, rest, _ = bytes.Cut(rest, []byte{0}) // the session
	return ok && len(rest) > 0 && rest[0] == recSearch
}

// DropSearch deletes the search records of a session.
func DropSearch(tx Tx, space, session string) error {
	_, err := clearPrefix(tx, SearchPrefix(space, session), -1)
	return err
}
