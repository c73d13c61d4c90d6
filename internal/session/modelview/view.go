package modelview

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// Page returns the last turns before q.Before, or of the session, with all system messages. A turn begins with a message that is from
// neither the model nor a tool. A turn that exceeds q.Tokens keeps its beginning and its last steps.
func Page(r session.Reader, space, sessionID string, q session.Query) (session.ModelPage, error) {
	try := attempt{usePieces: true, runs: likelyRuns(q)}
	for {
		p, err := viewForModel(r, space, sessionID, q, try)
		switch {
		case errors.Is(err, errNeedsSource) && try.usePieces:
			try.usePieces = false
		case errors.Is(err, views.ErrBeyondEnding):
			try.runs *= 8
		default:
			return p, err
		}
	}
}

// attempt says which shortcuts a view takes. They do not change the page, but the view fails if they do not suffice.
type attempt struct {
	usePieces bool
	runs      int // it looks at so many runs at the end of the timeline; 0: at all
}

// likelyRuns returns how many runs hold the page of most queries, even if each answer was regenerated.
func likelyRuns(q session.Query) int {
	const spare, tokensOfMessage = 16, 100
	switch {
	case q.After != "": // the page has the leading messages too
		return 0
	case q.Last > 0 || q.Tokens > 0:
		return spare + 2*min(cmp.Or(q.Last, q.Tokens/tokensOfMessage), conflict.MaxRuns)
	case q.Limit > 0:
		return spare + 2*min(q.Limit, conflict.MaxRuns)
	}
	return 0
}

// Messages returns the messages of [Page] if q.Model is set, and those of [views.Messages] otherwise.
func Messages(r session.Reader, space, sessionID string, q session.Query) (page []session.Message, next string, err error) {
	if !q.Model {
		return views.Messages(r, space, sessionID, q)
	}
	p, err := Page(r, space, sessionID, q)
	return p.Messages, p.Next, err
}

// errNeedsSource aborts a view that must shorten texts or files, but has its messages only in cached, encoded form.
var errNeedsSource = errors.New("the page cannot be made of kept pieces")

func viewForModel(r session.Reader, space, sessionID string, q session.Query, try attempt) (session.ModelPage, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return session.ModelPage{}, err
	}
	return viewOfHead(r, space, sessionID, m, q, try)
}

func viewOfHead(r session.Reader, space, sessionID string, m *session.Head, q session.Query, try attempt) (_ session.ModelPage, err error) {
	v := modelView{q: q, Reading: views.Read(r, space, sessionID, m)}
	v.Allowance, v.HidesOvertaken = q.Allowance.Begin(), q.For != ""
	if q.Media != nil {
		v.media.MediaBudget, v.Filter = q.Media, v.withinBudget
	}
	if try.usePieces {
		views.UsePiecesFor(&v.Reading, formOf(q))
		v.packer = packerFor(v.Pieces.Table)
	}
	v.files = modelapi.Show(modelapi.API(q.For), q.Files, q.Allowance.Take)
	var before, after, through uint64
	for slot, mark := range map[*uint64]string{&before: q.Before, &after: q.After, &through: q.Branch} {
		if *slot, err = v.Marked(mark); err != nil {
			return session.ModelPage{}, err
		}
	}
	if err := v.loadTree(try.runs, through); err != nil {
		return session.ModelPage{}, err
	}
	if v.line, err = v.shownBranches(through); err != nil {
		return session.ModelPage{}, err
	}
	if err := v.orderAnswers(); err != nil && !v.skips(err) {
		return session.ModelPage{}, fmt.Errorf("answers of session %s: %w", sessionID, err)
	}
	if err := cmp.Or(v.readUnsaved(before), v.readMemories()); err != nil {
		return session.ModelPage{}, err
	}
	if err := v.walk(before, after); err != nil {
		return session.ModelPage{}, fmt.Errorf("turns of session %s: %w", sessionID, err)
	}
	v.step()
	v.keepOldInstructions()
	p, err := v.page(before == 0)
	if err == nil && before == 0 && v.Head.HasTools {
		err = views.VerdictsOf(&v.Source, q.Now).Apply(&p, v.line.has, q.Allowance)
	}
	if err != nil {
		return session.ModelPage{}, fmt.Errorf("turns of session %s: %w", sessionID, err)
	}
	if err = v.files.Err(); err == nil && q.Explain {
		err = v.Explain(p.Messages)
	}
	return p, err
}

// formOf returns what the cached pieces of a view depend on.
func formOf(q session.Query) any {
	api := modelapi.API(strings.Clone(q.For))
	if q.Media != nil {
		return budgetedForm{api}
	}
	return api
}

// extent is how much of a page some messages take.
type extent struct{ count, tokens int }

func (e extent) plus(f extent) extent { return extent{e.count + f.count, e.tokens + f.tokens} }

// modelView puts a page together, from its end to its beginning.
type modelView struct {
	views.Reading
	q      session.Query
	files  *modelapi.Shown
	media  mediaBudget
	packer *groupPacker
	tree   conflict.Timeline // see loadTree
	line   shownBranches
	system []unit // instructions
	old    oldInstructions
	pins   []unit          // pinned messages other than instructions; the walk passes them as if they had no size
	pinned map[uint64]bool // by slot, with instructions
	kept   []unit          // the turns, nearest first
	taken  extent          // by system, pins and kept together
	next   string
	left   int
	moved  []conflict.Segment // answers that stand before those to later questions; see orderAnswers
	gap    string             // the message before which steps of the last turn were left out for the allowance

	memories []unit // none or one; see readMemories

	shortened bool // texts of the last turn were cut
	needed    int  // see [session.ModelPage].Needed

	unsaved      map[uint64]*modelGroup // by slot: the groups that [session.Query].Unsaved adds or changes
	unsavedSlots []uint64               // of those that it adds
}

// walk reads the instructions, then as many turns as fit beside them.
func (v *modelView) walk(before, after uint64) (err error) {
	for _, slot := range []*uint64{&before, &after} {
		if *slot != 0 {
			if *slot, err = v.HeadOf(*slot); err != nil {
				return err
			}
		}
	}
	if err := v.instructions(before, after); err != nil {
		return err
	}
	if err := v.readPins(before, after); err != nil {
		return err
	}
	if before == 0 && after == 0 {
		v.ReadLogEnd(cmp.Or(v.q.Last, v.q.Limit))
	}
	v.setOldInstructionsAside()
	v.recount()
	v.kept = make([]unit, 0, min(cmp.Or(v.q.Last, max(v.q.Limit, 0)), int(v.Head.Messages), usualUnits))
	var now []unit
	var needs extent // by the units in now
	var held heldGroups
	var place views.Spot
	spoke := false
	for at, err := range v.backwards(before) {
		v.media.asked, v.media.earlier, v.media.spent = spoke, len(v.kept) > 0, v.media.full
		var g *modelGroup
		if err == nil {
			g, err = v.modelGroupAt(at.Slot)
		}
		if v.skips(err) {
			break
		}
		if err != nil {
			return err
		}
		if !g.heads {
			continue
		}
		if place, err = v.placeOf(at.Slot); err != nil {
			return err
		}
		ends := at.Slot == after
		u := unit{place: place}
		if u.unitBody, err = v.nextUnit(&held, at.Slot, g, ends); err != nil {
			return err
		}
		if u.unitBody == nil || u.speaks && slices.Contains(v.q.Without, u.id) {
			if ends {
				break
			}
			continue
		}
		if len(v.pins) > 0 {
			u = v.withoutPinnedSize(u)
		}
		if spoke && !u.speaks && v.gap == "" {
			now = v.withInstructions(now, &place)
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
		v.next = v.oldest()
		if v.next != "" && !v.fits(needs) {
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
	v.next, now = "", v.withInstructions(now, nil)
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

// overlong reports whether the last turn alone has used up the allowance; now has its units so far. The page then has the turn's first
// message and its last steps.
func (v *modelView) overlong(now []unit) bool {
	if v.gap == "" && v.Allowance.Spent() && v.oldest() == "" {
		v.gap = oldestOf(now)
		if v.gap != "" {
			v.Allowance = nil // what is read from here on is not kept
		}
	}
	return v.gap != ""
}

// instructions reads the system messages before a slot. If the page begins at after, that message summarises all between the leading
// system messages and itself.
func (v *modelView) instructions(before, after uint64) error {
	slots, err := v.systemSlots()
	if err != nil {
		return err
	}
	var until, from views.Spot
	for slot, at := range map[uint64]*views.Spot{before: &until, after: &from} {
		if slot != 0 {
			if *at, err = v.SpotOf(slot); err != nil {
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
		at, err := v.SpotOf(slot)
		if err != nil {
			return err
		}
		if before != 0 && at.Compare(until) >= 0 || after != 0 && at.Compare(from) < 0 {
			continue
		}
		if _, err := v.instruction(slot); err != nil {
			return err
		}
	}
	if after == 0 {
		return nil
	}
	for g, err := range v.Groups(0, false) {
		if err != nil || g.Head.Slot == after {
			return err
		}
		if is, err := v.instruction(g.Head.Slot); !is || err != nil {
			return err
		}
	}
	return nil
}

// systemSlots returns the slots that may hold system messages.
func (v *modelView) systemSlots() ([]uint64, error) {
	listed, err := views.Piece(&v.Reading, session.MemoKey{Kind: views.PieceSystemSlots}, func() (slots []uint64, size int, err error) {
		for e, err := range v.Reader.Scan(session.NamedKey(v.Space, v.Session, session.RecSystem, ""), nil, false) {
			if err != nil {
				return nil, 0, fmt.Errorf("scan instructions of session %s: %w", v.Session, err)
			}
			slots = append(slots, binary.BigEndian.Uint64(e.Key[len(e.Key)-8:]))
		}
		return slots, views.BytesOf[uint64](cap(slots)), nil
	})
	return *listed, err
}

// ofSystem reports whether a slot holds a system message that heads a group.
func (v *modelView) ofSystem(slot uint64) (bool, error) {
	is, err := views.Piece(&v.Reading, session.MemoKey{Kind: views.PieceOfSystem, Slot: slot}, func() (bool, int, error) {
		e, err := session.LogEntryAt(v.Reader, v.Space, v.Session, slot)
		if err != nil {
			return false, 0, err
		}
		if caller, err := v.StandsWith(&e); !e.Message || caller != 0 || err != nil {
			return false, 0, err
		}
		op, _, err := session.OutlineAt(v.Reader, v.Space, e.Shown)
		put, ok := op.Body.(session.Put)
		return ok && modelapi.RoleFor(put.Role) == modelapi.System, 0, err
	})
	return *is, err
}

// instruction adds the system message at a slot. It returns false for any other message.
func (v *modelView) instruction(slot uint64) (bool, error) {
	if is, err := v.ofSystem(slot); !is || err != nil {
		return false, err
	}
	if !v.line.has(slot) {
		return true, nil
	}
	if v.Allowance.HalfSpent() { // the other half is for the turns
		v.left++
		return true, nil
	}
	g, err := v.modelGroupAt(slot)
	if err != nil || g.instruction == nil { // the message is empty, or its extra members make it a tool result
		return len(g.counts) == 0, err
	}
	place, err := v.SpotOf(slot)
	v.system = append(v.system, unit{g.instruction, place})
	return true, err
}

func sum(units []unit) (all extent) {
	for i := range units {
		all = all.plus(units[i].extent)
	}
	return all
}

func (v *modelView) recount() {
	v.taken = sum(v.system).plus(sum(v.pins)).plus(sum(v.memories)).plus(sum(v.kept))
}

// fits reports whether more units fit beside what is kept.
func (v *modelView) fits(more extent) bool {
	most := v.q.Last
	if most == 0 && v.q.Tokens == 0 {
		most = v.q.Limit
	}
	return (most == 0 || v.taken.count+more.count <= most) && v.affords(more) && v.gap == "" && !v.Allowance.Spent()
}

// affords reports whether more units leave the page within its tokens.
func (v *modelView) affords(more extent) bool {
	return v.q.Tokens == 0 || v.taken.tokens+more.tokens+v.old.reserved() <= v.q.Tokens
}

// join adds a turn, whose units are newest first, and returns false when the page is full. The last turn is always added, and cut if
// necessary. Other turns must fit.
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
	question := questionOf(turn)
	if v.oldest() == "" {
		v.needed = v.taken.tokens + textTokens(question)
	}
	if v.oldest() == "" && !v.affords(needs) && needs.tokens > 0 {
		room, asked := v.q.Tokens-v.taken.tokens-v.old.reserved(), 1
		if v.q.KeepQuestion {
			asked = len(question)
		}
		turn = wholeAnswers(turn, room)
		kept, from := cut(turn, room, asked)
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

// oldest returns the id of the oldest kept message, or "" if none is shown.
func (v *modelView) oldest() string { return oldestOf(v.kept) }

func oldestOf(units []unit) string {
	for _, u := range slices.Backward(units) {
		if u.id != "" {
			return u.id
		}
	}
	return ""
}

// questionOf returns the units of a turn that [session.Query].KeepQuestion is about. Both lists are nearest first.
func questionOf(turn []unit) []unit {
	begun := slices.IndexFunc(turn, func(u unit) bool { return u.speaks })
	if begun < 0 {
		return nil
	}
	said := turn[begun:]
	if stored := slices.IndexFunc(said, func(u unit) bool { return u.place.Slot < firstUnsavedSlot }); stored > 0 {
		return said[:stored]
	}
	return said
}

// textTokens returns the tokens of units without their pictures and other files, whose price differs widely between models.
func textTokens(units []unit) int {
	tokens := 0
	for _, u := range units {
		tokens += max(u.tokens-u.fileTokens, 0)
	}
	return tokens
}

// cut keeps the opening messages of a turn, at least asked of them, and its last steps, at least one. from is the first
// step that is kept.
func cut(turn []unit, room, asked int) (kept []unit, from unit) {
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
	of := keep(said, asked)
	last += keep(steps[last:], 0)
	from = turn[max(0, last-1)]
	if last == len(steps) && of > 0 {
		from = said[of-1]
	}
	return slices.Concat(steps[:last], said[:of]), from
}

// Bounds for shortening texts when a cut turn is still too long.
const (
	longestText = 64 << 10
	leastText   = 512 // shorter ones are not cut
)

// shorten cuts long texts until the page fits, or none is long.
func (v *modelView) shorten() (err error) {
	for most := longestText; most >= leastText && !v.affords(extent{}); most /= 2 {
		if v.Pieces.Table != nil {
			return errNeedsSource
		}
		for i := range v.kept {
			if v.kept[i].tokens == 0 { // it is pinned, or empty
				continue
			}
			list := slices.Clone(v.kept[i].source)
			for j := range list {
				if list[j].Role != modelapi.User || !v.q.KeepQuestion {
					v.shortened = list[j].Shorten(most) || v.shortened
				}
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
	slices.SortStableFunc(v.system, func(a, b unit) int { return a.place.Compare(b.place) })
	for !v.q.KeepInstructions && len(v.system) > 0 && !v.affords(extent{}) {
		v.system = v.system[:len(v.system)-1]
		v.left++
		v.recount()
	}
}
