package modelview

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// unknownSpeaker stands before a pinned message whose role only the core knows.
const unknownSpeaker = "[An earlier message of this conversation, from either side:]"

// readPins reads the pinned messages before a slot, if the query may leave out turns to fit a model.
func (v *modelView) readPins(before, after uint64) error {
	if v.q.Tokens == 0 && after == 0 && !v.q.SkipAway {
		return nil
	}
	slots, err := v.pinnedSlots()
	if err != nil || len(slots) == 0 {
		return err
	}
	var until views.Spot
	if before != 0 {
		if until, err = v.SpotOf(before); err != nil {
			return err
		}
	}
	for _, slot := range slots {
		if !v.line.has(slot) {
			continue
		}
		place, err := v.SpotOf(slot)
		if errors.Is(err, session.ErrHistoryAway) {
			place, err = views.Spot{Slot: slot}, nil
		}
		if err != nil {
			return err
		}
		if before != 0 && place.Compare(until) >= 0 {
			continue
		}
		if err := v.addPin(place); err != nil && !v.skips(err) {
			return err
		}
	}
	return nil
}

// pinnedSlots returns the slots of the pinned messages.
func (v *modelView) pinnedSlots() ([]uint64, error) {
	slots, err := views.Piece(&v.Reading, session.MemoKey{Kind: views.PiecePins}, func() (slots []uint64, size int, err error) {
		// An erasure deletes the first entry of the log, and so drops this piece even if the session has no pins.
		if _, err := v.Reader.Get(session.LogKey(v.Space, v.Session, 1)); err != nil {
			return nil, 0, err
		}
		pins, err := session.PinnedMessages(v.Reader, v.Space, v.Session, v.Head)
		for i := range pins {
			slots = append(slots, pins[i].Slot)
		}
		return slots, views.BytesOf[uint64](cap(slots)), err
	})
	return *slots, err
}

func (v *modelView) markPinned(slot uint64) {
	if v.pinned == nil {
		v.pinned = map[uint64]bool{}
	}
	v.pinned[slot] = true
}

// addPin adds the pinned message at a place. A tool call or result, which only an import can pin, stays with its turn.
func (v *modelView) addPin(place views.Spot) error {
	v.markPinned(place.Slot)
	if slices.ContainsFunc(v.system, func(u unit) bool { return u.place.Slot == place.Slot }) {
		return nil
	}
	g, err := v.modelGroupAt(place.Slot)
	if errors.Is(err, session.ErrHistoryAway) {
		return v.addPinFromEdit(place, err)
	}
	switch {
	case err != nil:
		return err
	case g.instruction != nil: // a summary stands for its turn
		v.system = append(v.system, unit{g.instruction, place})
	case g.body != nil && slices.Equal(g.counts, []toolCount{{}}):
		v.pins = append(v.pins, unit{g.body, place})
	}
	return nil
}

// addPinFromEdit adds a message that the edge had left at the core before it was pinned. The edit that has pinned it has
// its content. Without such an edit, addPinFromEdit returns the error away.
func (v *modelView) addPinFromEdit(place views.Spot, away error) error {
	pins, err := session.PinnedMessages(v.Reader, v.Space, v.Session, v.Head)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(pins, func(pin session.PinnedMessage) bool { return pin.Slot == place.Slot })
	if at < 0 || len(pins[at].Content) == 0 {
		return away
	}
	t := modelMessage{head: pins[at].Message}
	hasRole := t.head.Role != ""
	if !hasRole {
		t.head.Role = modelapi.User
	}
	t.Message = modelapi.Read(session.StoredMessage(&t.head))
	if len(t.Calls)+len(t.Results) > 0 {
		return nil
	}
	if !hasRole {
		t.Parts = slices.Insert(t.Parts, 0, modelapi.Part{Kind: modelapi.Text, Text: unknownSpeaker})
	}
	body, err := v.unitOf([]modelMessage{t})
	v.pins = append(v.pins, unit{body, place})
	return err
}

// withoutPinnedSize returns a unit of the walk without its size if it is a pin, whose size is counted from the start.
func (v *modelView) withoutPinnedSize(u unit) unit {
	if len(u.list) == 1 && slices.ContainsFunc(v.pins, func(pin unit) bool { return pin.place.Slot == u.place.Slot }) {
		body := *u.unitBody
		body.extent = extent{}
		u.unitBody = &body
	}
	return u
}

// pinsLeftOut returns the pins that the kept turns lack.
func (v *modelView) pinsLeftOut() []unit {
	return slices.DeleteFunc(v.pins, func(pin unit) bool {
		return slices.ContainsFunc(v.kept, func(u unit) bool {
			return slices.ContainsFunc(u.list, func(t readyMessage) bool { return t.id == pin.list[0].id })
		})
	})
}
