package light

import (
	"encoding/binary"
	"encoding/json"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// takeRequests stores the new ops of a frame of another node, which must be requests to erase a label. It returns the head of
// their feed, and how many ops were new.
func (h *History) takeRequests(frame *protocol.Frame) (head protocol.Persisted, added int, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := h.find(frame.Feed, 0)
	if f == nil {
		f = &feed{id: frame.Feed, began: h.tick().Wall}
		h.requests = append(h.requests, f)
	}
	for i, entry := range frame.Entries {
		if frame.From+vclock.Seq(i) != f.last()+1 {
			continue
		}
		op, err := session.DecodeOp(entry.Bytes)
		if err != nil {
			return head, added, fmt.Errorf("op %d of %s: %w", f.last()+1, frame.Origin, err)
		}
		if _, erases := op.Body.(session.LabelErasure); !erases || frame.Space != h.space {
			return head, added, fmt.Errorf("the core delivers %T as op %s in %s, where only the shop writes", op.Body, op.Dot, frame.Space)
		}
		f.add(entry.Bytes, op.Deps)
		added++
	}
	return f.persisted(), added, nil
}

// statement returns the shop's encoded [erasure.Statement]. None of its sessions has a label, so it has finished a request as
// soon as it holds it.
func (e *Edge) statement() ([]byte, error) {
	spaces := map[string]erasure.Marks{e.space: {}, FleetSpace: {}}
	for _, head := range append(e.persisted(), e.fleet.persisted()...) {
		if head.Seq > 0 && head.Origin.Node() != e.name {
			spaces[head.Space][head.Origin] = erasure.Mark{Through: head.Seq, Chain: binary.BigEndian.Uint64(head.Chain[:])}
		}
	}
	return json.Marshal(erasure.Statement{Spaces: spaces})
}

// notes returns what the next reports say about erasures. They have the statement if it has changed, or if a core node may
// lack it. last is the note of the previous report, and is updated.
func (e *Edge) notes(last *erasure.Note, wanted bool) ([]erasure.Note, error) {
	last.Attachment = e.attachment.Load() // before the statement is made
	statement, err := e.statement()
	if err != nil {
		return nil, err
	}
	sum := erasure.SumOf(statement)
	if sum == last.Sum && !wanted {
		statement = nil
	}
	last.Sum = sum
	last.Number++
	return last.With(statement), nil
}
