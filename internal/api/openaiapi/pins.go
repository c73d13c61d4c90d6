package openaiapi

import (
	"context"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// pinnedName is the name by which a message of a request says that it is pinned. A program that cannot name its session uses it.
const pinnedName = "causeway-pinned"

// takePinMarks removes [pinnedName] from an input. It returns a copy of the input in which those messages are pinned.
func takePinMarks(input []session.Draft) []session.Draft {
	marked := slices.Clone(input)
	for i := range input {
		if input[i].Name == pinnedName {
			input[i].Name = ""
			marked[i] = withPin(input[i])
		}
	}
	return marked
}

// addPinsOfProgram finds the session that [HeaderFor] names, and gives the turn its pins. The program may have trimmed or
// summarised its history, so every server gets them. A session that is not open yet has none.
func (e *Endpoint) addPinsOfProgram(c *Call, t *turn) error {
	name := c.headers.forSession
	if name == "" || t.view.stored {
		return nil
	}
	if err := service.Check(c.ctx(), service.Read{Space: c.space(), Session: session.SessionOf(session.NameOf(name))}); err != nil {
		return err
	}
	id, err := e.node.Locate(c.ctx(), c.space(), name)
	if err == nil {
		err = e.addPins(c.ctx(), t, id)
	}
	if absent(err) || gone(err) {
		return nil
	}
	t.forSession = id
	return err
}

// addPins marks the pinned messages of a session in a history that the client has resent, so that they stay when
// the history is shortened for the model. For each message it pins the first item with the same words. A message that
// the history lacks, as after an edit, goes behind the leading system messages.
func (e *Endpoint) addPins(ctx context.Context, t *turn, id string) error {
	q := session.Query{Model: true, Tokens: 1, KeepInstructions: true, SkipAway: true} // the least that a model gets
	page, err := e.node.ModelView(service.WithMarks(ctx, 0), t.cmd.Space, id, q)
	if err != nil {
		return err
	}
	pins := slices.DeleteFunc(page.Messages, func(msg session.Message) bool { return !modelapi.Pinned(msg.Metadata) })
	if len(pins) == 0 {
		return nil
	}
	unsaved := slices.Clone(t.view.past.decoded(t.view.unsaved, t.key))
	sent := gistsOf(unsaved)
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
	t.view.unsaved, t.view.past, t.view.hasPins = slices.Insert(unsaved, first, lacking...), nil, true
	return nil
}

func withPin(d session.Draft) session.Draft {
	d.Metadata, _ = modelapi.WithPin(d.Metadata, true) // the metadata of an item is an object
	return d
}
