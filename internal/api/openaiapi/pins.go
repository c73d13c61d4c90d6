package openaiapi

import (
	"context"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// addPins marks the pinned messages of a turn's session in a history that the client has resent, so that they stay when
// the history is shortened for the model. For each message it pins the first item with the same words. A message that
// the history lacks, as after an edit, goes behind the leading system messages.
func (e *Endpoint) addPins(ctx context.Context, t *turn) error {
	q := session.Query{Model: true, Tokens: 1, KeepInstructions: true, SkipAway: true} // the least that a model gets
	page, err := e.node.ModelView(service.WithMarks(ctx, 0), t.cmd.Space, t.cmd.Session, q)
	if err != nil {
		return err
	}
	pins := slices.DeleteFunc(page.Messages, func(msg session.Message) bool { return !modelapi.Pinned(msg.Metadata) })
	if len(pins) == 0 {
		return nil
	}
	unsaved, sent := slices.Clone(t.view.unsaved), gistsOf(t.view.unsaved)
	var lacking []session.Draft
	for i := range pins {
		for _, item := range translated(&pins[i]) {
			if at := slices.IndexFunc(sent, gistOf(item).Equals); at >= 0 {
				unsaved[at] = withPin(unsaved[at])
			} else {
				lacking = append(lacking, withPin(draftOf(item, pins[i].ID, "")))
			}
		}
	}
	first := max(slices.IndexFunc(unsaved, func(d session.Draft) bool { return !instructs(d) }), 0)
	t.view.unsaved, t.view.hasPins = slices.Insert(unsaved, first, lacking...), true
	return nil
}

func withPin(d session.Draft) session.Draft {
	d.Metadata, _ = modelapi.WithPin(d.Metadata, true) // the metadata of an item is an object
	return d
}
