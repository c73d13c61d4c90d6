package modelview

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// This file makes the pieces of a model's view. All parsing and encoding of messages is done here, so that it is done
// once for a message, and not once for each page that has the message.

// unit is what is shown together or not at all: calls and their results.
type unit struct {
	*unitBody
	place views.Spot
}

// unitBody is a unit without its position. Pages share it, so it must not be changed.
type unitBody struct {
	extent
	fileTokens int            // the part of its tokens that is for files, if it speaks
	speaks     bool           // it begins a turn
	id         string         // of its first message that somebody wrote
	at         int64          // when its first message was written, in milliseconds since 1970
	list       []readyMessage // first to last
	source     []modelMessage // of which list was made; nil if the unit may be kept for other pages
}

// readyMessage is a [modelMessage] in the form that the page needs.
type readyMessage struct {
	id, parent, role string
	item             bool // of Responses
	prompt           modelapi.Prompt
	calls            *readyCalls       // nil if it has none
	form             modelapi.Prepared // with [session.Query].For
	messages         []session.Message // without [session.Query].For
	dot              vclock.Dot        // of an item
	version          string            // of an item
}

type readyCalls struct {
	closedBy []string // ids of the results, or of what stands for them
	open     []session.OpenCall
	edited   bool // one of the results was edited or redacted
}

// closedBy returns the ids of the results of the message's calls.
func (t *readyMessage) closedBy() []string {
	if t.calls == nil {
		return nil
	}
	return t.calls.closedBy
}

// modelGroup is a [views.Group] as a model sees it.
type modelGroup struct {
	heads       bool        // the slot heads a group; else the rest is empty
	counts      []toolCount // of its messages, without the instruction
	body        *unitBody   // of those messages; nil if there are none, or if they wait for earlier ones
	instruction *unitBody   // nil unless the first message is a system message
}

// toolCount says how many calls a message has, and how many results of the calls of other messages.
type toolCount struct{ calls, results int }

// maxHeld bounds how many messages are shown together for the sake of results that
// stand apart from their calls.
const maxHeld = 64

// waits reports whether the first messages of a list have results of calls that are
// not in it.
func waits(list []toolCount) bool {
	calls, results := 0, 0
	for _, t := range list {
		if t.results > 0 {
			results += max(0, t.results-calls)
			calls = max(0, calls-t.results) // each result may have a message of its own
		} else {
			calls += t.calls
		}
	}
	return results > 0 && len(list) < maxHeld
}

// modelGroupAt reads the group at a slot. A group on a replaced branch has no messages.
func (v *modelView) modelGroupAt(slot uint64) (*modelGroup, error) {
	if g := v.unsaved[slot]; g != nil {
		return g, nil
	}
	if !v.line.has(slot) {
		_, heads, err := v.GroupOf(views.Stop{Slot: slot})
		return &modelGroup{heads: heads}, err
	}
	return views.PackedPiece(&v.Reading, session.MemoKey{Kind: v.media.kind(views.PieceModelGroup), Slot: slot}, v.packer, func() (g modelGroup, size int, err error) {
		instruction, list, heads, err := v.readGroup(slot)
		g.heads = heads
		for i := range list {
			g.counts = append(g.counts, toolCount{len(list[i].Calls), len(list[i].Results)})
		}
		if err == nil && len(instruction) > 0 {
			g.instruction, err = v.unitOf(instruction)
		}
		if err == nil && len(list) > 0 && !waits(g.counts) {
			g.body, err = v.unitOf(list)
		}
		return g, views.BytesOf[toolCount](cap(g.counts)) + v.detachUnit(g.instruction) + v.detachUnit(g.body), err
	})
}

// readGroup reads the messages of the group at a slot, and sets the first one apart if the system said it.
func (v *modelView) readGroup(slot uint64) (instruction, list []modelMessage, heads bool, err error) {
	g, heads, err := v.ReadGroupAt(slot)
	if heads {
		list, err = v.modelMessages(g, modelapi.API(v.q.For))
	}
	if len(list) > 0 && list[0].Role == modelapi.System {
		instruction, list = list[:1], list[1:]
	}
	return instruction, list, heads, err
}

// unitOfGroups makes one unit of the groups at some slots, which are nearest first. The allowance has counted them already.
func (v *modelView) unitOfGroups(slots []uint64) (*unitBody, error) {
	allowance := v.Allowance
	v.Allowance = nil
	defer func() { v.Allowance = allowance }()
	body, err := views.Piece(&v.Reading, session.MemoKey{Kind: v.media.kind(views.PieceUnit), Name: nameOfSlots(slots...)}, func() (*unitBody, int, error) {
		var all []modelMessage
		for _, slot := range slices.Backward(slots) {
			_, list, _, err := v.readGroup(slot)
			if err != nil {
				return nil, 0, err
			}
			all = append(all, list...)
		}
		body, err := v.unitOf(all)
		return body, v.detachUnit(body), err
	})
	return *body, err
}

func nameOfSlots(slots ...uint64) string {
	name := make([]byte, 0, 16)
	for _, slot := range slots {
		name = binary.AppendUvarint(name, slot)
	}
	return string(name)
}

// unitOf counts and encodes messages that are shown together.
func (v *modelView) unitOf(list []modelMessage) (_ *unitBody, err error) {
	api := modelapi.API(v.q.For)
	list = linked(list)
	u := &unitBody{source: list, list: make([]readyMessage, len(list))}
	for i := range list {
		t := &list[i]
		messages, completions := make([]session.Message, 0, 2), make([]modelapi.Completion, 0, 2)
		if !t.Empty() {
			completions = t.AppendCompletions(completions)
			messages = t.appendMessages(messages, completions)
		}
		for j := range messages {
			u.tokens += messages[j].EstimateTokens()
		}
		u.count, u.tokens = u.count+len(messages), u.tokens+t.OriginalTokens(api)
		u.id = cmp.Or(u.id, views.EdgeOf(messages, true))
		u.list[i] = t.ready()
		if api == "" {
			u.list[i].messages = append([]session.Message(nil), messages...)
			continue
		}
		if t.Opaque() {
			u.id = cmp.Or(u.id, t.head.ID)
		}
		if t.NamesFiles() { // see [modelView.fill]
			v.Pieces.Volatile = true // files come and go without a commit
			if v.q.Files != nil {
				u.tokens += v.files.Tokens(&t.Step)
			}
		} else if u.list[i].form, err = modelapi.Prepare(api, &t.Step, completions...); err != nil {
			return nil, err
		}
	}
	u.at = list[0].head.At.UnixMilli()
	u.speaks = list[0].Role == modelapi.User && !list[0].IsItem() // an approval goes on with the turn
	if u.speaks {
		_, u.fileTokens = modelapi.Weight(list[0].head.Content)
	}
	return u, nil
}

// ready returns what every page needs to know of a message.
func (t *modelMessage) ready() readyMessage {
	r := readyMessage{id: t.head.ID, parent: t.head.Parent, role: t.Role, item: t.IsItem(), prompt: modelapi.Prompt(t.head.Prompt)}
	if r.item {
		r.dot, r.version = t.head.Dot, t.head.Version
	}
	if len(t.Calls) > 0 {
		r.calls = &readyCalls{open: t.openCalls()}
		for i := range t.closed {
			r.calls.closedBy = append(r.calls.closedBy, t.closed[i].ID)
			r.calls.edited = r.calls.edited || t.closed[i].EditedAt != nil
		}
	}
	return r
}

// detachUnit is [views.Reading.DetachAll] for a unit, which may be nil.
func (v *modelView) detachUnit(u *unitBody) int {
	if u == nil || !v.Pieces.Computing || v.Pieces.Volatile {
		return 0
	}
	u.source = nil
	size := views.BytesOf[unitBody](1) + views.BytesOf[readyMessage](len(u.list))
	for i := range u.list {
		t := &u.list[i]
		size += views.TextBytes(t.id, t.parent, t.version, string(t.dot.Origin)) + t.form.Bytes() + v.DetachAll(t.messages)
		if c := t.calls; c != nil {
			size += views.BytesOf[readyCalls](1) + views.BytesOf[string](cap(c.closedBy)) + views.TextBytes(c.closedBy...) + views.BytesOf[session.OpenCall](cap(c.open))
			for _, call := range c.open {
				size += views.TextBytes(call.ID, call.Name, call.By) + cap(call.Arguments)
			}
		}
	}
	return size
}
