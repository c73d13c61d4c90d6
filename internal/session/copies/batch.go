package copies

import (
	"crypto/sha256"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
)

// batchRows returns the new messages of each batch of clear and append, and marks them as hearsay. Only such a batch has puts
// between an opening and an order.
func batchRows(feed []*write) (rows [][]*message) {
	var row []*message
	var opened bool
	for _, op := range feed {
		if op.message != nil {
			if op.message.write == op {
				row = append(row, op.message)
			}
			continue
		}
		if _, saw := op.Body.(session.Saw); saw {
			continue
		}
		if x, _ := op.Body.(session.Remove); opened && len(x.Order) > 0 && len(row) > 0 {
			for _, m := range row {
				m.hearsay = true
			}
			rows = append(rows, row)
		}
		x, _ := op.Body.(session.Open)
		row, opened = nil, x.After != session.AfterNothing
	}
	return rows
}

// pairBatch finds the messages of a batch that are copies of messages which the batch's node lacked. Such a message
// equals its original. If the text of either was redacted, a neighbour must equal the original's neighbour.
func (w *window) pairBatch(row []*message) error {
	missed := slices.DeleteFunc(w.missedBy(row), func(m *message) bool { return !m.live })
	sums := map[*message][sha256.Size]byte{}
	for _, m := range missed {
		sum, err := w.fingerprint(m, true)
		if err != nil {
			return err
		}
		sums[m] = sum
	}
	for _, m := range row {
		sum, err := w.fingerprint(m, false)
		if err != nil {
			return err
		}
		sums[m] = sum
	}
	summary := slices.IndexFunc(row, func(m *message) bool { return m.role != modelapi.System })
	a := align(row, missed, func(i, j int) likeness {
		switch m, original := row[i], missed[j]; {
		case m.drop && m.survivor == original.id:
			return paired
		case m.drop || original.drop || m.role != original.role:
			return unlike
		case m.words != "" && sums[m] == sums[original]:
			return equal
		case i > summary && (original.removedWithoutSeeing(m) || m.live && m.removedWithoutSeeing(original)):
			return textless
		}
		return unlike
	})
	a.unpairLoneTextless()
	a.dropCopies()
	return nil
}

// unpairLoneTextless undoes each stretch of neighbouring pairs in which no texts are equal.
func (a *alignment) unpairLoneTextless() {
	for from := 0; from < len(a.row); {
		to := from + 1
		for a.follows(to) {
			to++
		}
		if slices.Max(a.like[from:to]) < equal {
			for i := from; i < to; i++ {
				a.unpair(i)
			}
		}
		from = to
	}
}

// fingerprint hashes a message as it was put, or with its edits.
func (w *window) fingerprint(m *message, edited bool) (sum [sha256.Size]byte, _ error) {
	put := m.put()
	msg := session.Message{Content: put.Content, Metadata: put.Metadata}
	if edited && m.intact() && m.loggedPut().entry.Edited {
		edits, err := session.EditsAt(w.Reader, w.Space, w.Session, m.id)
		if err != nil {
			return sum, err
		}
		edits.Onto(&msg)
	}
	return author.Fingerprint(&session.Draft{Role: put.Role, Name: put.Name, ToolCallID: put.ToolCallID,
		Content: msg.Content, ToolCalls: put.ToolCalls, Metadata: msg.Metadata, More: put.More}), nil
}
