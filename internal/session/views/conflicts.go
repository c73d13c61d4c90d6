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
	clears := func(move conflict.Move) bool { return move.To == session.Initialized } // a clearing contests no concurrent write
	if others := slices.DeleteFunc(slices.Clone(m.Life.Others()), clears); len(others) > 0 {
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
func messageConflicts(r session.Reader, space, sessionID string, m *session.Head) ([]session.Conflict, error) {
	var conflicts []session.Conflict
	if m.HasEdits {
		done, err := session.ScanNamed(r, space, sessionID, session.RecEdits, session.EditsDecoder)
		if err != nil {
			return nil, err
		}
		for _, id := range session.SortedKeys(done) {
			e := done[id]
			for _, reg := range []conflict.Register{e.Content, e.Metadata} {
				c, ok := contexts.RegisterConflict("message", id, reg)
				if !ok {
					continue
				}
				redacted, err := isRedacted(r, space, sessionID, m, id)
				if err != nil {
					return nil, err
				}
				if !redacted {
					conflicts = append(conflicts, c)
				}
			}
		}
	}
	if m.PutAgain {
		puts, err := session.ScanNamed(r, space, sessionID, session.RecPuts, session.DotsDecoder)
		if err != nil {
			return nil, err
		}
		for _, id := range session.SortedKeys(puts) {
			redacted, err := isRedacted(r, space, sessionID, m, id)
			if err != nil {
				return nil, err
			}
			if redacted {
				continue
			}
			c, err := putsConflict(r, space, id, puts[id])
			if err != nil {
				return nil, err
			}
			if len(c.Others) > 0 {
				conflicts = append(conflicts, c)
			}
		}
	}
	slices.SortStableFunc(conflicts, contexts.ByPath)
	return conflicts, nil
}

// isRedacted reports whether the node knows of a redaction of a message. A put that another node has emptied proves one,
// and can arrive before it.
func isRedacted(r session.Reader, space, sessionID string, m *session.Head, id string) (bool, error) {
	edits, err := session.EditsAt(r, space, sessionID, id)
	if err != nil || edits.Redacted {
		return edits.Redacted, err
	}
	at, _, err := session.LocateMessage(r, space, sessionID, m, id)
	if err != nil || at.Row != nil { // the op of a message in a stub is not here
		return false, err
	}
	for _, dot := range at.Puts {
		put, _, err := session.OutlineAt(r, space, dot)
		if err != nil {
			return false, err
		}
		if put.Fate != session.Intact {
			return true, nil
		}
	}
	return false, nil
}

const ReasonPutAgain = "put again; a put of earlier stamp stands"

// putsConflict compares the puts of one message by rank; the first is shown.
func putsConflict(r session.Reader, space, id string, puts []vclock.Dot) (session.Conflict, error) {
	c := session.Conflict{Kind: "message", Path: id}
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
func toolConflicts(r session.Reader, space, sessionID string, m *session.Head) ([]session.Conflict, error) {
	if !m.HasTools || m.SingleClaims {
		return nil, nil
	}
	ledgers, err := session.ScanNamed(r, space, sessionID, session.RecTool, session.LedgerDecoder)
	if err != nil {
		return nil, err
	}
	var conflicts []session.Conflict
	for _, key := range session.SortedKeys(ledgers) {
		if len(ledgers[key]) < 2 || session.IsApprovalKey(key) {
			continue
		}
		t, err := toolIn(&session.Source{Reader: r, Space: space, Session: sessionID, Head: m}, key, ledgers[key])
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
