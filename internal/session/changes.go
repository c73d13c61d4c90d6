package session

import (
	"encoding/json"
	"errors"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/vclock"
)

// Bounds limit one page of changes. Zero or less: no limit. The first change is
// given even if it is bigger than Bytes.
type Bounds struct {
	Count int
	Bytes int // of the ops
}

// Changes lists up to limit ops of the session (0 or less: all) that since does
// not cover, in the order of arrival here: each op comes after all that it
// depends on. next is the cursor to go on from: since with what is listed. It
// is valid at every node and loses nothing there. Each change's Version is the
// cursor behind that change. since may be the vector of the session or of the
// whole space. Of several ops that were made for one request, the first that a
// follower meets is told; the others have the type [ChangeRepeat].
func Changes(r Reader, space, session string, since vclock.Vector, limit int) ([]Change, vclock.Vector, error) {
	list, next, _, err := ChangesWithin(r, space, session, since, Bounds{Count: limit})
	return list, next, err
}

// ChangesWithin is [Changes] with a bound on bytes too; more says that the
// bounds ended the list.
func ChangesWithin(r Reader, space, session string, since vclock.Vector, b Bounds) (
	list []Change, next vclock.Vector, more bool, err error,
) {
	m, err := shownMeta(r, space, session)
	if err != nil {
		return nil, since, false, err
	}
	next, list = since, []Change{}
	bytes, repeats := 0, NewRepeats(r, nil)
	repeats.heads[session] = m
	versions := cursor{known: CheckpointsOf(r, space), session: session}
	for dot, err := range uncovered(r, space, session, m, since) {
		if err != nil {
			return nil, since, false, err
		}
		if b.Count > 0 && len(list) >= b.Count || b.Bytes > 0 && bytes >= b.Bytes {
			return list, next, true, nil
		}
		op, rec, err := opAt(r, space, dot)
		if err != nil {
			return nil, since, false, err
		}
		c, err := shownChange(r, m, &op)
		if err == nil {
			err = repeats.Mark(&c, &op, next.Covers)
		}
		if err != nil {
			return nil, since, false, err
		}
		bytes += len(rec.Bytes)
		c.Early = m.holes && !m.vector.Includes(op.Deps)
		next = next.With(op.Dot)
		if c.Version, err = versions.token(next, op.Dot); err != nil {
			return nil, since, false, err
		}
		list = append(list, c)
	}
	return list, next, false, nil
}

// Uncovered yields the ops of a session that since does not cover, in the order
// of arrival here, also when the session has expired. Nothing is known of single
// ops of one that was erased: it gives [ErrSessionErased].
func Uncovered(r Reader, space, session string, since vclock.Vector) iter.Seq2[vclock.Dot, error] {
	return func(yield func(vclock.Dot, error) bool) {
		m, err := shownMeta(r, space, session)
		if (session == CheckpointSession || session == ErasureSession) && m != nil && errors.Is(err, ErrNoSession) { // it is never opened
			err = nil
		}
		if err != nil && !errors.Is(err, ErrSessionExpired) {
			yield(vclock.Dot{}, err)
			return
		}
		uncovered(r, space, session, m, since)(yield)
	}
}

// uncovered is [Uncovered] of a session whose log is there.
func uncovered(r Reader, space, session string, m *meta, since vclock.Vector) iter.Seq2[vclock.Dot, error] {
	return func(yield func(vclock.Dot, error) bool) {
		slot, err := firstMissing(r, space, session, m, since)
		for ; err == nil && slot <= m.slots; slot++ {
			var e entry
			if e, _, err = entryOrRow(r, space, session, slot); err == nil && !since.Covers(e.dot) && !yield(e.dot, nil) {
				return
			}
		}
		if err != nil {
			yield(vclock.Dot{}, err)
		}
	}
}

// firstMissing finds the slot from which on there can be ops that since does
// not cover, without walking through what it does. Where since ends with an op
// of this session, that op's record knows its slot; otherwise, since being of
// the whole space, the walk goes back until all origins are met.
func firstMissing(r Reader, space, session string, m *meta, since vclock.Vector) (uint64, error) {
	first := m.slots + 1
	var unmet []vclock.Dot
	for o := range m.vector.Beyond(since).All() {
		held := vclock.Dot{Origin: o, Seq: since.At(o)}
		if held.Seq == 0 {
			first = min(first, m.first(o))
			continue
		}
		slot, ok, err := slotOf(r, space, session, held)
		switch {
		case err != nil:
			return 0, err
		case ok:
			first = min(first, slot+1)
		default:
			unmet = append(unmet, held)
		}
	}
	for slot := first; len(unmet) > 0 && slot > 1; {
		slot--
		e, _, err := entryOrRow(r, space, session, slot)
		if err != nil {
			return 0, err
		}
		kept := unmet[:0]
		for _, held := range unmet {
			if held.Origin == e.dot.Origin && e.dot.Seq > held.Seq {
				first = min(first, slot)
			}
			met := held.Origin == e.dot.Origin && e.dot.Seq <= held.Seq
			if !met && slot > m.first(held.Origin) {
				kept = append(kept, held)
			}
		}
		unmet = kept
	}
	return first, nil
}

func slotOf(r Reader, space, session string, dot vclock.Dot) (uint64, bool, error) {
	rec, ok, err := RecordAt(r, space, dot)
	if err != nil || !ok || rec.Fold != nil {
		return 0, false, err
	}
	op, err := decodeOp(rec.Known())
	if err != nil {
		return 0, false, &CorruptError{Key: OpKey(space, dot.Origin, dot.Seq), Err: err, Hint: repairHint}
	}
	return rec.Slot, op.Session == session && rec.Slot != 0, nil
}

// MessagesOf gives the [Change.Message] of each op that has one.
func MessagesOf(ops []Op) (messages []Message) {
	for i := range ops {
		if _, puts := ops[i].Body.(Put); puts {
			messages = append(slices.Grow(messages, len(ops)-i), messageOf(&ops[i]))
		} else if m := ChangeOf(&ops[i]).Message; m != nil {
			messages = append(messages, *m)
		}
	}
	return messages
}

// ChangeOf describes an op as its author wrote it. Version is the session's
// version that the op made at its author.
func ChangeOf(op *Op) Change {
	c := Change{
		Session: op.Session, Dot: op.Dot.String(), Version: versionOf(op), At: op.Made().Time(),
		Actor: op.Actor, Subject: op.Subject, Origin: string(op.Dot.Origin), Key: op.ClientKey(),
	}
	if op.Body != nil {
		op.Body.describe(op, &c)
	}
	return c
}

func (x Open) describe(_ *Op, c *Change)       { c.Type, c.Context = "open", patchOf(x.Context) }
func (x Transition) describe(_ *Op, c *Change) { c.Type, c.State = "transition", x.To.String() }
func (x Put) describe(op *Op, c *Change) {
	c.Type, c.Message = "message", new(messageAt(op, c.Version))
}

func (x Edit) describe(_ *Op, c *Change) {
	c.Type, c.Message = "edit", &Message{
		ID: x.Message, Content: modelapi.Whole(x.Content), Metadata: modelapi.Whole(x.Metadata),
		At: c.At, Actor: c.Actor, Origin: c.Origin, Version: c.Version,
	}
}

func (x Redact) describe(_ *Op, c *Change) {
	c.Type, c.Message = "redact", &Message{
		ID: x.Message, Redacted: true, At: c.At, Actor: c.Actor, Origin: c.Origin, Version: c.Version,
	}
}

func (x Set) describe(_ *Op, c *Change)    { c.Type, c.Context = "context", patchOf(x.Leaves) }
func (x Adjust) describe(_ *Op, c *Change) { c.Type, c.Context = "adjust", adjustmentsOf(x.Changes) }

func (x TextEdit) describe(_ *Op, c *Change) {
	c.Type, c.Text = "text", &TextChange{Name: x.Name, Edits: x.Edits}
}

func (x Claim) describe(_ *Op, c *Change) {
	c.Type, c.Tool = "claim", &ToolChange{Key: x.Key, By: x.By, Call: x.Call, Tool: x.Tool, Decided: DecidedLocal}
	if x.Arbitrated {
		c.Tool.Decided = DecidedCore
	}
	if x.Over.Seq != 0 {
		c.Tool.Over = x.Over.String()
	}
}

func (x Complete) describe(_ *Op, c *Change) {
	c.Type, c.Tool = "complete", &ToolChange{Claim: x.Claim.String(), Result: modelapi.Whole(x.Result), Failed: x.Failed}
}

func (Expire) describe(_ *Op, c *Change) { c.Type = "expire" }
func (x Deadline) describe(op *Op, c *Change) {
	c.Type = "expiry"
	if !x.Never {
		c.ExpiresAt = new(op.Made().Time().Add(x.After))
	}
}

func (x Relabel) describe(_ *Op, c *Change) {
	patch := map[string]any{}
	for key, value := range x.Set {
		patch[key] = value
	}
	for _, key := range x.Remove {
		patch[key] = nil
	}
	c.Type, c.Labels = "labels", mustEncode(patch)
}

func (LabelErasure) describe(_ *Op, c *Change) { c.Type, c.Session = "erasure", "" }

func (Checkpoint) describe(_ *Op, c *Change) { c.Type, c.Session = "checkpoint", "" }

func (Erase) describe(_ *Op, c *Change)   { c.Type = "erase" }
func (Unknown) describe(_ *Op, c *Change) { c.Type = "unknown" }

func (x Erased) describe(_ *Op, c *Change) {
	if c.Type = "erased"; x.Replaced {
		c.Type, c.Actor = ChangeReplaced, ""
	}
}

// ChangeIn is [ChangeOf] without what was redacted since, or erased with the
// session: what may be shown of an op now.
func ChangeIn(r Reader, op *Op) (Change, error) { return ChangesIn(r)(op) }

// ChangesIn is [ChangeIn] for many ops of one read. It reads the head record of each
// session only once: that grows with the conversation.
func ChangesIn(r Reader) func(op *Op) (Change, error) {
	type name struct{ space, session string }
	metas := map[name]*meta{}
	return func(op *Op) (Change, error) {
		n := name{op.Space, op.Session}
		m, known := metas[n]
		if !known {
			var err error
			if m, err = metaAt(r, op.Space, op.Session); err != nil {
				return Change{}, err
			}
			metas[n] = m
		}
		if m == nil {
			return ChangeOf(op), nil
		}
		return shownChange(r, m, op)
	}
}

func shownChange(r Reader, m *meta, op *Op) (Change, error) {
	if _, erase := op.Body.(Erase); m.gone() && !erase {
		return erasedChange(op), nil
	}
	wide := *op
	if err := Widen(r, &wide); err != nil {
		return Change{}, err
	}
	c := ChangeOf(&wide)
	if c.Message == nil || c.Message.Redacted || !m.edits {
		return c, nil
	}
	done, err := editsAt(r, op.Space, op.Session, c.Message.ID)
	if err != nil {
		return Change{}, err
	}
	if done.redacted {
		done.onto(c.Message)
	}
	return c, nil
}

func erasedChange(op *Op) Change {
	bare := *op
	bare.Actor, bare.Subject, bare.Key, bare.Body = "", "", "", Erased{}
	return ChangeOf(&bare)
}

// Hide removes from the change of op what by erases or redacts. By is an op of the same session that is not
// applied yet.
func (c *Change) Hide(op, by *Op) {
	_, erasure := op.Body.(Erase)
	if _, erases := by.Body.(Erase); erases && !erasure {
		*c = erasedChange(op)
	}
	if x, redacts := by.Body.(Redact); redacts && c.Message != nil && !c.Message.Redacted && c.Message.ID == x.Message {
		(&edits{redacted: true, by: rankOf(by)}).onto(c.Message)
	}
}

// patchOf nests leaves into a merge patch.
func patchOf(list []Leaf) json.RawMessage {
	if len(list) == 0 {
		return nil
	}
	patch := map[string]any{}
	for _, deleted := range []bool{true, false} { // values win over deletions
		for i := range list {
			if l := &list[i]; l.Deleted == deleted {
				nest(patch, l)
			}
		}
	}
	return mustEncode(patch)
}

func nest(patch map[string]any, l *Leaf) {
	names := members(l.Path)
	last := len(names) - 1
	for _, name := range names[:last] {
		inner, ok := patch[name].(map[string]any)
		if !ok {
			inner = map[string]any{}
			patch[name] = inner
		}
		patch = inner
	}
	switch {
	case l.Deleted:
		patch[names[last]] = nil
	case string(l.Value) != "{}":
		patch[names[last]] = decodeValue(l.Value)
	default:
		if _, ok := patch[names[last]].(map[string]any); !ok {
			patch[names[last]] = map[string]any{}
		}
	}
}

func adjustmentsOf(changes []Adjustment) json.RawMessage {
	type adjustment struct {
		Op    string          `json:"op"`
		Path  string          `json:"path"`
		By    *int64          `json:"by,omitempty"`
		Value json.RawMessage `json:"value,omitempty"`
	}
	list := make([]adjustment, len(changes))
	for i, c := range changes {
		switch c.Kind {
		case CounterAdd:
			list[i] = adjustment{Op: "add", Path: c.Path, By: new(c.By)}
		case SetInsert:
			list[i] = adjustment{Op: "insert", Path: c.Path, Value: json.RawMessage(c.Value)}
		default:
			list[i] = adjustment{Op: "remove", Path: c.Path, Value: json.RawMessage(c.Value)}
		}
	}
	return mustEncode(list)
}
