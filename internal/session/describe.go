package session

import (
	"encoding/json"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// ChangeOf describes an op as its author wrote it. Version is the session's
// version that the op made at its author.
func ChangeOf(op *Op) Change {
	c := Change{
		Session: op.Session, Dot: op.Dot.String(), Version: VersionOf(op), At: op.Made().Time(),
		Actor: op.Actor, Subject: op.Subject, Origin: string(op.Dot.Origin), Key: op.ClientKey(),
	}
	_, types := op.Body.(TextEdit)
	_, adjusts := op.Body.(Adjust)
	if op.Fate == Removed || op.Fate == Blanked && (types || adjusts) {
		c.Type = ChangeReplaced
	} else if op.Body != nil {
		op.Body.describe(op, &c)
	}
	if op.Fate == Blanked && c.Message != nil {
		c.Message.Content, c.Message.Redacted = nil, true
	}
	return c
}

func (x Open) describe(_ *Op, c *Change) {
	c.Type, c.Context = "open", patchOf(x.Context)
	if len(x.Labels) > 0 {
		c.Labels = MustEncode(x.Labels)
	}
}

func (x Transition) describe(_ *Op, c *Change) { c.Type, c.State = "transition", x.To.String() }
func (x Put) describe(op *Op, c *Change) {
	c.Type, c.Message = "message", new(MessageAt(op, c.Version))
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

func (x Remove) describe(op *Op, c *Change) {
	c.Type, c.Removed, c.Order = "clear", x.Messages, x.Order
	if len(x.Order) > 0 {
		c.Type = "order"
	}
	if x.Scope == OnlyMessages {
		return
	}
	c.Kept = x.Keep
	for origin, seq := range op.Deps.All() {
		Assign(&c.Through, string(origin), uint64(seq))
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
	if !x.Never || x.Unused > 0 {
		c.ExpiresAt = new(op.Made().Time().Add(max(x.After, x.Unused)))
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
	c.Type, c.Labels = "labels", MustEncode(patch)
}

func (LabelErasure) describe(_ *Op, c *Change) { c.Type, c.Session = "erasure", "" }

func (Checkpoint) describe(_ *Op, c *Change) { c.Type, c.Session = "checkpoint", "" }

func (Erase) describe(_ *Op, c *Change)   { c.Type = "erase" }
func (Unknown) describe(_ *Op, c *Change) { c.Type = "unknown" }

func (x Erased) describe(_ *Op, c *Change) {
	c.Type = "erased"
	if x.Replaced {
		c.Type, c.Actor = ChangeReplaced, ""
	}
}

// ErasedChange describes an op of an erased session, without its actor, key and content.
func ErasedChange(op *Op) Change {
	bare := *op
	bare.Actor, bare.Subject, bare.Key, bare.Body, bare.Fate = "", "", "", Erased{}, Intact
	return ChangeOf(&bare)
}

// Hide removes from c, the change of op, the content that the op by erases or redacts. by is in the same session, and not applied yet.
func (c *Change) Hide(op, by *Op) {
	_, erasure := op.Body.(Erase)
	if _, erases := by.Body.(Erase); erases && !erasure {
		*c = ErasedChange(op)
	}
	if x, redacts := by.Body.(Redact); redacts && c.Message != nil && !c.Message.Redacted && c.Message.ID == x.Message {
		(&StoredEdits{Redacted: true, By: RankOf(by)}).Onto(c.Message)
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
	return MustEncode(patch)
}

func nest(patch map[string]any, l *Leaf) {
	names := PointerMembers(l.Path)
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
		patch[names[last]] = DecodeValue(l.Value)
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
	return MustEncode(list)
}

// MessageAt returns the message that op puts, with the given version. For other ops it returns the zero value.
func MessageAt(op *Op, version string) Message {
	put, ok := op.Body.(Put)
	if !ok {
		return Message{}
	}
	if op.Fate != Intact {
		put.ToolCalls = nil
	}
	return Message{
		Redacted: op.Fate != Intact, Dot: op.Dot, ID: MessageID(op), Role: put.Role, Content: modelapi.Whole(put.Content), Name: put.Name,
		ToolCalls: modelapi.Whole(put.ToolCalls), ToolCallID: put.ToolCallID, Parent: put.Parent,
		Metadata: modelapi.Whole(put.Metadata), More: modelapi.Whole(put.More), At: op.Made().Time(), Actor: op.Actor,
		Origin: string(op.Dot.Origin), Version: version, Prompt: put.Prompt,
	}
}
