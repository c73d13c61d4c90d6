package views

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/vclock"
)

// headConflicts lists what concurrent openings and transitions left.
func headConflicts(m *session.Head) []session.Conflict {
	var all []session.Conflict
	opened := session.Conflict{Kind: "open", Shown: openingVariant(&m.Opens[0])}
	for _, o := range m.Opens[1:] {
		v := openingVariant(&o)
		if !hasValue(&opened, v) {
			v.Reason = "opened again; an opening of earlier stamp stands"
			opened.Others = append(opened.Others, v)
		}
	}
	if len(opened.Others) > 0 {
		all = append(all, opened)
	}
	if others := m.OutrankedMoves(); len(others) > 0 {
		c := session.Conflict{Kind: "state", Shown: moveVariant(m.Life.Moves[0])}
		for _, o := range others {
			v := moveVariant(o)
			v.Reason = "concurrent; the other state outranks it"
			c.Others = append(c.Others, v)
		}
		all = append(all, c)
	}
	return all
}

func openingVariant(o *session.Opening) session.Variant {
	value := session.MustEncode(struct {
		Order  string            `json:"order"`
		TTL    string            `json:"ttl,omitempty"`
		Labels map[string]string `json:"labels,omitempty"`
	}{o.Order.String(), FormatTTL(o.TTL), o.Labels})
	return session.Variant{Value: value, At: o.Rank.Stamp.Time(), Actor: o.Actor, Origin: string(o.Rank.Dot.Origin)}
}

// FormatTTL formats an idle time, or returns "" for none.
func FormatTTL(d time.Duration) string {
	if d == 0 {
		return ""
	}
	return d.String()
}

func moveVariant(m conflict.Move) session.Variant {
	return session.Variant{
		Value: session.MustEncode(m.To.String()), At: m.Stamp.Time(), Actor: m.Actor, Origin: string(m.Dot.Origin),
	}
}

// putVariant describes a put in a list of conflicts.
func putVariant(op *session.Op) session.Variant {
	put, ok := op.Body.(session.Put)
	if !ok {
		return session.Variant{Origin: string(op.Dot.Origin), At: op.Stamp.Time()}
	}
	value := session.MustEncode(struct {
		Role       string          `json:"role"`
		Content    json.RawMessage `json:"content,omitempty"`
		Name       string          `json:"name,omitempty"`
		ToolCalls  json.RawMessage `json:"tool_calls,omitempty"`
		ToolCallID string          `json:"tool_call_id,omitempty"`
		Metadata   json.RawMessage `json:"metadata,omitempty"`
	}{
		put.Role, json.RawMessage(put.Content), put.Name,
		json.RawMessage(put.ToolCalls), put.ToolCallID, json.RawMessage(put.Metadata),
	})
	if len(put.More) > 0 {
		value = modelapi.Joined(value, session.ExtraMembers(put.More))
	}
	return session.Variant{Value: value, At: op.Stamp.Time(), Actor: op.Actor, Origin: string(op.Dot.Origin)}
}

// messageConflicts lists, by message id, edits that lost against others, then
// puts of one message that differ. Redacted messages have no conflicts.
func messageConflicts(src *session.Source) (conflicts []session.Conflict, _ error) {
	ids, err := src.Contested(session.RecEdits)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		edits, err := session.EditsAt(src.Reader, src.Space, src.Session, id)
		if err != nil {
			return nil, err
		}
		puts, redacted, err := putsOfMessage(src, id)
		if err != nil {
			return nil, err
		}
		if redacted || edits.Redacted {
			continue
		}
		if c, ok := contexts.RegisterConflict("message", id, edits.Content); ok {
			conflicts = append(conflicts, c)
		}
		if c, ok := contexts.RegisterConflict("message", id, edits.Metadata); ok {
			c.Part = "metadata"
			conflicts = append(conflicts, c)
		}
		if len(puts) < 2 {
			continue
		}
		c, err := putsConflict(src.Reader, src.Space, id, puts)
		if err != nil {
			return nil, err
		}
		if len(c.Others) > 0 {
			conflicts = append(conflicts, c)
		}
	}
	return conflicts, nil
}

// putsOfMessage returns the puts of a message, and whether one of them is emptied. A put that another node has emptied
// proves a redaction, and can arrive before it.
func putsOfMessage(src *session.Source, id string) (puts []vclock.Dot, emptied bool, _ error) {
	at, _, err := session.LocateMessage(src.Reader, src.Space, src.Session, src.Head, id)
	if err != nil || at.Row != nil { // the op of a message in a stub is not here
		return nil, false, err
	}
	for _, dot := range at.Puts {
		put, _, err := session.OutlineAt(src.Reader, src.Space, dot)
		if err != nil || put.Fate != session.Intact {
			return nil, err == nil, err
		}
	}
	return at.Puts, false, nil
}

const ReasonPutAgain = "put again; a put of earlier stamp stands"

// putsConflict compares the puts of one message by rank; the first is shown.
func putsConflict(r session.Reader, space, id string, puts []vclock.Dot) (session.Conflict, error) {
	c := session.Conflict{Kind: "message", Path: id, Part: "whole"}
	ops := make([]session.Op, len(puts))
	for i, dot := range puts {
		var err error
		if ops[i], _, err = session.OpAt(r, space, dot); err != nil {
			return session.Conflict{}, err
		}
	}
	slices.SortFunc(ops, func(a, b session.Op) int { return session.RankOf(&a).Compare(session.RankOf(&b)) })
	for i := range ops {
		v := putVariant(&ops[i])
		switch {
		case i == 0:
			c.Shown = v
		case !hasValue(&c, v):
			v.Reason = ReasonPutAgain
			c.Others = append(c.Others, v)
		}
	}
	return c, nil
}

// hasValue reports whether a conflict lists the value of v already.
func hasValue(c *session.Conflict, v session.Variant) bool {
	same := func(w session.Variant) bool { return v.Deleted == w.Deleted && string(v.Value) == string(w.Value) }
	return same(c.Shown) || slices.ContainsFunc(c.Others, same)
}

// toolConflicts lists the tool calls that more than one holds a claim of.
func toolConflicts(src *session.Source) (conflicts []session.Conflict, _ error) {
	keys, err := src.Contested(session.RecTool)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		l, err := session.LedgerAt(src.Reader, src.Space, src.Session, key)
		if err != nil {
			return nil, err
		}
		if len(l) < 2 {
			continue
		}
		t, err := toolIn(src, key, l)
		if err != nil {
			return nil, err
		}
		c := session.Conflict{Kind: "tool", Path: key, Shown: t.Claim.variant()}
		for i := range t.Others {
			if !t.Others[i].over && t.Others[i].By != t.Claim.By {
				v := t.Others[i].variant()
				v.Reason = "claimed by another executor that could not know"
				c.Others = append(c.Others, v)
			}
		}
		if len(c.Others) > 0 {
			conflicts = append(conflicts, c)
		}
	}
	return conflicts, nil
}

func (c *ToolClaim) variant() session.Variant {
	value := session.MustEncode(struct {
		Claim   string          `json:"claim"`
		By      string          `json:"by"`
		Decided string          `json:"decided"`
		Result  json.RawMessage `json:"result,omitempty"`
		Failed  bool            `json:"failed,omitempty"`
	}{c.ID, c.By, c.Decided, c.Result, c.Failed})
	return session.Variant{Value: value, At: c.At, Actor: c.Actor, Origin: c.Origin}
}
