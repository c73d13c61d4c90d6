package approvals

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Record is the approvals of a session. It reads ledgers and ops only as its methods need them.
type Record struct {
	src    *session.Source
	claims map[string]vclock.Dot // by name; imported ops keep their first names
}

// RecordOf returns the record of a session.
func RecordOf(src *session.Source) *Record { return &Record{src: src, claims: map[string]vclock.Dot{}} }

// keys returns the keys of ledgers of approvals that begin and end as given, among the session's records of one kind.
func (rec *Record) keys(kind byte, begin, end string) (keys []string, _ error) {
	src := rec.src
	if !src.Head.HasTools {
		return nil, nil
	}
	prefix := session.NamedKey(src.Space, src.Session, kind, begin)
	for e, err := range src.Reader.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan approvals of session %s: %w", src.Session, err)
		}
		if key := begin + string(e.Key[len(prefix):]); session.IsApprovalKey(key) && strings.HasSuffix(key, end) {
			keys = append(keys, key)
		}
	}
	return keys, nil
}

func (rec *Record) ledger(key string) (session.Ledger, error) {
	return session.LedgerAt(rec.src.Reader, rec.src.Space, rec.src.Session, key)
}

// List returns the approvals of a visible session, the oldest first. With open it leaves out those that are closed.
func List(r session.Reader, space, id string, open bool) ([]Approval, error) {
	m, err := session.ShownHead(r, space, id)
	if err != nil {
		return nil, err
	}
	rec := RecordOf(&session.Source{Reader: r, Space: space, Session: id, Head: m})
	if open {
		return rec.Open()
	}
	return rec.collectAll(session.RecTool, "")
}

// Written returns the approval that a command has written to, in its present state. ops are those of the command.
func Written(r session.Reader, space, id string, do *session.RecordApproval, ops []session.Op) (*Approval, error) {
	m, err := session.ShownHead(r, space, id)
	if err != nil {
		return nil, err
	}
	rec := RecordOf(&session.Source{Reader: r, Space: space, Session: id, Head: m})
	message := do.Message
	for i := range ops {
		if claim, ok := ops[i].Body.(session.Claim); ok {
			message = session.CallerOf(claim.Key)
		}
	}
	a, err := rec.Find(do.Call, message)
	if a == nil && err == nil {
		err = fmt.Errorf("call %.140q: %w", do.Call, session.ErrNoApproval)
	}
	return a, err
}

// Open returns the approvals that are not closed, the oldest first.
func (rec *Record) Open() ([]Approval, error) {
	list, err := rec.collectAll(session.RecAsking, "")
	return slices.DeleteFunc(list, func(a Approval) bool { return a.Status == Closed }), err
}

// Find returns the approval of a call, or nil. Without a message it takes the latest open one, or else the latest one.
func (rec *Record) Find(call, message string) (*Approval, error) {
	latest := func(list []Approval, err error) (*Approval, error) {
		for i := range slices.Backward(list) {
			if list[i].Call == call {
				return &list[i], err
			}
		}
		return nil, err
	}
	wanted := session.ApprovalKey(message, call)
	if message != "" {
		return latest(rec.collect(wanted))
	}
	if a, err := latest(rec.Open()); a != nil || err != nil {
		return a, err
	}
	return latest(rec.collectAll(session.RecTool, wanted))
}

// LastClaim returns the claim of the latest step of an approval that the record has returned. The next step takes it over.
func (rec *Record) LastClaim(a *Approval) vclock.Dot { return rec.claims[a.last] }

// HasMessage reports whether an approval belongs to the message with this id.
func (rec *Record) HasMessage(id string) (bool, error) {
	keys, err := rec.keys(session.RecTool, id+":0", "")
	return slices.ContainsFunc(keys, func(key string) bool { return session.CallerOf(key) == id }), err
}

// Wrote reports whether an op directly follows a request in its feed, as the label does that the request sets.
func (rec *Record) Wrote(op vclock.Dot) (bool, error) {
	op.Seq--
	keys, err := rec.keys(session.RecTool, "", "")
	for _, key := range keys {
		l, err := rec.ledger(key)
		if err != nil || slices.ContainsFunc(l, func(c session.StoredClaim) bool { return c.Over.IsZero() && slices.Contains(c.Done, op) }) {
			return err == nil, err
		}
	}
	return false, err
}

// collectAll is [Record.collect] for the keys of one kind of record that have an ending.
func (rec *Record) collectAll(kind byte, end string) ([]Approval, error) {
	keys, err := rec.keys(kind, "", end)
	if err != nil {
		return nil, err
	}
	return rec.collect(keys...)
}

// collect returns the approvals in some ledgers, the oldest first.
func (rec *Record) collect(keys ...string) ([]Approval, error) {
	var dots []vclock.Dot
	for _, key := range keys {
		l, err := rec.ledger(key)
		if err != nil {
			return nil, err
		}
		for _, c := range l {
			dots = append(append(dots, c.Dot), c.Done...)
		}
	}
	slices.SortFunc(dots, vclock.Dot.Compare)
	ops, names := make([]session.Op, len(dots)), map[string]string{}
	for i, dot := range dots {
		op, _, err := session.OpAt(rec.src.Reader, rec.src.Space, dot)
		if err == nil {
			ops[i], err = rec.src.Remains(op)
		}
		if err != nil {
			return nil, err
		}
		name := session.SaidBy(&op).Op
		names[dot.String()], rec.claims[name] = name, dot
	}
	slices.SortFunc(ops, func(a, b session.Op) int { return session.RankOf(&a).Compare(session.RankOf(&b)) })
	changes := make([]session.CopiedChange, len(ops))
	for i := range ops {
		tool := cmp.Or(session.ChangeOf(&ops[i]).Tool, &session.ToolChange{})
		tool.Over, tool.Claim = names[tool.Over], names[tool.Claim]
		changes[i] = session.CopiedChange{Said: session.SaidBy(&ops[i]), Tool: tool}
	}
	return InCopy(changes), nil
}
