package erase

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// An asker who has come back keeps her new turns. So she must keep her names too, or her next erasure would not find the session.

// rewriteAskerNames returns the writes that name an asker who has come back. The requests that have spared her turns spare these
// writes too. since dates the first of those turns; see [session.LabelledAt].
func (p *pass) rewriteAskerNames(tag string, since uint64) (bodies []session.Body, _ error) {
	names := p.src.Head.NamesOf(tag)
	knew := session.KnownErasures{Listed: true, Inherited: since}
	for i := range p.requests {
		knew.IDs = append(knew.IDs, p.requests[i].Body.ID)
	}
	for slot := uint64(1); slot <= p.src.Head.Slots; slot++ {
		entry, _, err := session.EntryOrRow(p.src.Reader, p.src.Space, p.src.Session, slot)
		if err != nil {
			return nil, err
		}
		if entry.Message {
			continue
		}
		op, err := p.src.OpInSlot(slot)
		if err != nil {
			return nil, err
		}
		if more := session.NamesWritten(&op, tag, p.requests); len(more) > 0 {
			_, earlier, _ := session.LabelsOf(op.Body)
			names, knew.IDs = append(names, more...), append(knew.IDs, earlier.IDs...)
		}
	}
	slices.SortFunc(knew.IDs, func(a, b session.ErasureID) int { return slices.Compare(a[:], b[:]) })
	knew.IDs = slices.Compact(knew.IDs)
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		bodies = append(bodies, session.Relabel{Set: map[string]string{session.AskerKey(tag, name): name}, Knew: knew})
	}
	return bodies, nil
}
