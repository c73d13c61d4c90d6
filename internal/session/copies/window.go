package copies

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/resent"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/vclock"
)

// window is the end of a session's log, from the last slot that all later ops had seen.
type window struct {
	session.Source
	feeds    [][]*write // the ops of each origin, by number
	messages []*message // by rank
	byID     map[string]*message
}

// write is an op in a window.
type write struct {
	session.Op // with all that its author had seen
	slot       uint64
	entry      session.LogEntry
	message    *message // that the op puts, or nil
}

// message is a message in a window. It may have been removed.
type message struct {
	*write            // the put that is shown
	puts     []*write // several, after retries at several nodes
	id, role string
	words    string              // what the put says, without spacing; empty if the put is emptied
	call     string              // the id of the tool call that it makes
	result   string              // the id of the tool call that it answers
	tag      session.OriginalTag // of hearsay: names its original, if the program has sent an id
	itemTag  session.OriginalTag // that hearsay has if it came with the item id of this message
	turn     *turn               // nil if no response has it
	hearsay  bool
	live     bool
	removers []*write // the ops of clients that redact or remove it

	behind     *message // a piece of hearsay that stays, and stood before a copy of this message
	neededCopy *message // a copy of this call that must stay, because the result is tied to it
	drop       bool     // it is a copy, or belongs to a stopped turn
	movedTo    *message // of a result: the same result, stored again for the original of its call
	settled    *write   // the removal by which settling has dropped it
	survivor   string   // with drop: the message that says the same, if that is certain
}

// turn is the record of a response.
type turn struct {
	Input, Output []string
	Waiting       []string
	Response      struct {
		Created   uint64 `json:"created_at"`
		Completed uint64 `json:"completed_at"`
	}
	Doubt said.Doubt
	Apart json.RawMessage

	closing *message
	stopped bool
}

func (m *message) rank() conflict.Rank { return session.RankOf(&m.Op) }

func (m *message) put() session.Put {
	put, _ := m.Body.(session.Put)
	return put
}

// intact reports whether the session shows the message with a text.
func (m *message) intact() bool { return m.live && m.Fate == session.Intact && len(m.removers) == 0 }

// isEmptied reports whether a client has redacted or removed the message, and its text is gone.
func (m *message) isEmptied() bool { return m.words == "" && len(m.removers) > 0 }

// answersResentCall reports whether the message is the result of a call that is hearsay.
func (m *message) answersResentCall() bool { return session.IsResent(m.put().CallOf) }

// seenBy reports whether a version has the message.
func (m *message) seenBy(v vclock.Vector) bool {
	return slices.ContainsFunc(m.puts, func(put *write) bool { return v.Covers(put.Dot) })
}

// saw reports whether an author of the message had seen another one.
func (m *message) saw(other *message) bool {
	return slices.ContainsFunc(m.puts, func(put *write) bool {
		return (put == m.write || !put.isProtectingPut()) && other.seenBy(put.Deps)
	})
}

// isProtectedFrom reports whether an editor's second put of the message is concurrent with a removal.
func (m *message) isProtectedFrom(removal *write) bool {
	return slices.ContainsFunc(m.puts, func(put *write) bool {
		return put.isProtectingPut() && !put.Deps.Covers(removal.Dot) && !removal.Deps.Covers(put.Dot)
	})
}

// edited reports whether a live message has an edit, or the put that an editor writes ahead of one.
func (m *message) edited() bool {
	return m.loggedPut().entry.Edited || slices.ContainsFunc(m.puts, (*write).isProtectingPut)
}

// isProtectingPut reports whether an op has the form of the second put that an editor writes; see build/stopped.go.
func (op *write) isProtectingPut() bool {
	put, _ := op.Body.(session.Put)
	return op.Imported && op.Key == "" && session.IsOfEndpoint(put.ID) && !session.IsMoved(put.ID)
}

// removedWithoutSeeing reports whether somebody who had not seen another message has redacted or removed this one.
func (m *message) removedWithoutSeeing(other *message) bool {
	return slices.ContainsFunc(m.removers, func(taker *write) bool { return !other.seenBy(taker.Deps) })
}

// comparedVersion returns the version with which the author of a message has compared its request.
func (m *message) comparedVersion() vclock.Vector {
	if m.turn == nil {
		return m.Deps
	}
	return m.turn.withoutUnseenOps(m.Deps)
}

// withoutUnseenOps returns a version without the ops that arrived while the model answered.
func (t *turn) withoutUnseenOps(v vclock.Vector) vclock.Vector {
	for _, text := range t.Doubt.Unseen {
		first, err := vclock.ParseDot(text)
		if err != nil || !v.Covers(first) { // any client can write metadata
			continue
		}
		v = v.Without(first.Origin)
		if first.Seq > 1 {
			v = v.With(vclock.Dot{Origin: first.Origin, Seq: first.Seq - 1})
		}
	}
	return v
}

// readWindow reads the log from a slot on, and further back until it has all that is concurrent with what it has read.
func readWindow(src session.Source, from uint64) (*window, error) {
	w := &window{Source: src, byID: map[string]*message{}}
	var log []*write
	for end := src.Head.Slots + 1; from < end; {
		part, err := w.readSlots(from, end)
		if err != nil {
			return nil, err
		}
		log, end = append(part, log...), from
		origins := map[vclock.Origin]bool{}
		for _, op := range part {
			seen := op.Deps
			put, _ := op.Body.(session.Put)
			if op.entry.Again && op.isProtectingPut() { // a removal may have left the message to this put
				at, live, err := session.LocateMessage(w.Reader, w.Space, w.Session, w.Head, put.ID)
				if err != nil {
					return nil, err
				}
				if live {
					from = min(from, at.Slot)
				}
			}
			if said.HasUnseen(put.Metadata) {
				seen = turnOf(op).withoutUnseenOps(seen)
			} else if origins[op.Dot.Origin] { // the op had seen all that the first op of its origin had
				continue
			}
			origins[op.Dot.Origin] = true
			first, err := w.firstUncovered(seen)
			if err != nil {
				return nil, err
			}
			from = min(from, first)
		}
	}
	w.indexLog(log)
	return w, nil
}

// firstUncovered returns the slot of the first op that a version lacks.
func (w *window) firstUncovered(seen vclock.Vector) (uint64, error) {
	for dot, err := range merge.UncoveredOps(w.Reader, w.Space, w.Session, w.Head, seen) {
		if err != nil {
			return 0, err
		}
		slot, _, err := merge.SlotOfOp(w.Reader, w.Space, w.Session, dot)
		return max(slot, 1), err
	}
	return w.Head.Slots, nil
}

func (w *window) readSlots(from, end uint64) (part []*write, _ error) {
	for slot := from; slot < end; slot++ {
		entry, err := session.LogEntryAt(w.Reader, w.Space, w.Session, slot)
		if err != nil {
			return nil, err
		}
		op, err := session.WideAt(w.Reader, w.Space, entry.Dot)
		if err != nil {
			return nil, err
		}
		part = append(part, &write{Op: op, slot: slot, entry: entry})
	}
	return part, nil
}

// indexLog finds the feeds, the messages and the turns in a part of the log.
func (w *window) indexLog(log []*write) {
	feedOf := map[vclock.Origin]int{}
	for _, op := range log {
		if _, known := feedOf[op.Dot.Origin]; !known {
			feedOf[op.Dot.Origin], w.feeds = len(w.feeds), append(w.feeds, nil)
		}
		at := feedOf[op.Dot.Origin]
		w.feeds[at] = append(w.feeds[at], op)
		w.notePut(op)
	}
	for _, op := range log {
		w.noteRemoval(op)
	}
	for _, m := range w.messages {
		m.readContent()
		w.noteTurn(m)
	}
	slices.SortFunc(w.messages, func(a, b *message) int { return a.rank().Compare(b.rank()) })
}

func (w *window) notePut(op *write) {
	id := session.MessageID(&op.Op)
	m := w.byID[id]
	switch {
	case id == "" || m == nil && op.entry.Again: // the message is older than the window
		return
	case m == nil:
		m = &message{write: op, id: id, hearsay: session.IsResent(id), tag: session.TagIn(id), itemTag: session.TagOfMessage(w.Session, id)}
		w.byID[id], w.messages = m, append(w.messages, m)
	}
	op.message, m.puts = m, append(m.puts, op)
	m.live = m.live || op.entry.Message
	if session.RankOf(&op.Op).Compare(m.rank()) < 0 {
		m.write = op
	}
}

// loggedPut returns the put in whose slot the log has the message.
func (m *message) loggedPut() *write {
	return m.puts[max(slices.IndexFunc(m.puts, func(put *write) bool { return put.entry.Message }), 0)]
}

func (w *window) noteRemoval(op *write) {
	if x, redacts := op.Body.(session.Redact); redacts && w.byID[x.Message] != nil {
		w.byID[x.Message].removers = append(w.byID[x.Message].removers, op)
	}
	x, _ := op.Body.(session.Remove)
	if x.Partial { // the clearing does not list all that it takes
		for _, m := range w.messages {
			if !m.live && m.seenBy(op.Deps) {
				m.removers = append(m.removers, op)
			}
		}
	}
	for i, id := range x.Messages {
		switch m := w.byID[id]; {
		case m == nil || m.live && !m.isProtectedFrom(op):
		case !x.Settles:
			m.removers, m.drop = append(m.removers, op), m.drop || m.live // an editor's put holds only against settling
		case i < len(x.Survivors):
			m.drop, m.survivor, m.settled = true, x.Survivors[i], op
		}
	}
	for i := 0; i < len(w.messages) && x.Scope != session.OnlyMessages; i++ { // a clearing does not list what was settled
		m := w.messages[i]
		if m.live && m.settled != nil && op.Deps.Covers(m.settled.Dot) && m.isProtectedFrom(op) {
			m.removers = append(m.removers, op)
		}
	}
}

func (w *window) noteTurn(closer *message) {
	if !said.IsClosing(closer.id) {
		return
	}
	t := turnOf(closer.write)
	t.closing = closer
	for _, id := range slices.Concat(t.Input, t.Output, []string{closer.id}) {
		if m := w.byID[id]; m != nil && m.turn == nil {
			m.turn = t
		}
	}
}

// turnOf returns the record in a closing message. It is empty if the message has none, or was imported from elsewhere.
func turnOf(op *write) *turn {
	put, _ := op.Body.(session.Put)
	var members map[string]json.RawMessage
	var t turn
	if op.Imported || json.Unmarshal(put.Metadata, &members) != nil || json.Unmarshal(members[said.ResponseMember], &t) != nil {
		return &turn{}
	}
	return &t
}

// readContent sets what a message says. References to large values count by the hashes of these values.
func (m *message) readContent() {
	put := m.put()
	m.role = modelapi.RoleFor(put.Role)
	if strings.HasPrefix(m.id, "rs_cw") {
		m.role = resent.Reasoning
	}
	if m.Fate != session.Intact {
		for _, call := range session.CallsOf(&put) { // a redaction leaves the ids
			m.call = call.ID
		}
		return
	}
	put.Content, put.More = large.Unplaced(put.Content), large.Unplaced(put.More)
	said := modelapi.Read(session.StoredPut(&put))
	var words strings.Builder
	for _, call := range said.Calls {
		m.call = call.ID
		words.WriteString(call.ID + call.Name + string(call.Arguments))
	}
	for _, result := range said.Results {
		m.result = result.ID
		said.Parts = append(said.Parts, result.Parts...)
	}
	for _, part := range said.Parts {
		words.WriteString(part.Text)
	}
	if words.Len() == 0 { // a picture, for example
		words.Write(put.Content)
		words.Write(put.More)
	}
	m.words = resent.Bare(words.String())
}
