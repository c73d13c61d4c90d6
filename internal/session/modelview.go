package session

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/memo"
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
	// MissingFiles hold large values of the page that the node lacks. A text that says so stands for each value.
	MissingFiles []string
	// Prompt is a hash of the page, or 0 if the API needs none. A node stores it with the answer, as [Put].Prompt. Signed
	// thinking of that answer then goes back only behind the same history.
	Prompt uint64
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
	p, err := viewForModel(r, space, session, q, true)
	if errors.Is(err, errNeedsSource) {
		return viewForModel(r, space, session, q, false)
	}
	return p, err
}

// errNeedsSource ends a view whose texts or files must be cut down, but which has its messages only as they are encoded.
var errNeedsSource = errors.New("the page cannot be made of kept pieces")

func viewForModel(r Reader, space, session string, q Query, usePieces bool) (ModelPage, error) {
	m, err := shownMeta(r, space, session)
	if err != nil {
		return ModelPage{}, err
	}
	return viewOfMeta(r, space, session, m, q, usePieces)
}

func viewOfMeta(r Reader, space, session string, m *meta, q Query, usePieces bool) (_ ModelPage, err error) {
	v := modelView{q: q, reading: reading{r: r, space: space, session: session, m: m, allowance: q.Allowance.begin()}}
	v.hidesOvertaken = q.For != ""
	if usePieces {
		v.usePieces(modelapi.API(strings.Clone(q.For)))
		v.packer = packerFor(v.pieces.table)
	}
	v.files = modelapi.Show(modelapi.API(q.For), q.Files, q.Allowance.take)
	var before, after, through uint64
	for slot, mark := range map[*uint64]string{&before: q.Before, &after: q.After, &through: q.Branch} {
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
	if err := v.readUnsaved(before); err != nil {
		return ModelPage{}, err
	}
	if err := v.walk(before, after); err != nil {
		return ModelPage{}, fmt.Errorf("turns of session %s: %w", session, err)
	}
	v.step()
	p, err := v.page(before == 0)
	if err != nil {
		return ModelPage{}, fmt.Errorf("turns of session %s: %w", session, err)
	}
	if err = v.files.Err(); err == nil && q.Explain {
		err = v.explain(p.Messages)
	}
	return p, err
}

// extent is how much of a page some messages take.
type extent struct{ count, tokens int }

func (e extent) plus(f extent) extent { return extent{e.count + f.count, e.tokens + f.tokens} }

// modelView puts a page together, from its end to its beginning.
type modelView struct {
	reading
	q      Query
	files  *modelapi.Shown
	packer *groupPacker
	line   thought
	system []unit // instructions
	kept   []unit // the turns, nearest first
	taken  extent // by both
	next   string
	left   int
	moved  []conflict.Segment // answers that stand before those to later questions; see orderAnswers
	gap    string             // the message before which steps of the last turn were left out for the allowance

	unsaved      map[uint64]*modelGroup // by slot: the groups that [Query].Unsaved adds or changes
	unsavedSlots []uint64               // of those that it adds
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
	if before == 0 && after == 0 {
		v.readLogEnd(cmp.Or(v.q.Last, v.q.Limit))
	}
	v.recount()
	v.kept = make([]unit, 0, min(cmp.Or(v.q.Last, max(v.q.Limit, 0)), int(v.m.messages), usualUnits))
	var now []unit
	var needs extent // by now
	var held heldGroups
	var place spot
	spoke := false
	for at, err := range v.backwards(before) {
		if err != nil {
			return err
		}
		g, err := v.modelGroupAt(at.slot)
		if err != nil {
			return err
		}
		if !g.heads {
			continue
		}
		if place, err = v.placeOf(at.slot); err != nil {
			return err
		}
		ends := at.slot == after
		u := unit{place: place}
		if u.unitBody, err = v.nextUnit(&held, at.slot, g, ends); err != nil {
			return err
		}
		if u.unitBody == nil {
			if ends {
				break
			}
			continue
		}
		if spoke && !u.speaks && v.gap == "" {
			if more, err := v.join(&now); !more {
				return err
			}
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
	if len(held.slots) > 0 {
		body, err := v.unitOfGroups(held.slots)
		if err != nil {
			return err
		}
		now = append(now, unit{body, place})
	}
	v.next = ""
	_, err = v.join(&now)
	return err
}

// usualUnits bounds the room that is made for a page before its units are read.
const usualUnits = 128

// heldGroups wait for the groups before them, which have the calls of their results.
type heldGroups struct {
	slots  []uint64    // nearest first
	counts []toolCount // of their messages, first to last
}

// nextUnit returns the unit that begins with a group, or nil if there is none yet. ends says that no earlier group will come.
func (v *modelView) nextUnit(held *heldGroups, slot uint64, g *modelGroup, ends bool) (*unitBody, error) {
	if len(held.slots) == 0 && g.body != nil {
		return g.body, nil
	}
	if len(g.counts) > 0 {
		held.slots, held.counts = append(held.slots, slot), slices.Insert(held.counts, 0, g.counts...)
	}
	if len(held.slots) == 0 || waits(held.counts) && !ends {
		return nil, nil
	}
	body, err := v.unitOfGroups(held.slots)
	held.slots, held.counts = held.slots[:0], held.counts[:0]
	return body, err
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
		if is, err := v.ofSystem(slot); !is || err != nil {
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
		if _, err := v.instruction(slot); err != nil {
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
		if is, err := v.instruction(g.head.slot); !is || err != nil {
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
	listed, err := piece(&v.reading, memo.Key{Kind: pieceSystemSlots}, func() (slots []uint64, size int, err error) {
		for e, err := range v.r.Scan(namedKey(v.space, v.session, recSystem, ""), nil, false) {
			if err != nil {
				return nil, 0, fmt.Errorf("scan instructions of session %s: %w", v.session, err)
			}
			slots = append(slots, binary.BigEndian.Uint64(e.Key[len(e.Key)-8:]))
		}
		return slots, bytesOf[uint64](cap(slots)), nil
	})
	return *listed, err
}

// ofSystem reports whether the message at a slot heads a group and was put as one of the system.
func (v *modelView) ofSystem(slot uint64) (bool, error) {
	is, err := piece(&v.reading, memo.Key{Kind: pieceOfSystem, Slot: slot}, func() (bool, int, error) {
		e, err := entryAt(v.r, v.space, v.session, slot)
		if err != nil {
			return false, 0, err
		}
		if caller, err := v.standsWith(&e); !e.message || caller != 0 || err != nil {
			return false, 0, err
		}
		op, _, err := outlineAt(v.r, v.space, e.shown)
		put, ok := op.Body.(Put)
		return ok && modelapi.RoleFor(put.Role) == modelapi.System, 0, err
	})
	return *is, err
}

// instruction takes in a message of the system; false if it is another one.
func (v *modelView) instruction(slot uint64) (bool, error) {
	if is, err := v.ofSystem(slot); !is || err != nil {
		return false, err
	}
	if !v.line.has(slot) {
		return true, nil
	}
	if v.allowance.halfSpent() { // the other half is for the turns
		v.left++
		return true, nil
	}
	g, err := v.modelGroupAt(slot)
	if err != nil || g.instruction == nil { // it says nothing, or what was attached makes it the result of a call
		return len(g.counts) == 0, err
	}
	place, err := v.spotOf(slot)
	v.system = append(v.system, unit{g.instruction, place})
	return true, err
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
func (v *modelView) join(now *[]unit) (bool, error) {
	turn, needs := *now, sum(*now)
	*now = turn[:0] // what is kept is copied
	switch {
	case len(turn) == 0:
		return true, nil
	case v.oldest() != "" && !v.fits(needs):
		v.next = v.oldest()
		return false, nil
	}
	if v.oldest() == "" && !v.affords(needs) && needs.tokens > 0 {
		room := v.q.Tokens - sum(v.system).tokens
		turn = wholeAnswers(turn, room)
		kept, from := cut(turn, room)
		v.kept = append(v.kept, kept...)
		v.recount()
		if err := v.shorten(); err != nil {
			return false, err
		}
		v.dropInstructions()
		if len(kept) < len(turn) {
			v.next = from.id
			return false, nil
		}
		return true, nil
	}
	v.kept, v.taken = append(v.kept, turn...), v.taken.plus(needs)
	return true, nil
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
func (v *modelView) shorten() (err error) {
	for most := longestText; most >= leastText && !v.affords(extent{}); most /= 2 {
		if v.pieces.table != nil {
			return errNeedsSource
		}
		for i := range v.kept {
			list := slices.Clone(v.kept[i].source)
			for j := range list {
				list[j].Shorten(most)
			}
			if v.kept[i].unitBody, err = v.unitOf(list); err != nil {
				return err
			}
		}
		v.recount()
	}
	return nil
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
