package session

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/large"
)

// The JSON of an op may refer to values that lie in files of the session; see package internal/format/large. This package
// merges and shows references like any other string. Only a [Reader] that is a [large.Expander] has messages shown
// with their values, because views for models have to look into them.

// largeShare is how many bytes of a value in a file count as one byte of a context.
const largeShare = 16

// expand replaces JSON of the session by what its client wrote, if the reader can read files. It returns the files of
// the values for which a [large.Marker] has put placeholders.
func (rd *reading) expand(texts ...*json.RawMessage) (missing []string, err error) {
	files, ok := rd.r.(large.Expander)
	if !ok || !slices.ContainsFunc(texts, func(text *json.RawMessage) bool { return large.Marked(*text) }) {
		return nil, nil
	}
	rd.pieces.volatile = true // files come and go without a commit
	if marker, ok := files.(large.Marker); ok {
		return marker.ExpandItem(rd.session, texts...)
	}
	for i := 0; err == nil && i < len(texts); i++ {
		*texts[i], err = files.Expand(rd.session, *texts[i])
	}
	return nil, err
}

// Incomplete reports whether a placeholder stands for a large value of the message, because the node lacked the file
// of that value. A missing attachment is in MissingFiles too, but leaves the message itself complete.
func (m *Message) Incomplete() bool {
	return len(m.MissingFiles) > 0 && large.HasPlaceholder(m.Content, m.ToolCalls, m.Metadata, m.More)
}

// ChangeArrived is the type of the notice that the large values of an incomplete change can now be read. The notice
// stands for no op: its Dot is that of the incomplete change, and it does not move the follower's version.
const ChangeArrived = "arrived"

// Incomplete reports whether a placeholder stands for a large value of the change; see [ChangeArrived].
func (c *Change) Incomplete() bool {
	if len(c.MissingFiles) == 0 {
		return false
	}
	return large.HasPlaceholder(c.Context) || c.Message != nil && c.Message.Incomplete() ||
		c.Tool != nil && large.HasPlaceholder(c.Tool.Result)
}

// expandCalls is [reading.expand] for a put of which only the calls are read. Its content was edited, and the file of
// the former content may be gone, so null stands for the large values there.
func (rd *reading) expandCalls(put *Put) (err error) {
	if put.Content, err = large.Expand(put.Content, func(large.Ref) ([]byte, error) { return nil, nil }); err != nil {
		return err
	}
	_, err = rd.expand((*json.RawMessage)(&put.ToolCalls), (*json.RawMessage)(&put.More))
	return err
}

// expandTool is [reading.expand] for the result of a tool call.
func (rd *reading) expandTool(t *Tool) (missing []string, err error) {
	if err := rd.take(large.Size(t.Result)); err != nil {
		return nil, err
	}
	return rd.expand(&t.Result)
}

// marked reports whether a message may refer to large values.
func (m *Message) marked() bool {
	return large.Marked(m.Content) || large.Marked(m.ToolCalls) || large.Marked(m.Metadata) || large.Marked(m.More)
}

// JSON lists the JSON texts that a client wrote in an op.
func (op *Op) JSON() (texts [][]byte) {
	var leaves []Leaf
	switch x := op.Body.(type) {
	case Put:
		return [][]byte{x.Content, x.ToolCalls, x.Metadata, x.More}
	case Edit:
		return [][]byte{x.Content, x.Metadata}
	case Complete:
		return [][]byte{x.Result}
	case Adjust:
		for _, c := range x.Changes {
			texts = append(texts, c.Value)
		}
	case Open:
		leaves = x.Context
	case Set:
		leaves = x.Leaves
	case Transition, Redact, TextEdit, Claim, Expire, Deadline, Erase, Erased, Checkpoint, Relabel, LabelErasure, Unknown:
	}
	for _, l := range leaves {
		texts = append(texts, l.Value)
	}
	return texts
}

// replacedReach is how many of the last ops of a session [FilesReferred] reads.
const replacedReach = 4096

// FilesReferred gives the files that hold large values of the last ops of a session. Those of them that [FilesNamed] does
// not give hold only values that were replaced or redacted.
func FilesReferred(r Reader, space, session string) (map[string]bool, error) {
	m, err := shownMeta(r, space, session)
	if err != nil {
		return nil, err
	}
	referred := map[string]bool{}
	for slot := m.slots; slot > 0 && m.slots-slot < replacedReach; slot-- {
		op, err := opInSlot(r, space, session, slot)
		if err != nil {
			return nil, err
		}
		for _, text := range op.JSON() {
			for ref := range large.Refs(text) {
				referred[ref.File] = true
			}
		}
	}
	return referred, nil
}

// opInSlot reads an op of a session's log, or its outline. A message in a stub is empty: its outline would name no file.
func opInSlot(r Reader, space, session string, slot uint64) (Op, error) {
	e, row, err := entryOrRow(r, space, session, slot)
	if err != nil || row != nil {
		return Op{Dot: e.dot, Body: Put{}}, err
	}
	op, _, err := outlineAt(r, space, e.dot)
	return op, err
}

// lateFiles gives the attachments and large values of the writes which came late to a forgotten session. These writes
// are kept, and may be carried over to the next session of the name.
func lateFiles(r Reader, space, session string) (map[string]bool, error) {
	named := map[string]bool{}
	m, err := metaAt(r, space, session)
	if err != nil || m == nil || !m.forgotten {
		return named, err
	}
	note := func(op *Op) {
		for _, text := range op.JSON() {
			nameFiles(named, text)
			for ref := range large.Refs(text) {
				named[ref.File] = true
			}
		}
	}
	for slot := m.purged + 1; slot <= m.slots; slot++ { // [Purge] has not set these aside yet
		op, err := opInSlot(r, space, session, slot)
		if err != nil {
			return nil, err
		}
		if m.cameLate(&op) {
			note(&op)
		}
	}
	for l, err := range eachLate(r, latePrefix(space, session), nil) {
		if err != nil {
			return nil, err
		}
		if l.op != nil {
			note(l.op)
		}
	}
	return named, nil
}

// resultFiles adds the files that hold large results of tool calls.
func resultFiles(r Reader, space, session string, named map[string]bool) error {
	ledgers, err := scanNamed(r, space, session, recTool, wholeLedger)
	if err != nil {
		return err
	}
	for _, l := range ledgers {
		for _, c := range l {
			for _, dot := range c.done {
				op, _, err := opAt(r, space, dot)
				if err != nil {
					return err
				}
				nameFiles(named, op.JSON()...)
			}
		}
	}
	return nil
}
