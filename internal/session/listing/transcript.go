package listing

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// Transcript reads what was said in a session, by the slots of this node's log. It serves the node's search.
type Transcript struct {
	rd views.Reading
	at place
}

// TranscriptOf opens the transcript of a session. It returns nil if clients do not see the session.
func TranscriptOf(r session.Reader, space, sessionID string) (*Transcript, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil || m == nil || !m.Visible() {
		return nil, err
	}
	return transcriptAt(r, space, place{Session: sessionID, Head: m}), nil
}

func transcriptAt(r session.Reader, space string, at place) *Transcript {
	rd := views.Read(r, space, at.Session, at.Head)
	rd.HidesOvertaken = true
	return &Transcript{rd, at}
}

// Transcripts visits the sessions that [List] reads, in its order, until visit returns false. The transcript is nil for a
// session that does not match. Limit and Skips must be zero.
func Transcripts(r session.Reader, space string, q ListQuery, visit func(*Transcript) (more bool, err error)) error {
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
func (t *Transcript) Session() string { return t.rd.Session }

// Next is the [ListQuery].After with which [Transcripts] goes on behind this session.
func (t *Transcript) Next() string { return t.at.token() }

// Matches reports whether the session passes the filters of a list, other than its name.
func (t *Transcript) Matches(q ListQuery) bool { return q.matches(t.rd.Session, t.rd.Head) }

// Active is the time of the session's last activity.
func (t *Transcript) Active() time.Time { return t.rd.Head.Active().Time() }

// Slots is the last slot of the log, or 0 if the session has neither messages nor results of tools.
func (t *Transcript) Slots() uint64 {
	if m := t.rd.Head; m.Messages > 0 || m.HasTools {
		return m.Slots
	}
	return 0
}

// Vacated reports, without a read, whether a removal has left nothing at a slot.
func (t *Transcript) Vacated(slot uint64) bool {
	return !t.rd.Head.HasTools && t.rd.NearestInRun(slot, false) != slot
}

// At reads a slot. said is the message there as it is shown now, or a result in the ledger; that has the id of the calling
// message, if known, and is [views.SyntheticRecorded]. changed is the slot of an earlier message that the op has changed, or 0.
func (t *Transcript) At(slot uint64) (said *session.Message, changed uint64, err error) {
	rd := &t.rd
	e, row, err := session.EntryOrRow(rd.Reader, rd.Space, rd.Session, slot)
	switch {
	case err != nil:
		return nil, 0, err
	case row != nil:
		return nil, 0, session.AwayError(rd.Space, e.Dot)
	case e.Message:
		msg, err := rd.ReadMessage(views.Stop{Slot: slot, Entry: &e})
		return &msg, 0, err
	case !rd.Head.HasEdits && !rd.Head.HasTools && !e.Again:
		return nil, 0, nil
	}
	op, _, err := session.OutlineAt(rd.Reader, rd.Space, e.Dot)
	if err != nil {
		return nil, 0, err
	}
	var id string
	if x, ok := op.Body.(session.Complete); ok {
		if fate, err := rd.FateOf(&op); fate != session.Intact || err != nil {
			return nil, 0, err
		}
		claim, _, err := session.ClaimAt(rd.Reader, rd.Space, rd.Session, op.Deps, x.Claim)
		if session.IsApprovalKey(claim.Key) { // it is no result of a tool
			return nil, 0, err
		}
		said = &session.Message{Role: session.RoleTool, Content: x.Result, At: op.Stamp.Time(), Synthetic: views.SyntheticRecorded}
		if message, _, ok := session.ParseCallName(claim.Key); ok {
			said.ID, said.ToolCallID = message, claim.Key
		}
		return said, 0, err
	} else if x, ok := op.Body.(session.Edit); ok {
		id = x.Message
	} else if x, ok := op.Body.(session.Redact); ok {
		id = x.Message
	} else if e.Again {
		id = session.MessageID(&op)
	} else {
		return nil, 0, nil
	}
	at, _, err := rd.Find(id)
	return nil, at.Slot, err
}

// Writer returns the outline of the op that is shown at a slot. All nodes show the same op there, under other slots.
func (t *Transcript) Writer(slot uint64) (session.Op, error) {
	e, _, err := session.EntryOrRow(t.rd.Reader, t.rd.Space, t.rd.Session, slot)
	if err != nil {
		return session.Op{}, err
	}
	dot := e.Dot
	if e.Message {
		dot = e.Shown
	}
	op, _, err := session.OutlineAt(t.rd.Reader, t.rd.Space, dot)
	return op, err
}

// Withdrawn reports whether said is a result in the ledger that must not be shown, because the message with the call was
// redacted, or a message with the result was redacted or edited.
func (t *Transcript) Withdrawn(said *session.Message) (bool, error) {
	id, index, called := session.ParseCallName(said.ToolCallID)
	if said.Synthetic != views.SyntheticRecorded || !called || !t.rd.Head.HasEdits {
		return false, nil
	}
	at, ok, err := t.rd.Find(id)
	if !ok {
		return false, err
	}
	if caller, _, err := t.rd.Message(views.Stop{Slot: at.Slot}, false); caller.Redacted || err != nil {
		return true, err
	}
	results, err := t.rd.Results(at.Slot)
	return slices.ContainsFunc(results, func(s views.Stop) bool { return s.Call == index && s.Entry.Edited }), err
}
