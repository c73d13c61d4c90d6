package modelview

import (
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// This file shows a model the messages of [session.Query].Unsaved. They get slots that no stored message has, and the read cache
// keeps nothing that depends on them.

const firstUnsavedSlot uint64 = 1 << 63

// UnsavedPage is [Page] for a conversation that has only the messages of q.Unsaved.
func UnsavedPage(q session.Query) (session.ModelPage, error) {
	return viewOfHead(emptyStore{}, "", "", &session.Head{}, q, attempt{})
}

type emptyStore struct{}

func (emptyStore) Get([]byte) ([]byte, error) { return nil, nil }

func (emptyStore) Scan(_, _ []byte, _ bool) iter.Seq2[session.Entry, error] {
	return func(func(session.Entry, error) bool) {}
}

// readUnsaved makes the groups of the unsaved messages, and of the stored calls that they answer.
func (v *modelView) readUnsaved(before uint64) error {
	if v.q.Unsaved == nil {
		return nil
	}
	list, results := unsavedMessages(v.q.Unsaved.Messages)
	v.unsaved = map[uint64]*modelGroup{}
	repeated, err := v.answerStored(before, results)
	if err != nil {
		return err
	}
	list = append(repeated, list...)
	for i := range list {
		body, err := v.unitOf(list[i : i+1])
		if err != nil {
			return err
		}
		slot := firstUnsavedSlot + uint64(i)
		pinned := modelapi.Pinned(list[i].head.Metadata) && len(list[i].Calls) == 0
		if pinned {
			v.markPinned(slot)
		}
		if list[i].Role == modelapi.System {
			v.system = append(v.system, unit{body, unsavedSpot(slot)})
			continue
		}
		if pinned {
			v.pins = append(v.pins, unit{body, unsavedSpot(slot)})
		}
		v.unsaved[slot], v.unsavedSlots = &modelGroup{heads: true, body: body}, append(v.unsavedSlots, slot)
	}
	return nil
}

type unsavedResult struct {
	modelapi.Result
	head session.Message
}

// unsavedMessages reads drafts. The results are those whose calls are not among the drafts.
func unsavedMessages(drafts []session.Draft) (list []modelMessage, results []unsavedResult) {
	parent := ""
	for i := range drafts {
		d := &drafts[i]
		t := modelMessage{head: session.Message{
			Dot: vclock.Dot{Origin: "unsaved", Seq: vclock.Seq(i + 1)}, ID: d.ID, Parent: parent, Role: d.Role, Name: d.Name,
			ToolCallID: d.ToolCallID, Content: d.Content, ToolCalls: d.ToolCalls, Metadata: d.Metadata, More: d.More,
		}}
		parent, t.Message = d.ID, modelapi.Read(session.StoredMessage(&t.head))
		if t.Role == modelapi.Tool {
			if r := (unsavedResult{t.Results[0], t.head}); !r.answer(list, nil) {
				results = append(results, r)
			}
			continue
		}
		for j := range t.Calls {
			t.closeUnopened(&views.Exchange{Head: t.head}, uint32(j), nil)
			if plainID(t.Calls[j].ID, maxCallID) {
				t.IDs[j] = t.Calls[j].ID
			}
		}
		if !t.Empty() || t.Opaque() {
			list = append(list, t)
		}
	}
	return list, results
}

// answer gives the result to the last call of its id, and reports whether list has such a call. A call that has a result
// already is added to repeated with the new result. If repeated is nil, the new result replaces the other.
func (r *unsavedResult) answer(list []modelMessage, repeated *[]modelMessage) bool {
	for i := range slices.Backward(list) {
		t := &list[i]
		for j, c := range t.Calls {
			switch {
			case c.ID != r.ID && t.IDs[j] != r.ID:
				continue
			case repeated != nil && t.closed[j].Synthetic == "":
				again := orphan(r.head, r.Result)
				again.SetCalls([]modelapi.Call{{ID: c.ID, Name: c.Name, Arguments: c.Arguments, Custom: c.Custom}})
				*repeated = append(*repeated, again)
			default:
				t.Answers[j], t.closed[j] = r.Result, r.head
			}
			return true
		}
	}
	return false
}

// answerStored gives results to the stored calls before a slot, and returns the calls that are shown a second time. It
// returns [session.ErrNoCall] if a result has no call.
func (v *modelView) answerStored(before uint64, results []unsavedResult) (repeated []modelMessage, err error) {
	if len(results) == 0 {
		return nil, nil
	}
	again := &repeated
	if before != 0 { // the stored results are of another branch
		again = nil
	}
	scanned := 0
	for at, err := range v.From(before, true) {
		if err != nil {
			return nil, err
		}
		scanned++
		if len(results) == 0 || scanned > views.MaxCallScan {
			break
		}
		if !v.line.has(at.Slot) {
			continue
		}
		_, list, _, err := v.readGroup(at.Slot)
		if err != nil {
			return nil, err
		}
		open := len(results)
		results = slices.DeleteFunc(results, func(r unsavedResult) bool { return r.answer(list, again) })
		if len(results) == open {
			continue
		}
		g := &modelGroup{heads: true}
		for i := range list {
			g.counts = append(g.counts, toolCount{len(list[i].Calls), len(list[i].Results)})
		}
		if g.body, err = v.unitOf(list); err != nil {
			return nil, err
		}
		v.unsaved[at.Slot] = g
	}
	if len(results) > 0 {
		return nil, fmt.Errorf("tool call %.140q: %w", results[0].ID, session.ErrNoCall)
	}
	return repeated, nil
}

// backwards yields the unsaved messages, then the stored ones before a slot, nearest first.
func (v *modelView) backwards(before uint64) iter.Seq2[views.Stop, error] {
	if len(v.unsavedSlots) == 0 {
		return v.From(before, true)
	}
	return func(yield func(views.Stop, error) bool) {
		for _, slot := range slices.Backward(v.unsavedSlots) {
			if !yield(views.Stop{Slot: slot}, nil) {
				return
			}
		}
		v.From(before, true)(yield)
	}
}

// lacksUnsaved reports whether the units of a page lack an unsaved message.
func (v *modelView) lacksUnsaved(units []unit) bool {
	if v.next == "" && v.gap == "" {
		return false
	}
	var shown shownMessages
	for _, u := range units {
		for i := range u.list {
			shown.list = append(shown.list, &u.list[i])
		}
	}
	for _, g := range v.unsaved {
		if !shown.has(g.body.list[0].id) {
			return true
		}
	}
	return false
}

// placeOf is [views.Reading.SpotOf] for a slot that may be of an unsaved message.
func (v *modelView) placeOf(slot uint64) (views.Spot, error) {
	if slot >= firstUnsavedSlot {
		return unsavedSpot(slot), nil
	}
	return v.SpotOf(slot)
}

// unsavedSpot is behind all stored messages, in both orders.
func unsavedSpot(slot uint64) views.Spot {
	return views.Spot{Chat: "\xff", Segment: math.MaxInt, Slot: slot}
}
