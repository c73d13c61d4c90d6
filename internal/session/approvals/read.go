package approvals

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Record is the approvals of a session at one moment. It has their ledgers, and reads ops only as its methods need them.
type Record struct {
	src     *session.Source
	ledgers map[string]session.Ledger
	claims  map[string]vclock.Dot // by name; imported ops keep their first names
}

// Read returns the record of a session. It reads no op.
func Read(src *session.Source) (*Record, error) {
	rec := &Record{src: src, ledgers: map[string]session.Ledger{}, claims: map[string]vclock.Dot{}}
	if !src.Head.HasTools {
		return rec, nil
	}
	prefix := session.NamedKey(src.Space, src.Session, session.RecTool, "")
	for e, err := range src.Reader.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan approvals of session %s: %w", src.Session, err)
		}
		key := string(e.Key[len(prefix):])
		if !session.IsApprovalKey(key) {
			continue
		}
		if rec.ledgers[key], err = session.DecodeLedger(e.Key, e.Value); err != nil {
			return nil, err
		}
	}
	return rec, nil
}

// List returns the approvals of a visible session, the oldest first. With open it leaves out those that are closed.
func List(r session.Reader, space, id string, open bool) ([]Approval, error) {
	m, err := session.ShownHead(r, space, id)
	if err != nil {
		return nil, err
	}
	rec, err := Read(&session.Source{Reader: r, Space: space, Session: id, Head: m})
	if err != nil {
		return nil, err
	}
	if open {
		return rec.Open()
	}
	return rec.collect(func(string, session.Ledger) bool { return true })
}

// Written returns the approval that a command has written to, in its present state. ops are those of the command.
func Written(r session.Reader, space, id string, do *session.RecordApproval, ops []session.Op) (*Approval, error) {
	m, err := session.ShownHead(r, space, id)
	if err != nil {
		return nil, err
	}
	rec, err := Read(&session.Source{Reader: r, Space: space, Session: id, Head: m})
	if err != nil {
		return nil, err
	}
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
	list, err := rec.collect(func(_ string, l session.Ledger) bool { return !allClosed(l) })
	return slices.DeleteFunc(list, func(a Approval) bool { return a.Status == Closed }), err
}

// allClosed reports whether each request in a ledger is followed by two whole steps, of which the second can only be an outcome.
func allClosed(l session.Ledger) bool {
	closed := map[vclock.Dot]bool{}
	for _, c := range l {
		if before, ok := l.Find(c.Over); ok && len(c.Done) > 0 {
			closed[l[before].Over] = true
		}
	}
	return !slices.ContainsFunc(l, func(c session.StoredClaim) bool { return c.Over.IsZero() && !closed[c.Dot] })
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
		return latest(rec.collect(func(key string, _ session.Ledger) bool { return key == wanted }))
	}
	if a, err := latest(rec.Open()); a != nil || err != nil {
		return a, err
	}
	return latest(rec.collect(func(key string, _ session.Ledger) bool { return strings.HasSuffix(key, wanted) }))
}

// LastClaim returns the claim of the latest step of an approval that the record has returned. The next step takes it over.
func (rec *Record) LastClaim(a *Approval) vclock.Dot { return rec.claims[a.last] }

// HasMessage reports whether an approval belongs to the message with this id.
func (rec *Record) HasMessage(id string) bool {
	for key := range rec.ledgers {
		if session.CallerOf(key) == id {
			return true
		}
	}
	return false
}

// Wrote reports whether an op directly follows a request in its feed, as the label does that the request sets.
func (rec *Record) Wrote(op vclock.Dot) bool {
	op.Seq--
	for _, l := range rec.ledgers {
		if slices.ContainsFunc(l, func(c session.StoredClaim) bool { return c.Over.IsZero() && slices.Contains(c.Done, op) }) {
			return true
		}
	}
	return false
}

// collect returns the approvals in the chosen ledgers, the oldest first.
func (rec *Record) collect(chosen func(key string, l session.Ledger) bool) ([]Approval, error) {
	var dots []vclock.Dot
	for key, l := range rec.ledgers {
		if !chosen(key, l) {
			continue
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
