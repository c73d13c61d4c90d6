package session

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// ModelPage is the end of a conversation as a model is to be told it.
type ModelPage struct {
	// Messages are as chat completions want them, with further members of ours.
	Messages []Message
	// Wire are the messages, and System the instructions where they stand apart, as
	// the API of [Query].For takes them.
	Wire   []json.RawMessage
	System json.RawMessage
	Tokens int    // by [Message.EstimateTokens]
	Next   string // goes back in as Before; empty at the beginning
	Last   string // role of the last message that is none of the system; empty if there is none
	Open   []OpenCall
	Left   int // instructions that did not fit
}

// OpenCall is a tool call that has no result and after which the conversation has
// not gone on: it is to be run now, or is running.
type OpenCall struct {
	ID        string          `json:"id"` // for the ledger and for tool_call_id
	Name      string          `json:"name"`
	Arguments json.RawMessage `json:"arguments"` // an object
	Message   string          `json:"message"`   // that made the call
	Status    string          `json:"status"`    // ToolOpen or ToolClaimed
	By        string          `json:"by,omitempty"`
}

// ModelView gives the last turns before q.Before, or of the session, with all
// instructions of the system. A turn begins with what is neither the model's nor a
// tool's; with q.Tokens one that is too long is cut inside, behind its beginning.
func ModelView(r Reader, space, session string, q Query) (ModelPage, error) {
	m, err := shownMeta(r, space, session)
	if err != nil {
		return ModelPage{}, err
	}
	v := modelView{q: q, reading: reading{r: r, space: space, session: session, m: m, allowance: q.Allowance.begin()}}
	files := modelapi.Show(q.Files, q.Allowance.take)
	if q.Files != nil {
		v.q.Files = files
	}
	var before, after, through uint64
	for mark, slot := range map[string]*uint64{q.Before: &before, q.After: &after, q.Branch: &through} {
		if mark == "" {
			continue
		}
		at, ok, err := locate(r, space, session, m, mark)
		if err != nil {
			return ModelPage{}, err
		}
		if !ok {
			return ModelPage{}, fmt.Errorf("message %.140q: %w", mark, ErrNoMessage)
		}
		*slot = at.slot
	}
	if v.line, err = v.thought(through); err != nil {
		return ModelPage{}, err
	}
	if err := v.orderAnswers(); err != nil {
		return ModelPage{}, fmt.Errorf("answers of session %s: %w", session, err)
	}
	if err := v.walk(before, after); err != nil {
		return ModelPage{}, fmt.Errorf("turns of session %s: %w", session, err)
	}
	p, err := v.page(before == 0)
	if err != nil {
		return ModelPage{}, fmt.Errorf("turns of session %s: %w", session, err)
	}
	if err = files.Err(); err == nil && q.Explain {
		err = v.explain(p.Messages)
	}
	return p, err
}

// unit is what is shown together or not at all: calls and their results.
type unit struct {
	list   []modelMessage // first to last
	speaks bool           // it begins a turn
	place  spot
	id     string // of its first message that somebody wrote
	extent
}

// extent is how much of a page some messages take.
type extent struct{ count, tokens int }

func (e extent) plus(f extent) extent { return extent{e.count + f.count, e.tokens + f.tokens} }

// modelView puts a page together, from its end to its beginning.
type modelView struct {
	reading
	q      Query
	line   thought
	system []unit // instructions
	kept   []unit // the turns, nearest first
	taken  extent // by both
	next   string
	left   int
	moved  []conflict.Segment // answers that stand before those to later questions; see orderAnswers
	gap    string             // the message before which steps of the last turn were left out for the allowance
}

// walk reads the instructions, then as many turns as fit beside them.
func (v *modelView) walk(before, after uint64) (err error) {
	for _, slot := range []*uint64{&before, &after} {
		if *slot != 0 {
			if *slot, err = v.headOf(*slot); err != nil {
				return err
			}
		}
	}
	if err := v.instructions(before, after); err != nil {
		return err
	}
	v.recount()
	var now []unit
	var needs extent // by now
	var held []modelMessage
	var place spot
	spoke := false
	for g, err := range v.groups(before, true) {
		if err != nil {
			return err
		}
		if place, err = v.spotOf(g.head.slot); err != nil {
			return err
		}
		var list []modelMessage
		if v.line.has(g.head.slot) {
			if list, err = v.modelMessages(g, modelapi.API(v.q.For)); err != nil {
				return err
			}
		}
		if len(list) > 0 && list[0].Role == modelapi.System {
			list = list[1:]
		}
		held = append(list, held...)
		ends := g.head.slot == after
		if len(held) == 0 || waits(held) && !ends {
			if ends {
				break
			}
			continue
		}
		u := v.unit(held, place)
		held = nil
		if spoke && !u.speaks && v.gap == "" && !v.join(&now) {
			return nil
		}
		if len(now) == 0 {
			needs = extent{}
		} else if v.overlong(now) && (spoke || !u.speaks) {
			if spoke || ends {
				break
			}
			continue // to the message that began the turn
		}
		spoke, now, needs = u.speaks, append(now, u), needs.plus(u.extent)
		if v.next = v.oldest(); v.next != "" && !v.fits(needs) {
			return nil
		}
		if ends {
			break
		}
	}
	if len(held) > 0 {
		now = append(now, v.unit(held, place))
	}
	v.next = ""
	v.join(&now)
	return nil
}

// overlong reports whether the last turn alone, of which now was read, has used up the allowance.
// The page then has the last steps of the turn, and the message that began it.
func (v *modelView) overlong(now []unit) bool {
	if v.gap == "" && v.allowance.Spent() && v.oldest() == "" {
		if v.gap = oldestOf(now); v.gap != "" {
			v.allowance = nil // what is read from here on is not kept
		}
	}
	return v.gap != ""
}

// maxHeld bounds how many messages are shown together for the sake of results that
// stand apart from their calls.
const maxHeld = 64

// waits reports whether the first messages of a list have results of calls that are
// not in it.
func waits(list []modelMessage) bool {
	calls, results := 0, 0
	for i := range list {
		if t := &list[i]; len(t.Results) > 0 {
			results += max(0, len(t.Results)-calls)
			calls = 0
		} else {
			calls += len(t.Calls)
		}
	}
	return results > 0 && len(list) < maxHeld
}

// instructions reads what the system said before a slot. When the page begins at a
// message, that one sums up what lies between the first instructions and it.
func (v *modelView) instructions(before, after uint64) error {
	slots, err := v.systemSlots()
	if err != nil {
		return err
	}
	var until, from spot
	for slot, at := range map[uint64]*spot{before: &until, after: &from} {
		if slot != 0 {
			if *at, err = v.spotOf(slot); err != nil {
				return err
			}
		}
	}
	for _, slot := range slots {
		e, err := entryAt(v.r, v.space, v.session, slot)
		if err != nil {
			return err
		}
		g := group{head: stop{slot: slot, entry: &e}}
		if is, err := v.ofSystem(g); !is || err != nil {
			if err != nil {
				return err
			}
			continue
		}
		at, err := v.spotOf(slot)
		if err != nil {
			return err
		}
		if before != 0 && at.compare(until) >= 0 || after != 0 && at.compare(from) < 0 {
			continue
		}
		if _, err := v.instruction(g); err != nil {
			return err
		}
	}
	if after == 0 {
		return nil
	}
	for g, err := range v.groups(0, false) {
		if err != nil || g.head.slot == after {
			return err
		}
		if is, err := v.instruction(g); !is || err != nil {
			return err
		}
	}
	return nil
}

// systemSlots gives the slots of messages that may be of the system: of all messages, where an
// earlier version wrote the session.
func (v *modelView) systemSlots() (slots []uint64, err error) {
	if !v.m.systems {
		for at, err := range v.from(0, false) {
			if err != nil {
				return nil, err
			}
			slots = append(slots, at.slot)
		}
		return slots, nil
	}
	for e, err := range v.r.Scan(namedKey(v.space, v.session, recSystem, ""), nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan instructions of session %s: %w", v.session, err)
		}
		slots = append(slots, binary.BigEndian.Uint64(e.Key[len(e.Key)-8:]))
	}
	return slots, nil
}

// ofSystem reports whether a message heads a group and was put as one of the system.
func (v *modelView) ofSystem(g group) (bool, error) {
	if caller, err := v.standsWith(g.head.entry); !g.head.entry.message || caller != 0 || err != nil {
		return false, err
	}
	op, _, err := outlineAt(v.r, v.space, g.head.entry.shown)
	if err != nil {
		return false, err
	}
	put, ok := op.Body.(Put)
	return ok && modelapi.RoleFor(put.Role) == modelapi.System, nil
}

// instruction takes in a message of the system; false if it is another one.
func (v *modelView) instruction(g group) (bool, error) {
	if is, err := v.ofSystem(g); !is || err != nil {
		return false, err
	}
	if !v.line.has(g.head.slot) {
		return true, nil
	}
	if v.allowance.halfSpent() { // the other half is for the turns
		v.left++
		return true, nil
	}
	list, err := v.modelMessages(g, modelapi.API(v.q.For))
	if len(list) == 0 || err != nil {
		return true, err
	}
	if list[0].Role != modelapi.System { // what was attached makes it the result of a call
		return false, nil
	}
	place, err := v.spotOf(g.head.slot)
	v.system = append(v.system, v.unit(list[:1], place))
	return true, err
}

func (v *modelView) unit(list []modelMessage, place spot) unit {
	u := unit{list: linked(list), place: place}
	for i := range u.list {
		t := &u.list[i]
		messages := t.messages()
		for j := range messages {
			u.tokens += messages[j].EstimateTokens()
		}
		u.count += len(messages)
		u.id = cmp.Or(u.id, edgeOf(messages, true))
		if v.q.For != "" && t.Opaque() {
			u.id = cmp.Or(u.id, t.head.ID)
		}
		u.tokens += t.OriginalTokens(modelapi.API(v.q.For))
		if v.q.Files != nil && v.q.For != "" {
			u.tokens += t.FileTokens(modelapi.API(v.q.For), v.q.Files)
		}
	}
	first := &u.list[0]
	u.speaks = first.Role == modelapi.User && !first.IsItem() // an approval goes on with the turn
	return u
}

func (u *unit) messages() []Message {
	var list []Message
	for i := range u.list {
		list = append(list, u.list[i].messages()...)
	}
	return list
}

func sum(units []unit) (all extent) {
	for i := range units {
		all = all.plus(units[i].extent)
	}
	return all
}

func (v *modelView) recount() { v.taken = sum(v.system).plus(sum(v.kept)) }

// fits reports whether more units fit beside what is kept.
func (v *modelView) fits(more extent) bool {
	most := v.q.Last
	if most == 0 && v.q.Tokens == 0 {
		most = v.q.Limit
	}
	return (most == 0 || v.taken.count+more.count <= most) && v.affords(more) && v.gap == "" && !v.allowance.Spent()
}

// affords reports whether more units leave the page within its tokens.
func (v *modelView) affords(more extent) bool {
	return v.q.Tokens == 0 || v.taken.tokens+more.tokens <= v.q.Tokens
}

// join takes in a turn, whose messages are nearest first. The last turn always comes,
// cut if need be; no other one does if it does not fit. It returns false when the page
// is full.
func (v *modelView) join(now *[]unit) bool {
	turn, needs := *now, sum(*now)
	*now = nil
	switch {
	case len(turn) == 0:
		return true
	case v.oldest() != "" && !v.fits(needs):
		v.next = v.oldest()
		return false
	}
	if v.oldest() == "" && !v.affords(needs) && needs.tokens > 0 {
		room := v.q.Tokens - sum(v.system).tokens
		turn = wholeAnswers(turn, room)
		kept, from := cut(turn, room)
		v.kept = append(v.kept, kept...)
		v.recount()
		v.shorten()
		v.dropInstructions()
		if len(kept) < len(turn) {
			v.next = from.id
			return false
		}
		return true
	}
	v.kept, v.taken = append(v.kept, turn...), v.taken.plus(needs)
	return true
}

// oldest gives the first message of what is kept, empty if nothing is shown of it.
func (v *modelView) oldest() string { return oldestOf(v.kept) }

func oldestOf(units []unit) string {
	for _, u := range slices.Backward(units) {
		if u.id != "" {
			return u.id
		}
	}
	return ""
}

// cut keeps of a turn what it began with and its last steps, at least one of each. from
// is the first step that is kept.
func cut(turn []unit, room int) (kept []unit, from unit) {
	begun := slices.IndexFunc(turn, func(u unit) bool { return u.speaks })
	if begun < 0 {
		begun = len(turn)
	}
	steps, said := turn[:begun], turn[begun:]
	keep := func(list []unit, least int) int {
		n := 0
		for n < len(list) && (n < least || room >= list[n].tokens) {
			room -= list[n].tokens
			n++
		}
		return n
	}
	last := keep(steps[:min(1, len(steps))], 1)
	of := keep(said, 1)
	last += keep(steps[last:], 0)
	if from = turn[max(0, last-1)]; last == len(steps) && of > 0 {
		from = said[of-1]
	}
	return slices.Concat(steps[:last], said[:of]), from
}

// Bounds of texts in a page that is too long even so.
const (
	longestText = 64 << 10
	leastText   = 512 // shorter ones are not cut
)

// shorten cuts long texts until the page fits, or none is long.
func (v *modelView) shorten() {
	for most := longestText; most >= leastText && !v.affords(extent{}); most /= 2 {
		for i := range v.kept {
			u := &v.kept[i]
			u.list = slices.Clone(u.list)
			for j := range u.list {
				u.list[j].Shorten(most)
			}
			*u = v.unit(u.list, u.place)
		}
		v.recount()
	}
}

// dropInstructions leaves out the latest instructions that do not fit.
func (v *modelView) dropInstructions() {
	slices.SortStableFunc(v.system, func(a, b unit) int { return a.place.compare(b.place) })
	for len(v.system) > 0 && !v.affords(extent{}) {
		v.system = v.system[:len(v.system)-1]
		v.left++
		v.recount()
	}
}

// page puts everything into its order.
func (v *modelView) page(toEnd bool) (ModelPage, error) {
	units := slices.Concat(v.system, v.kept)
	slices.SortStableFunc(units, func(a, b unit) int { return a.place.compare(b.place) })
	p := ModelPage{Tokens: sum(units).tokens, Next: cmp.Or(v.next, v.gap), Left: v.left}
	if err := v.relate(units); err != nil {
		return ModelPage{}, err
	}
	var steps []modelapi.Step
	for i := range units {
		for j := range units[i].list {
			steps = append(steps, units[i].list[j].Step)
		}
	}
	if v.q.Files != nil && v.q.For != "" {
		for i := range slices.Backward(steps) { // if not all files fit, the latest are shown
			steps[i].Fill(v.q.Files)
		}
	}
	for _, t := range v.lastSaid(units) {
		if len(t.Calls) > 0 {
			p.Last = modelapi.Tool
		}
		if p.Last = cmp.Or(p.Last, t.Role); toEnd {
			p.Open = append(t.openCalls(), p.Open...)
		}
	}
	if v.q.For != "" {
		wire := modelapi.Write(modelapi.API(v.q.For), steps)
		p.Wire, p.System = wire.Messages, wire.System
		return p, nil
	}
	for i := range units {
		p.Messages = append(p.Messages, units[i].messages()...)
	}
	if !v.q.Repair {
		p.Messages = slices.DeleteFunc(p.Messages, func(m Message) bool { return m.Synthetic != "" && m.Synthetic != SyntheticPart })
	}
	return p, nil
}
